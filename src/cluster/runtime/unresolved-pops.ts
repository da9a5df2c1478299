/** @module Describes the pops that a node could not resolve while it drained. */
import { printableLine } from '../../base/text/printable.ts';
import type { UnresolvedPop } from './runtime-protocol.ts';

const NAMED_MAX = 20;
const COMMAND_CHARACTERS_MAX = 200;

export function unresolvedPopsText(pops: readonly UnresolvedPop[]): string {
  const counts = new Map<string, number>();
  for (const { node, command } of pops) {
    // Each character of a key is one byte.
    const text = Buffer.from(command.slice(0, COMMAND_CHARACTERS_MAX), 'latin1').toString();
    const name = `${printableLine(text)} at node ${node}`;
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  const names = [...counts].slice(0, NAMED_MAX).map(([name, count]) => `${count} × ${name}`);
  if (counts.size > NAMED_MAX) names.push('…');
  return `unresolved pops, because no majority answered in time. Each may have taken an element that no client received: ${names.join(', ')}`;
}
