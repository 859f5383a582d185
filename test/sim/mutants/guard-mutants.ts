import { type Mutant, one } from './mutant.ts';

const batcher = 'src/node/replica/batcher.ts';
const gate = 'src/node/server/store/gate/write-gate.ts';
const forecast = 'src/node/server/store/gate/forecast.ts';

export const guardMutants: readonly Mutant[] = [
  one('guards: a new leader checks writes immediately', batcher, {
    '!replica.isCaughtUpLeader || proposals.isChangingGuards': 'proposals.isChangingGuards',
  }),
  one('a chain continues after a failure', 'src/node/kv/chain.ts', {
    'this.failure ??= error;': '',
  }),
  one('guards: writes do not wait for a change of guards', batcher, {
    '|| proposals.isChangingGuards': '',
  }),
  one('guards: the writes of earlier rounds are not counted', gate, {
    'one.lastIndex > store.appliedIndex': 'false',
  }),
  one('guards: the writes of the same round are not counted', gate, {
    'this.#forecastOf(quota).add(effect);': '',
  }),
  one('guards: a refusal is not logged', gate, {
    'if (request === undefined) return void done': 'if (true) return void done',
  }),
  one('guards: a refusal does not use up the request ID', 'src/node/kv/client-sessions.ts', {
    "outcome.type === 'refused' && firstOpen === 0": "outcome.type === 'refused'",
  }),
  one('guards: only the success branch is counted', gate, {
    '[command.success, command.failure].map': '[command.success].map',
  }),
  one('guards: a nested delete counts as certain', gate, {
    "writesOf(one, 'nested')": "writesOf(one, 'branch')",
  }),
  one('guards: an overwrite ignores a delete in flight', forecast, {
    'min: Math.min(min, size.min)': 'min',
  }),
  one('guards: a delete is refused above the quota', forecast, {
    'addedMax === 0 ||': '',
    'growth <= 0 || bytesMax <= limitBytes': 'bytesMax <= limitBytes',
  }),
];
