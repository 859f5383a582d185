/** The subset of `node:sqlite` used here. The Node 20 typings do not include it. */
interface Sqlite {
  readonly DatabaseSync: new (
    path: string,
    options: { readonly allowExtension: boolean },
  ) => Disposable & { loadExtension(path: string, entryPoint?: string): void };
}

/**
 * Makes glibc return the free pages inside its heap to the kernel. On its own it returns only the top, so the holes
 * that a store of small keys leaves would stay resident, and be too small for large values.
 *
 * Node has no binding for `malloc_trim`, but its SQLite calls any function of a shared library as the entry point of an
 * extension (docs/internals/decisions.md, "Heap sizing"). The function's one argument, the padding to leave at the top,
 * receives a pointer and is therefore huge, which is harmless.
 *
 * It does nothing on Node 20, or with another C library.
 */
export function trimAllocator(): void {
  try {
    const { DatabaseSync } = process.getBuiltinModule('node:sqlite') as Sqlite;
    using database = new DatabaseSync(':memory:', { allowExtension: true });
    database.loadExtension('libc.so.6', 'malloc_trim');
  } catch {
    // Success also throws: SQLite treats the return value 1 ("memory was released") as an error code.
  }
}
