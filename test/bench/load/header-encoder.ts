/** HPACK static table entries (RFC 7541, Appendix A). */
const staticEntries = { post: 0x83, http: 0x86, https: 0x87 } as const;
const staticNames = { authority: 1, path: 4, contentType: 31 } as const;
const firstDynamicIndex = 62;

/**
 * Encodes gRPC request headers with HPACK indexing, like real client libraries: after the first call on a connection,
 * each repeated header takes one byte.
 */
export class HeaderEncoder {
  readonly #scheme: number;
  /** The dynamic table, newest first. It holds only a few short entries, so eviction is not implemented. */
  readonly #table: string[] = [];
  readonly #blocks = new Map<string, Buffer>();

  constructor(scheme: 'http' | 'https') {
    this.#scheme = staticEntries[scheme];
  }

  encode(path: string): Buffer {
    const known = this.#blocks.get(path);
    if (known !== undefined) return known;
    const size = this.#table.length;
    const block = Buffer.concat([
      Buffer.of(staticEntries.post, this.#scheme),
      this.#field(staticNames.path, path),
      this.#field(staticNames.authority, 'localhost'),
      this.#field(staticNames.contentType, 'application/grpc'),
      this.#field('te', 'trailers'),
    ]);
    if (this.#table.length === size) this.#blocks.set(path, block);
    else this.#blocks.clear(); // a new entry shifts the other indexes
    return block;
  }

  #field(name: number | string, value: string): Buffer {
    const position = this.#table.indexOf(`${name} ${value}`);
    if (position >= 0) return Buffer.of(0x80 | (firstDynamicIndex + position));
    this.#table.unshift(`${name} ${value}`);
    const named =
      typeof name === 'number'
        ? Buffer.of(0x40 | name)
        : Buffer.concat([Buffer.of(0x40), text(name)]);
    return Buffer.concat([named, text(value)]);
  }
}

/** Encodes a string literal of less than 127 bytes without Huffman coding. */
function text(value: string): Buffer {
  return Buffer.concat([Buffer.of(value.length), Buffer.from(value, 'latin1')]);
}
