/**
 * Loads a small WebAssembly module that uses the processor's vector instructions. The module exports one page of `memory` and a function `run`.
 *
 * @module
 */

const ROOM_BYTES = 64 * 1024;

interface Engine {
  readonly CompileError: new () => Error;
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (
    module: object,
  ) => { readonly exports: { readonly memory: { readonly buffer: ArrayBuffer }; readonly run: unknown } };
}

/** The engine's WebAssembly support; undefined if the engine was started without it (`--jitless`). */
const { WebAssembly: assembly } = globalThis as unknown as { readonly WebAssembly?: Engine };

/** `run` is null if vector instructions are not available. */
export function loadVectorModule<Run>(base64: string): { readonly room: Buffer; readonly run: Run | null } {
  try {
    if (assembly !== undefined) {
      const { exports } = new assembly.Instance(new assembly.Module(Buffer.from(base64, 'base64')));
      return { room: Buffer.from(exports.memory.buffer, 0, ROOM_BYTES), run: exports.run as Run };
    }
  } catch (error) {
    // The processor is too old, or the address space is limited: each WebAssembly memory reserves several GiB.
    if (!(error instanceof (assembly?.CompileError ?? RangeError) || error instanceof RangeError))
      throw error;
  }
  return { room: Buffer.alloc(ROOM_BYTES), run: null };
}
