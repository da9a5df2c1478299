/**
 * Lets V8's fast compiler (Maglev) begin earlier, and its thorough one (TurboFan) later. A write runs through a thousand small functions in
 * each thread. With V8's defaults they stay slow for thousands of writes, and TurboFan then takes the processors from the nodes.
 *
 * Only `serve` sets the flags. They apply to the whole process, and each thread starts about 50 ms later, because any changed flag makes V8
 * reject the compiled code that Node.js ships.
 *
 * @module
 */
import { availableParallelism } from 'node:os';
import { setFlagsFromString } from 'node:v8';

/** Node.js 20 and 22 run without Maglev. A later version than these may not know the flags, and V8 would then print an error. */
const VERSIONS = { first: 24, last: 26 };

const FLAGS = [
  '--invocation-count-for-maglev=100',
  '--minimum-invocations-after-ic-update=100',
  '--invocation-count-for-turbofan=30000',
  // V8's threads free a finished job only when no new job waits. Thousands of early jobs would otherwise keep up to 500 MB.
  '--no-maglev-destroy-on-background',
];

/** Call this before the first of the busy `threads` starts. With a core for each of them, TurboFan delays nobody, and nothing changes. */
export function tuneCompilers(threads: number): void {
  if (threads <= availableParallelism()) return;
  const version = Number.parseInt(process.versions.node, 10);
  if (version < VERSIONS.first || version > VERSIONS.last) return;
  for (const flag of FLAGS) setFlagsFromString(flag);
}
