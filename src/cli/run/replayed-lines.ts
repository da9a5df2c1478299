/**
 * Turns the steps of a run into plain lines that repeat it: without `repeat`, `at` and `random`, and with the nodes that chance has chosen.
 *
 * @module
 */

import { dirname, resolve } from 'node:path';
import { loadMatrix } from '../../base/config/load-config.ts';
import { fromHome } from '../../base/text/home-path.ts';
import { print } from '../../cluster/chaos/language/print.ts';
import type { DrawnFault } from '../../cluster/chaos/language/random-fault.ts';
import { drawnFaultsOf, endsFault, startsFault } from '../../cluster/chaos/script/fault-actions.ts';
import type { ScriptStep } from '../../cluster/chaos/script/run-script.ts';
import type { FaultTargets } from '../../cluster/control/handle.ts';

/** A `repair` ends a `fault`. `other` lines are the writes, the checks and all else that shrinking keeps. */
export type ReplayedLine =
  /** `drawn` ties a fault of `random` to its repairs. */
  | { readonly kind: 'fault' | 'repair' | 'other'; readonly text: string; readonly drawn?: DrawnFault }
  | { readonly kind: 'wait'; readonly ms: number };

const waitOf = (ms: number): readonly ReplayedLine[] =>
  Math.round(ms) > 0 ? [{ kind: 'wait', ms: Math.round(ms) }] : [];

/**
 * Returns the lines before the last step.
 *
 * @param path the script, to which the names of its files are relative
 * @param chance `kept` leaves the random choices to the seed
 */
export function linesBeforeLast(
  steps: readonly ScriptStep[],
  path: string,
  chance: 'resolved' | 'kept',
): readonly ReplayedLine[] {
  return steps.flatMap((step, place) => {
    const before = steps[place - 1];
    const pause = waitOf(step.atMs - (before === undefined ? 0 : before.atMs + before.elapsedMs));
    return place === steps.length - 1 ? pause : [...pause, ...linesOf(step, path, chance)];
  });
}

function linesOf(step: ScriptStep, path: string, chance: 'resolved' | 'kept'): readonly ReplayedLine[] {
  const { action, command, elapsedMs, result } = step;
  switch (action.kind) {
    case 'export':
    case 'record':
    case 'record-stop':
      return [];
    case 'wait':
      return action.jitterMs === undefined || chance === 'resolved'
        ? waitOf(elapsedMs)
        : [{ kind: 'other', text: command }];
    case 'upload': {
      if (result.kind === 'done' && result.hasFailed) return [];
      const rows = loadMatrix(resolve(dirname(path), fromHome(action.path)));
      return [{ kind: 'fault', text: print({ kind: 'matrix', rows }) }];
    }
    case 'random':
      return chance === 'resolved' ? drawnLines(step) : [{ kind: 'fault', text: command }];
    default:
      return [
        {
          kind: kindOf(step),
          text: chance === 'resolved' ? withChosenNodes(step) : command,
        },
      ];
  }
}

function kindOf({ action }: ScriptStep): 'fault' | 'repair' | 'other' {
  if (endsFault(action)) return 'repair';
  return startsFault(action) ? 'fault' : 'other';
}

function withChosenNodes({ action, command, result }: ScriptStep): string {
  if (result.kind !== 'done' || result.data === undefined || !/\b(random|follower)\b/.test(print(action)))
    return command;
  if (action.kind === 'let' && action.value.kind !== 'reply')
    return `let ${action.name} = ${Number(result.data)}`;
  return (result.data as Partial<FaultTargets> | null)?.line ?? command;
}

function drawnLines(step: ScriptStep): readonly ReplayedLine[] {
  const changes = drawnFaultsOf(step)
    .flatMap(drawn => [
      ...[drawn.line, ...(drawn.keeps ?? [])].map(
        text => ({ kind: 'fault', text, atMs: drawn.fromMs, drawn }) as const,
      ),
      ...drawn.repair.map(text => ({ kind: 'repair', text, atMs: drawn.toMs, drawn }) as const),
    ])
    .sort((one, other) => one.atMs - other.atMs);
  const lines = changes.flatMap(({ atMs, ...line }, place) => [
    ...waitOf(atMs - (changes[place - 1]?.atMs ?? 0)),
    line,
  ]);
  return [...lines, ...waitOf(step.elapsedMs - (changes.at(-1)?.atMs ?? 0))];
}

export function withJoinedWaits(lines: readonly ReplayedLine[]): readonly ReplayedLine[] {
  const joined: ReplayedLine[] = [];
  for (const line of lines) {
    const last = joined.at(-1);
    if (line.kind === 'wait' && last?.kind === 'wait')
      joined[joined.length - 1] = { kind: 'wait', ms: last.ms + line.ms };
    else joined.push(line);
  }
  return joined;
}

export const textOf = (line: ReplayedLine): string =>
  line.kind === 'wait' ? print({ kind: 'wait', durationMs: line.ms }) : line.text;

const LONGEST_BLOCK = 20;

/** Returns the lines of a script, with a `repeat` wherever that is shorter. */
export function withRepeats(texts: readonly string[]): readonly string[] {
  const lines: string[] = [];
  for (let start = 0; start < texts.length;) {
    const { length, times } = bestRepeat(texts, start);
    const block = texts.slice(start, start + length);
    lines.push(...(times === 1 ? block : [`repeat ${times}`, ...block.map(text => `  ${text}`), 'end']));
    start += length * times;
  }
  return lines;
}

function bestRepeat(
  texts: readonly string[],
  start: number,
): { readonly length: number; readonly times: number } {
  let best = { length: 1, times: 1, savedLines: 0 };
  for (let length = 1; length <= LONGEST_BLOCK; length++) {
    let end = start + length;
    while (end < texts.length && texts[end] === texts[end - length]) end++;
    const times = Math.floor((end - start) / length);
    const savedLines = (times - 1) * length - 2;
    if (savedLines > best.savedLines) best = { length, times, savedLines };
  }
  return best;
}
