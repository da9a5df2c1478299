/**
 * Converts the user's actions in the page to a chaos script, which `raftkv run` plays on real threads.
 *
 * @module
 */
import { printDuration } from '../../../src/cluster/chaos/language/argument-reader.ts';
import { isCommandName } from '../../../src/cluster/chaos/language/command-table.ts';
import type { Act, Experiment } from './experiment.ts';

export function asScript({ seed, nodes, script, scene, acts }: Experiment): string {
  const origin =
    scene === null
      ? '# Recorded in the lab.'
      : `# What was done during a scene. The scene itself: raftkv-tui --exec ':scene ${scene}'`;
  const head = script === null ? [origin, `nodes ${nodes}`, `seed ${seed}`] : [script.trimEnd()];
  return `${[...head, ...acts.map(scriptLine)].join('\n')}\n`;
}

/** Returns why a script would play another run than the lab, or null if it can play this one. */
export function whyNoScript({ rule, plan, acts }: Experiment): string | null {
  if (rule !== null) return 'A script cannot turn off a rule, so it would pass where this run fails.';
  if (plan !== null) return 'This run uses settings of the simulator that a script cannot contain.';
  const other = acts.find(({ line }) => commandOf(line) === null);
  return other === undefined ? null : `The language of scripts has no command for: ${other.line}`;
}

const KV_COMMANDS: readonly (readonly [RegExp, string])[] = [
  [/^set( [\w:.-]+ [\w:.-]+)$/i, 'put'],
  [/^get( [\w:.-]+)$/i, 'get'],
  [/^del( [\w:.-]+)$/i, 'del'],
  [/^incr( [\w:.-]+)$/i, 'incr'],
];

/** Returns the line in the language of scripts, or null if the language cannot express it. */
function commandOf(line: string): string | null {
  const [, node, rest = ''] = /^(?:n(\d+)>\s*)?(.*)$/s.exec(line.trim()) ?? [];
  const [first = ''] = rest.split(/\s/, 1);
  if (node === undefined && isCommandName(first)) return rest;
  for (const [pattern, name] of KV_COMMANDS) {
    const [, words] = pattern.exec(rest) ?? [];
    if (words !== undefined) return `${node === undefined ? '' : `via ${node} `}${name}${words}`;
  }
  return null;
}

function scriptLine({ atMs, line }: Act): string {
  const at = `at ${printDuration(Math.round(atMs))}`;
  const command = commandOf(line);
  if (command === null) return `# ${at} ${line}`;
  // On real threads, elections take a different time, so the target of a command may already be down. `try` keeps the script running in this case.
  return `${at} ${/^(?:try|expect)\s/.test(command) ? '' : 'try '}${command}`;
}
