import { expect, it } from 'vitest';
import { nextCopyAction, stateOfCopy, type Version } from './shared-copy.ts';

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
