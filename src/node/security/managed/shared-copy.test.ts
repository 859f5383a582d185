import { expect, it } from 'vitest';
import {
  type ClusterVersion,
  type Copy,
  nextCopyAction,
  stateOfCopy,
  type Version,
} from './shared-copy.ts';

const at = (version: number, digest: string) => ({ version, digest });

type Maybe<Value> = Value | undefined;

/** The cluster's version; the member's digest, installed version and state; its action without and with unanimity. */
type Row = [string, Maybe<Version>, string, Maybe<Version>, string, Maybe<string>, Maybe<string>];

it.each<Row>([
  ['no version yet', undefined, 'a', undefined, 'unrecorded', undefined, 'adopt'],
  ['just adopted', at(0, 'a'), 'a', undefined, 'current', 'record', 'record'],
  [
    'edited before it recorded an adoption',
    at(0, 'a'),
    'b',
    undefined,
    'edited',
    undefined,
    'adopt',
  ],
  ['up to date', at(2, 'a'), 'a', at(2, 'a'), 'current', undefined, undefined],
  ['edited', at(2, 'a'), 'b', at(2, 'a'), 'edited', undefined, 'adopt'],
  ['its edit adopted', at(2, 'b'), 'b', at(2, 'a'), 'current', 'record', 'record'],
  ['edited again during an adoption', at(2, 'b'), 'c', at(2, 'a'), 'edited', undefined, 'adopt'],
  ['invited before an adoption', at(2, 'b'), 'a', at(2, 'a'), 'behind', 'install', 'install'],
  ['missed a version', at(3, 'b'), 'a', at(2, 'a'), 'behind', 'install', 'install'],
  ['edited, then the same rules set', at(3, 'a'), 'b', at(2, 'a'), 'behind', 'install', 'install'],
  ['crashed before recording', at(3, 'b'), 'b', at(2, 'a'), 'behind', 'install', 'install'],
  ['lost its record', at(3, 'b'), 'a', undefined, 'behind', 'install', 'install'],
  ['rejoined a recovered cluster', at(1, 'a'), 'b', at(2, 'b'), 'behind', 'install', 'install'],
])('decides for a member: %s', (_, ...row) => {
  const [cluster, digest, installed, ...expected] = row;
  const copy = { digest, installed };
  expect([
    stateOfCopy(cluster, copy),
    nextCopyAction(cluster, copy, false),
    nextCopyAction(cluster, copy, true),
  ]).toEqual(expected);
});

const of = (clusterId: string, version: number, digest: string) => ({ clusterId, version, digest });
const inherited = (version: number, digest: string) => ({
  ...of('new', version, digest),
  isInherited: true,
});
const unedited = (installed: Version) => ({ digest: installed.digest, installed });
const replaying = (installed: Version) => ({ ...unedited(installed), isReplaying: true });
const edited = { digest: 'edit', installed: of('old', 5, 'b') };

it.each<[string, ClusterVersion, Copy, string, Maybe<string>]>([
  [
    'replays an earlier version',
    of('old', 4, 'a'),
    replaying(of('old', 5, 'b')),
    'current',
    undefined,
  ],
  [
    'replays the same rules in an earlier version',
    of('old', 4, 'b'),
    replaying(at(5, 'b')),
    'current',
    undefined,
  ],
  [
    'replays a version before its adoption',
    of('old', 5, 'a'),
    replaying(of('old', 5, 'b')),
    'current',
    undefined,
  ],
  ['replays a later version', of('old', 6, 'c'), replaying(of('old', 5, 'b')), 'behind', 'install'],
  [
    'replays a recovered cluster',
    of('new', 4, 'a'),
    replaying(of('old', 5, 'b')),
    'behind',
    'install',
  ],
  ['has a record of release 0.5', of('old', 5, 'b'), unedited(at(5, 'b')), 'current', 'record'],
  ['is the recovered node, with an edit', of('new', 5, 'b'), edited, 'edited', undefined],
  [
    'has an edit, and the new cluster reaches its version',
    of('new', 5, 'c'),
    edited,
    'behind',
    'install',
  ],
  [
    'is newer than the restored node',
    inherited(4, 'a'),
    unedited(of('old', 5, 'b')),
    'current',
    undefined,
  ],
  [
    'is older than the restored node',
    inherited(6, 'c'),
    unedited(of('old', 5, 'b')),
    'behind',
    'install',
  ],
  ['has another edit than the restored node', inherited(5, 'c'), edited, 'edited', undefined],
])('never goes back by accident, for a member that %s', (_, cluster, copy, ...expected) => {
  expect([stateOfCopy(cluster, copy), nextCopyAction(cluster, copy, false)]).toEqual(expected);
});
