/**
 * Computes the polynomial of `content-hash.ts` with the processor's vector instructions. For 1 KiB and more, this is four times as fast, even
 * including the copy into WebAssembly memory.
 *
 * @module
 */

/** `vector-hash.wat` as a binary module, in base64; a test compares the two. */
export const MODULE =
  'AGFzbQEAAAABBwFgAn9/AX8DAgEABQQBAQEBBxECBm1lbW9yeQIABGhhc2gAAArjAwHgAwIBfwp7/QyBFHxEgRR8RIEUfESB' +
  'FHxEIQMgDCAB/RwDIQwDQCAC/QIDACEEIAUgA/21ASAE/akB/a4BIQUgBiAD/bUBIAT9qgH9rgEhBiAC/QIDCCEEIAcgA/21' +
  'ASAE/akB/a4BIQcgCCAD/bUBIAT9qgH9rgEhCCAC/QIDECEEIAkgA/21ASAE/akB/a4BIQkgCiAD/bUBIAT9qgH9rgEhCiAC' +
  '/QIDGCEEIAsgA/21ASAE/akB/a4BIQsgDCAD/bUBIAT9qgH9rgEhDCACQSBqIgIgAEkNAAsgBf0MG64uoFmW9hHjq3hrcV4M' +
  '3f21ASEFIAb9DGsybxHJ8uv3s2PVV2Hpwqz9tQEhBiAH/Qy7ER2sOWhDc4M+OwFRpU2y/bUBIQcgCP0MC5xIF6lmHcBTDA6t' +
  'QYJbNP21ASEIIAn9DFshndYZXnPYI50UNzFwjNP9tQEhCSAK/Qyr8bDmib6HWPPASCEhX2Fd/bUBIQogC/0M+1xVNPn3VfzD' +
  'R6dGET8sUP21ASELIAz9DEuz5j5pegImkwEAAQEAAAD9tQEhDCAFIAb9rgEgByAI/a4B/a4BIAkgCv2uASALIAz9rgH9rgH9' +
  'rgEhBSAF/RsAIAX9GwFqIAX9GwIgBf0bA2pqCw==';

const ROOM_BYTES = 64 * 1024;

/** Continues `hash` with the first `end` bytes of `room`. `end` must be a multiple of the block size and greater than 0. */
type HashBlocks = (end: number, hash: number) => number;

interface Engine {
  readonly CompileError: new () => Error;
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (
    module: object,
  ) => { readonly exports: { readonly memory: { readonly buffer: ArrayBuffer }; readonly hash: HashBlocks } };
}

export const BLOCK_BYTES = 32;

/** The engine's WebAssembly support; undefined if the engine was started without it (`--jitless`). */
const { WebAssembly: assembly } = globalThis as unknown as { readonly WebAssembly?: Engine };

/** `hashBlocks` is null if vector instructions are not available. */
export const { room, hashBlocks } = load();

function load(): { readonly room: Buffer; readonly hashBlocks: HashBlocks | null } {
  try {
    if (assembly !== undefined) {
      const { exports } = new assembly.Instance(new assembly.Module(Buffer.from(MODULE, 'base64')));
      return { room: Buffer.from(exports.memory.buffer, 0, ROOM_BYTES), hashBlocks: exports.hash };
    }
  } catch (error) {
    // The processor is too old, or the address space is limited: each WebAssembly memory reserves several GiB.
    if (!(error instanceof (assembly?.CompileError ?? RangeError) || error instanceof RangeError))
      throw error;
  }
  return { room: Buffer.alloc(ROOM_BYTES), hashBlocks: null };
}
