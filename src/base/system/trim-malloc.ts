/**
 * Returns free memory of the C library to the system. glibc keeps what each thread has freed, and V8's compilers and the buffers of a burst leave about
 * a hundred megabytes there.
 *
 * @module
 */
import { codeOf } from '../text/errors.ts';

/** Only glibc has the function, and the permission model of Node.js may forbid the call. */
const UNAVAILABLE: ReadonlySet<unknown> = new Set(['ERR_FFI_CALL_FAILED', 'ERR_ACCESS_DENIED']);

let trim: (() => void) | undefined;

/** Does nothing where the function is unavailable. */
export function trimMalloc(): void {
  trim ??= findTrim();
  trim();
}

function findTrim(): () => void {
  // Not every build of Node.js 26 has this module.
  const ffi = process.platform === 'linux' ? process.getBuiltinModule('node:ffi') : undefined;
  try {
    const libc = ffi?.dlopen(null, { malloc_trim: { arguments: ['u64'], return: 'i32' } });
    return () => libc?.functions.malloc_trim(0n);
  } catch (error) {
    if (!UNAVAILABLE.has(codeOf(error))) throw error;
    return () => {};
  }
}
