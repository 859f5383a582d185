import { describe, expect, it } from 'vitest';
import { parseOperation, parseTransaction } from './parse-operation.ts';

describe('an operation', () => {
  it.each([
    [
      { op: 'get', key: 'a' },
      { type: 'get', key: 'a' },
    ],
    [
      { op: 'set', key: 'a', value: '1' },
      { type: 'set', key: 'a', value: Buffer.from('1') },
    ],
    [
      { op: 'set', key: 'a', if_absent: true },
      {
        type: 'set',
        key: 'a',
        value: new Uint8Array(0),
        ifEmpty: true,
        condition: { type: 'absent' },
      },
    ],
    [
      { op: 'set', key: 'a', value_b64: 'AP8=', ttl: '30s', if_rev: 7, request_id: 'job/2' },
      {
        type: 'set',
        key: 'a',
        value: Buffer.from([0, 255]),
        ttlMs: 30_000,
        condition: { type: 'revision', revision: 7 },
        requestId: { client: 'job', sequence: 2 },
      },
    ],
    [
      { op: 'set', key: 'a', value: '', keep_ttl: true, if_absent: true },
      {
        type: 'set',
        key: 'a',
        value: Buffer.from(''),
        keepTtl: true,
        condition: { type: 'absent' },
      },
    ],
    [
      { op: 'delete', key: 'a', if_value: 'x' },
      { type: 'delete', key: 'a', condition: { type: 'value', value: Buffer.from('x') } },
    ],
    [
      { op: 'touch', key: 'a', ttl: '1h' },
      { type: 'touch', key: 'a', ttlMs: 3_600_000 },
    ],
    [
      { op: 'touch', key: 'a' },
      { type: 'touch', key: 'a', ttlMs: 0 },
    ],
  ])('is read from %j', (document, operation) => {
    expect(parseOperation(document)).toEqual(operation);
  });

  it.each([
    [{ op: 'delete', key: 'a', if_rev: null }, 'if_rev: expected a non-negative integer'],
    [{ op: 'foo' }, 'op: '],
    [{ op: 'get', key: '' }, 'key: key must be 1 to 4096 bytes'],
    [{ op: 'get', key: 'a', vlaue: '1' }, 'Unrecognized key: "vlaue"'],
    [
      { op: 'set', key: 'a', value: '1', value_b64: 'AA==' },
      'value and value_b64 are mutually exclusive',
    ],
    [{ op: 'set', key: 'a', ttl: 'soon' }, 'ttl: Expected a duration'],
    [{ op: 'set', key: 'a', if_rev: 1, if_absent: true }, 'only one condition is allowed'],
    [{ op: 'delete_range', prefix: 'a' }, 'op: '],
    ['get a', 'Invalid input'],
  ])('%j is rejected', (document, message) => {
    expect(() => parseOperation(document)).toThrowError(message);
  });
});

describe('a transaction', () => {
  it('is parsed from YAML string scalars', () => {
    const compares = [
      { key: 'a', rev: '7' },
      { key: 'b', exists: 'FALSE' },
      { key: 'c', exists: 'False', is: 'not-equal' },
      { key: 'd', value: 'x', is: 'not-equal' },
      { key: 'e', version: '3', is: 'less' },
      { key: 'f', create_rev: '4', is: 'greater' },
    ];
    const then = [{ op: 'delete_range', from: 'a', to: 'b' }];
    const parsed = parseTransaction({ compares, then, else: [{ op: 'delete', key: 'a' }] });
    expect(parsed).toEqual({
      compares: [
        { key: 'a', relation: 'equal', target: { type: 'modRevision', number: 7 } },
        { key: 'b', relation: 'equal', target: { type: 'createRevision', number: 0 } },
        { key: 'c', relation: 'greater', target: { type: 'createRevision', number: 0 } },
        { key: 'd', relation: 'notEqual', target: { type: 'value', value: Buffer.from('x') } },
        { key: 'e', relation: 'less', target: { type: 'version', number: 3 } },
        { key: 'f', relation: 'greater', target: { type: 'createRevision', number: 4 } },
      ],
      success: [{ type: 'deleteRange', range: { start: 'a', end: 'b' } }],
      failure: [{ type: 'delete', key: 'a' }],
    });
  });

  it('may be empty', () => {
    expect(parseTransaction({})).toEqual({ compares: [], success: [], failure: [] });
  });

  it.each([
    [{ compares: [{ key: 'a' }] }, 'the comparison for "a" must have exactly one target'],
    [{ compares: [{ key: 'a', rev: 1, version: 1 }] }, 'must have exactly one target'],
    [{ else: [{ op: 'set', key: 'a', if_rev: 1 }] }, 'else.0: Unrecognized key: "if_rev"'],
    [{ else: [{ op: 'delete_range' }] }, 'to avoid deleting all keys'],
    [{ compares: [{ key: 'a', rev: '' }] }, 'compares.0.rev: expected a non-negative integer'],
    [{ compares: [{ key: 'a', exists: 'yes' }] }, 'compares.0.exists: expected true or false'],
    [
      { compares: [{ key: 'a', exists: true, is: 'less' }] },
      'invalid comparison for "a": exists does not support less',
    ],
    [{ else: [{ op: 'delete_range', from: 'a', to: null }] }, 'else.0.to: '],
    [{ when: [] }, 'Unrecognized key: "when"'],
  ])('%j is rejected', (document, message) => {
    expect(() => parseTransaction(document)).toThrowError(message);
  });
});

it('a range to delete has only the bounds that are given', () => {
  const { failure } = parseTransaction({ else: [{ op: 'delete_range', from: 'a' }] });
  expect(failure).toStrictEqual([{ type: 'deleteRange', range: { start: 'a' } }]);
});
