/**
 * Makes glibc return free pages inside its heap to the kernel. By default it releases only the top of the heap, so the
 * holes left by freed small keys would stay resident while being too small to reuse for large values.
 *
 * Node has no binding for `malloc_trim`, but `node:sqlite` can call any function in a shared library as an extension
 * entry point (docs/internals/private-apis.md). SQLite passes a pointer as the `pad` argument (the space to leave at
 * the top of the heap), so the padding is huge, which is harmless. Does nothing with another C library.
 */
export function trimAllocator(): void {
  try {
    const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
    using database = new DatabaseSync(':memory:', { allowExtension: true });
    database.loadExtension('libc.so.6', 'malloc_trim');
  } catch {
    // Success also throws: SQLite treats the return value 1 ("memory was released") as an error code.
  }
}
