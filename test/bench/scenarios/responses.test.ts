import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { mokv } from '../../../src/api/gen/messages.js';
import { countOf, forEachResult } from './responses.ts';

const good: mokv.v1.IOperationResult = { set: { revision: 5, created: true } };
const failed: mokv.v1.IOperationResult = { failure: { code: 'NOT_FOUND', message: 'no key' } };
const resultOf = (isGood: boolean): mokv.v1.IOperationResult => (isGood ? good : failed);

describe('response parsing', () => {
  it('extracts the ID and status of each pipeline result', async () => {
    const results = fc.array(fc.record({ id: fc.nat(), isGood: fc.boolean() }));
    await fc.assert(
      fc.property(results, (wanted) => {
        const message = mokv.v1.PipelineResponse.encode({
          results: wanted.map(({ id, isGood }) => ({ id, result: resultOf(isGood) })),
        }).finish();
        const found: { id: number; isGood: boolean }[] = [];
        forEachResult(message, (id, isGood) => void found.push({ id, isGood }));
        expect(found).toEqual(wanted);
      }),
    );
  });

  it('counts the events in a watch response', () => {
    const item = { key: 'a', value: Buffer.from('b') };
    const message = mokv.v1.WatchResponse.encode({
      kind: mokv.v1.WatchResponse.Kind.CHANGES,
      revision: 300,
      events: [{ item }, { item }, { item }],
    }).finish();
    expect(countOf(3, message)).toBe(3);
  });
});
