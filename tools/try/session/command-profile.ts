/**
 * Counts the commands that a program sends in a run without faults, for the first line of the output and for `--json`.
 *
 * @module
 */

import type { RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { isUnknown } from '../search/unknown-command.ts';

/** Number of calls of one command. */
export interface CommandProfile {
  /** Name of the command in lower case. */
  readonly command: string;
  readonly calls: number;
  readonly isWrite: boolean;
}

/** Returns the commands of a run, the most frequent first. A transaction counts as its EXEC, which executes the queued commands. */
export function profilesIn(events: readonly RecordedEvent[]): readonly CommandProfile[] {
  const counts = new Map<string, number>();
  for (const event of events) {
    if (event.kind !== 'call' || event.outcome === 'queued') continue;
    const name = (event.args[0] ?? '').toLowerCase();
    if (isData(name) || isUnknown(event)) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return [...counts]
    .map(([command, calls]) => ({ command, calls, isWrite: isWrite(command) }))
    .sort((a, b) => b.calls - a.calls || (a.command < b.command ? -1 : 1));
}

const isData = (name: string): boolean =>
  /^(exec|s?publish|[ps]?subscribe)$/.test(name) || (commandNamed(name)?.keys ?? null) !== null;

/** A command that this project does not have may write. */
const isWrite = (name: string): boolean =>
  !name.endsWith('subscribe') && (commandNamed(name)?.access ?? 'write') === 'write';
