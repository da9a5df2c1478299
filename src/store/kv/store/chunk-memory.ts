/**
 * Memory for the chunks of an entry log.
 *
 * The C library keeps the memory of a released 1-MiB `ArrayBuffer`, so a store that shrinks would return nothing to the system. WebAssembly memory is
 * mapped separately and returns to the system when it is garbage-collected. No WebAssembly code runs in it.
 *
 * @module
 */

interface PagedMemory {
  readonly buffer: ArrayBuffer;
}
type PagedMemoryMaker = new (size: { readonly initial: number; readonly maximum: number }) => PagedMemory;

const PAGE_BYTES = 64 * 1024;

/** The engine's WebAssembly support; undefined if the engine was started without it (`--jitless`). */
const { WebAssembly: assembly } = globalThis as {
  readonly WebAssembly?: { readonly Memory: PagedMemoryMaker };
};

/**
 * Whether to allocate WebAssembly memory. Each such memory reserves several GiB of address space: a process has room for thousands of them, but only
 * for a few if its address space is limited.
 */
let isOffered = assembly !== undefined;

let mappedBytes = 0;
const collected = new FinalizationRegistry<number>(bytes => {
  mappedBytes -= bytes;
});

/** Returns the WebAssembly memory of this thread's chunks, which V8 does not count. A chunk counts until the turn after its collection. */
export const mappedChunkBytes = (): number => mappedBytes;

/** Allocates zeroed memory. `bytes` is a multiple of the page size, or smaller for a small store. */
export function chunkMemory(bytes: number): ArrayBuffer {
  if (isOffered && assembly !== undefined && bytes % PAGE_BYTES === 0 && bytes > PAGE_BYTES) {
    const pages = bytes / PAGE_BYTES;
    try {
      const { buffer } = new assembly.Memory({ initial: pages, maximum: pages });
      mappedBytes += bytes;
      collected.register(buffer, bytes);
      return buffer;
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      isOffered = false;
    }
  }
  return new ArrayBuffer(bytes);
}
