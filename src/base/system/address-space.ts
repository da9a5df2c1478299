/**
 * Lets the programs run under `ulimit -v`, which shared servers often set.
 *
 * Node.js reserves far more addresses than it uses: up to 10 GiB for each WebAssembly memory, 512 MiB for the compiled code of each
 * thread, and 64 MiB for each arena of the C library.
 *
 * @module
 */
import type { ResourceLimits } from 'node:worker_threads';
import { readProc } from './proc-files.ts';

const MIB = 2 ** 20;
const NO_GUARD_PAGES = '--disable-wasm-trap-handler';
/** 256 MiB. The layout engine of the terminal UI would reserve 2 GiB. */
const SMALL_MEMORIES = '--wasm-max-mem-pages=4096';
const CODE_RANGE_MB = 48;
/** Addresses that a thread of a node reserves under a limit (measured). */
const THREAD_MB = 420;

/** Returns the limit in bytes, or null if there is none. macOS does not enforce this limit. */
export function addressSpaceLimit(): number | null {
  const [, bytes] = /^Max address space\s+(\d+)/m.exec(readProc('self/limits')) ?? [];
  return bytes === undefined ? null : Number(bytes);
}

export const codeRange = (): ResourceLimits =>
  addressSpaceLimit() === null ? {} : { codeRangeSizeMb: CODE_RANGE_MB };

class TooFewAddresses extends Error {
  override readonly name = 'TooFewAddresses';
  readonly code = 'too-little-memory';
}

/** Node.js aborts the whole process if a new thread finds no addresses. @throws TooFewAddresses */
export function demandAddresses(threads: number): void {
  const limit = addressSpaceLimit();
  if (limit === null) return;
  const usedMb = Number(/^VmSize:\s+(\d+)/m.exec(readProc('self/status'))?.[1] ?? 0) / 1024;
  const neededMb = Math.ceil(usedMb + threads * THREAD_MB);
  if (neededMb * MIB <= limit) return;
  const fewer = threads > 1 ? ', run fewer nodes, or use raftkv serve --threads one' : '';
  throw new TooFewAddresses(
    `ulimit -v limits the address space to ${Math.floor(limit / MIB)} MiB, and this cluster needs ${neededMb} MiB of addresses: raise the limit${fewer}`,
  );
}

/** Under a limit, replaces this process with one that has the settings that save addresses, because only a new process can have them. */
export function restartUnderLimit(): void {
  const options = process.env.NODE_OPTIONS ?? '';
  if (
    options.includes(NO_GUARD_PAGES) ||
    process.execArgv.includes(NO_GUARD_PAGES) ||
    addressSpaceLimit() === null
  )
    return;
  const args = [NO_GUARD_PAGES, SMALL_MEMORIES, ...process.execArgv, ...process.argv.slice(1)];
  process.execve?.(process.execPath, [process.execPath, ...args], { MALLOC_ARENA_MAX: '2', ...process.env });
}
