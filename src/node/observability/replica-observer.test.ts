import { describe, expect, it } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import type { Configuration } from '../raft/membership/configuration.ts';
import type { ReplicaEvent } from '../replica/ports.ts';
import { Journal } from './journal.ts';
import { createRaftReporter } from './replica-observer.ts';

const n1 = { id: 'n1', address: 'host:1', suffrage: 'voter' } as const;
const n2 = { id: 'n2', address: 'host:2', suffrage: 'nonvoter' } as const;

function toldOf(events: readonly ReplicaEvent[]): unknown {
  const journal = new Journal(() => 1);
  const tell = createRaftReporter('n1', new CapturedLog(), journal);
  for (const event of events) tell(event);
  return journal.after(0).map(({ type, text, cause }) => [type, text, cause]);
}

function configured(index: number, ...servers: Configuration['servers']): ReplicaEvent {
  return { type: 'configurationCommitted', configuration: { servers }, configurationIndex: index };
}

describe('Raft events in the journal', () => {
  it('records candidates, leaders and causes', () => {
    const cause = 'no heartbeat for 1200 ms';
    const leader = { id: 'n1', address: 'host:1' };
    expect(
      toldOf([
        { type: 'roleChanged', role: 'candidate', term: 2, cause },
        { type: 'leaderChanged', leader: undefined, term: 2 },
        { type: 'roleChanged', role: 'leader', term: 2, cause: 'elected by n1, n2' },
        { type: 'leaderChanged', leader, term: 2 },
        { type: 'roleChanged', role: 'follower', term: 3, cause: 'a higher term' },
        { type: 'leaderChanged', leader: { id: 'n2', address: 'host:2' }, term: 3 },
      ]),
    ).toEqual([
      ['election', 'n1 stands for election in term 2', cause],
      ['leader', 'no leader is known in term 2', undefined],
      ['leader', 'n1 leads term 2', 'elected by n1, n2'],
      ['step-down', 'n1 leads no more', 'a higher term'],
      ['leader', 'n2 leads term 3', undefined],
    ]);
  });

  it('reports that a new node votes only once it is a voter', () => {
    const log = new CapturedLog();
    const report = createRaftReporter('n2', log, new Journal(() => 1));
    const countAfter = (event: ReplicaEvent): number => {
      report(event);
      return log.lines.filter(({ message }) => message === 'this node votes from now on').length;
    };
    const voter = { ...n2, suffrage: 'voter' } as const;
    expect(countAfter({ type: 'blanknessEnded', cause: '', isVoter: false })).toBe(0);
    expect(countAfter(configured(3, n1, n2))).toBe(0);
    expect(countAfter(configured(4, n1, voter))).toBe(1);
    expect(countAfter(configured(5, voter))).toBe(1);
    expect(countAfter({ type: 'blanknessEnded', cause: '', isVoter: true })).toBe(2);
  });

  it('reports how long a lost leader had been silent', () => {
    const journal = new Journal(() => 1);
    createRaftReporter(
      'n1',
      new CapturedLog(),
      journal,
    )({ type: 'leaderChanged', leader: undefined, term: 2, silentMs: 1169.4 });
    expect(journal.after(0)[0]?.fields).toEqual({
      code: 'leader-lost',
      term: '2',
      leader: '',
      silent_ms: '1169',
    });
  });

  it('records which node transferred leadership, and whether a higher term deposed the leader', () => {
    const journal = new Journal(() => 1);
    const report = createRaftReporter('n1', new CapturedLog(), journal);
    const change = { type: 'roleChanged', cause: '' } as const;
    report({ type: 'leaderChanged', leader: n2, term: 1 });
    report({ type: 'leaderChanged', leader: undefined, term: 2 });
    report({ ...change, role: 'candidate', term: 2, isHandover: true });
    report({ ...change, role: 'leader', term: 2 });
    report({ ...change, role: 'follower', term: 2 });
    report({ ...change, role: 'candidate', term: 3 });
    report({ ...change, role: 'leader', term: 3 });
    report({ ...change, role: 'follower', term: 4 });
    expect(journal.after(2).map(({ fields }) => fields)).toEqual([
      { code: 'campaigning', node: 'n1', term: '2', handover_from: 'n2' },
      { code: 'stepped-down', node: 'n1', term: '2' },
      { code: 'campaigning', node: 'n1', term: '3' },
      { code: 'deposed', node: 'n1', term: '4' },
    ]);
  });

  it('reports what changed in the configuration', () => {
    const moved = { ...n1, address: 'host:9' };
    const promoted = { ...n2, suffrage: 'voter' } as const;
    expect(
      toldOf([
        configured(1, n1),
        configured(2, n1, n2),
        configured(3, n1, promoted),
        configured(4, moved, promoted),
        configured(5, promoted),
      ]),
    ).toEqual([
      ['configuration', 'the configuration is n1 (voter)', undefined],
      ['configuration', 'n2 (non-voter) was added', undefined],
      ['configuration', 'n2 (voter) now', undefined],
      ['configuration', 'n1 is at host:9', undefined],
      ['configuration', 'n1 was removed', undefined],
    ]);
  });

  it('records nothing about a configuration that is overwritten before it commits', () => {
    const appended = { type: 'configurationChanged', configuration: { servers: [n1] } } as const;
    const truncated = { ...appended, configuration: { servers: [] }, index: 0 };
    expect(toldOf([{ ...appended, index: 1 }, truncated])).toEqual([]);
  });

  it('raises an alarm when a peer loses acknowledged entries', () => {
    expect(
      toldOf([{ type: 'peerLostEntries', peer: 'n2', acknowledgedIndex: 9, lastIndex: 4 }]),
    ).toEqual([['alarm', 'n2 lost entries: it had acknowledged 9 and ends at 4', undefined]]);
  });
});
