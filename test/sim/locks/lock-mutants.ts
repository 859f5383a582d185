import { one } from '../mutants/mutant.ts';

const clock = 'src/shared/time/steady-clock.ts';
const state = 'src/client/locks/lease-state.ts';
const keeper = 'src/client/locks/lease-keeper.ts';
const detector = 'src/client/connection/rollback-detector.ts';
const holder = 'src/client/locks/lock.ts';
const queue = 'src/client/locks/lock-queue.ts';

const onWallClock = {
  'this.#hasFailed ? Math.max(jumpMs(this.#confirmed, now), 0) : 0': 'jumpMs(this.#confirmed, now)',
};

/** Deliberate bugs, each with the faults that expose it and the invariant that it breaks. */
export const lockMutants = [
  { ...one('a step forward counts', state, onWallClock), faults: 'stepForward', breaks: 'L2' },
  { ...one('a step back counts', state, onWallClock), faults: 'stepBack,partition', breaks: 'L1' },
  {
    ...one('only a renewal limits the hold', state, {
      'if (sent.steadyMs': 'this.wasRenewed = true; if (sent.steadyMs',
      '(!this.#isHolding)': '(!this.#isHolding || !this.wasRenewed)',
    }),
    faults: 'partitionOnAcquire',
    breaks: 'L1',
  },
  {
    ...one('the TTL counts from the response', keeper, {
      'onRenewed(sent)': 'onRenewed(this.#clock.now())',
    }),
    faults: 'partition',
    breaks: 'L1',
  },
  {
    ...one('suspended time is ignored', clock, { "process.platform === 'linux'": 'false' }),
    faults: 'suspend,partition',
    breaks: 'L1',
  },
  {
    ...one('only a timer notices the deadline', holder, { 'place.keeper.checkDeadline()': '0' }),
    faults: 'pause',
    breaks: 'L1',
  },
  {
    ...one('a jump starts no renewal', state, { ' && !hasJumped': '' }),
    faults: 'freeze',
    breaks: 'L1',
  },
  {
    ...one('a waiter needs no renewal', state, { '!this.isInContact(now)': 'false' }),
    faults: 'leaderChange',
    breaks: 'L3',
  },
  {
    ...one('a waiter gives up in an outage', queue, { "lease, 'waiter'": "lease, 'holder'" }),
    faults: 'leaderChange',
    breaks: 'L3',
  },
  {
    ...one('a revoked waiter queues again', keeper, { ' && !this.#state.isInContact(now)': '' }),
    faults: 'revoke',
    breaks: 'L3',
  },
  {
    ...one('a rollback is ignored', detector, { '!isLinearizable || ': 'true || ' }),
    faults: 'rollback',
    breaks: 'L5',
  },
  {
    ...one('a holder outlasts a rollback', keeper, { 'onAbort(rolledBack,': 'onAbort(undefined,' }),
    faults: 'rollback,reads',
    breaks: 'L5',
  },
  {
    ...one('a concurrent call proves a rollback', detector, {
      '>= sent.revision': '>= this.seen.revision',
    }),
    faults: 'writes',
    breaks: 'L3',
  },
  {
    ...one('the lost revisions are remembered', detector, {
      '{ revision, rolledBack: this': '{ revision: sent.revision, rolledBack: this',
    }),
    faults: 'rollback',
    breaks: 'L3',
  },
];
