/**
 * Tells V8 when to optimize the code of the nodes. With V8's defaults, each node's thread compiles the path of a write too late with Maglev,
 * and soon afterwards again with TurboFan, whose threads then take a third of the processors.
 *
 * The flags hold for the whole process, so only `serve` sets them. The library must leave its caller's process alone, and the checker and the
 * simulator gain from early optimization.
 *
 * @module
 */
import { setFlagsFromString } from 'node:v8';

/** V8 prints an error for a flag that it does not know. */
const MEASURED_VERSIONS: readonly string[] = ['24', '26'];
const FLAGS = [
  // The defaults are 400 and 3,000 calls.
  '--invocation-count-for-maglev=120',
  '--invocation-count-for-turbofan=100000',
  // By default, a function waits for 500 more calls after each new type that it sees. That would cancel the first flag.
  '--minimum-invocations-after-ic-update=30',
].join(' ');

export const tierFlagsOf = (nodeVersion: string): string | null =>
  MEASURED_VERSIONS.includes(nodeVersion.split('.')[0] ?? '') ? FLAGS : null;

/** Call this before any thread starts. */
export function setCompilerTiers(): void {
  const flags = tierFlagsOf(process.versions.node);
  if (flags !== null) setFlagsFromString(flags);
}
