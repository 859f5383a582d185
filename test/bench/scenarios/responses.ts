import protobuf from 'protobufjs/minimal.js';

/** The protobuf tag of the failure field in mokv.v1.OperationResult. */
const failureTag = (15 << 3) | 2;
/** The protobuf tag of PipelineResponse.results. */
const firstMessageTag = (1 << 3) | 2;
const idTag = (1 << 3) | 0;
const resultTag = (2 << 3) | 2;

/** Calls `take` with the ID and success status of each result in a pipeline response. */
export function forEachResult(message: Uint8Array, take: (id: number, isGood: boolean) => void) {
  const reader = protobuf.Reader.create(message);
  while (reader.pos < reader.len) {
    if (reader.uint32() !== firstMessageTag)
      throw new Error('unexpected field in a pipeline response');
    const end = reader.uint32() + reader.pos;
    let id = 0;
    let isGood = false;
    while (reader.pos < end) {
      const tag = reader.uint32();
      if (tag === idTag) id = reader.uint32();
      else if (tag === resultTag) {
        const resultEnd = reader.uint32() + reader.pos;
        isGood = reader.uint32() !== failureTag;
        reader.pos = resultEnd;
      } else reader.skipType(tag & 7);
    }
    take(id, isGood);
  }
}

/** Counts the submessages with the given field number. */
export function countOf(field: number, message: Uint8Array): number {
  const reader = protobuf.Reader.create(message);
  let count = 0;
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    if (tag === ((field << 3) | 2)) count += 1;
    reader.skipType(tag & 7);
  }
  return count;
}
