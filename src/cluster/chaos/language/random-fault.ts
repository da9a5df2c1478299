/**
 * The kinds of fault that the `random` command can inject.
 *
 * @module
 */

/** The command applies each fault to randomly chosen nodes or links, and removes the fault before it injects the next one. */
export const FAULT_KINDS = [
  'kill',
  'pause',
  'isolate',
  'partition',
  'drop',
  'delay',
  'duplicate',
  'reorder',
  'clog',
] as const;

export type RandomFaultKind = (typeof FAULT_KINDS)[number];
