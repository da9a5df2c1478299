/**
 * What the operating system says about this process and its machine.
 *
 * @module
 */
import { hasProc, readProc, readProcLink } from './proc-files.ts';

/** Changes with every reboot. Empty if unknown. */
export const bootId = (): string => readProc('sys/kernel/random/boot_id').trim();

/** Empty if unknown. */
export const pidNamespace = (): string => /\d+/.exec(readProcLink('self/ns/pid'))?.[0] ?? '';

/** Returns a short path to an open directory, or null if the system has no such paths. */
export const descriptorPath = (descriptor: number): string | null =>
  hasProc() ? `/proc/self/fd/${descriptor}` : null;

/** Returns how many files the process may have open. Infinite if the system has no `/proc`. */
export function openFilesLimit(): number {
  const [, files] = /^Max open files\s+(\d+)/m.exec(readProc('self/limits')) ?? [];
  return files === undefined ? Number.POSITIVE_INFINITY : Number(files);
}

/** On Linux, measuring the memory needs a free file descriptor. The returned function repeats the last value if the measurement fails. */
function keepingLast<Value>(initial: Value, measure: () => Value): () => Value {
  let last = initial;
  return () => {
    try {
      last = measure();
      return last;
    } catch {
      return last;
    }
  };
}

/** Memory of the process without pages that can be read again from files. Other systems than Linux include those pages. */
export const anonymousBytes = keepingLast(0, () => {
  const [, kib] = /^RssAnon:\s+(\d+) kB/m.exec(readProc('self/status')) ?? [];
  return kib === undefined ? process.memoryUsage.rss() : Number(kib) * 1024;
});

export const memoryUsage = keepingLast(
  { rss: 0, heapTotal: 0, heapUsed: 0, external: 0, arrayBuffers: 0 },
  () => process.memoryUsage(),
);
