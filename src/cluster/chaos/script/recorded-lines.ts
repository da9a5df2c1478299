/**
 * Converts the commands of a session to the lines of a script. Typed commands may overlap, but the lines of a script never do.
 *
 * @module
 */

import { hideSecrets, maskLogin } from '../../../base/text/secrets.ts';
import type { CommandResult, FaultTargets } from '../../control/handle.ts';
import { printDuration } from '../language/argument-reader.ts';
import { type Action, opensCall, type PlainAction, withoutTry } from '../language/command-table.ts';
import { kvArguments } from '../language/commands/kv.ts';
import type { ExecutionContext } from '../language/execution/execution-context.ts';
import { UNNAMED } from '../language/execution/session-clients.ts';
import type { KvAction } from '../language/kv-action.ts';
import { print } from '../language/print.ts';
import type { NodePick } from '../language/selector.ts';
import { drawnFaultsOf } from './fault-periods.ts';

export interface RanCommand {
  readonly action: Action;
  readonly atMs: number;
  /** Null while the command runs. */
  end: {
    readonly atMs: number;
    /** Number of commands that had begun by then. */
    readonly begun: number;
    readonly result: CommandResult;
    /** For a key command: its node, and whether its outcome is unknown. */
    readonly node: number | null;
    readonly isUnknown: boolean;
  } | null;
}

export interface TimedLine {
  readonly atMs: number;
  readonly text: string;
  /** Set if the line stands where its command has ended. The order then holds also for equal times. */
  readonly isAtEnd?: boolean;
}

/** The call has ended at this time in the session. A replay may be slower. */
const REPLY_LIMIT = '5s';

/** @param commands in the order in which they began */
export function timedLines(
  commands: readonly (RanCommand | TimedLine)[],
  chosen: ExecutionContext['chosen'],
): readonly string[] {
  const names = new SpareNames(commands);
  const lines = commands.flatMap((command, at) => {
    if ('text' in command) return { ...command, rank: at };
    const { action, end } = command;
    const overlaps = end === null || end.begun > at + 1;
    return linesOf(command, withChosen(withoutTry(action), chosen) as PlainAction, overlaps, names).map(
      line => ({ ...line, rank: line.isAtEnd === true && end !== null ? end.begun - 0.5 : at }),
    );
  });
  return lines
    .toSorted((one, other) => one.atMs - other.atMs || one.rank - other.rank)
    .map(({ atMs, text }) => `at ${printDuration(Math.round(atMs))} ${hideSecrets(text)}`);
}

/** @param overlaps whether the next command has begun before the end of this one */
function linesOf(
  command: RanCommand,
  plain: PlainAction,
  overlaps: boolean,
  names: SpareNames,
): readonly TimedLine[] {
  const { action, atMs, end } = command;
  const mayFail = action.kind === 'try' || (end?.result.kind !== 'done' && action.kind !== 'expect');
  const lineOf = (text: string): string => `${mayFail ? 'try ' : ''}${maskLogin(text)}`;
  const open =
    overlaps && !opensCall(plain) ? withStart(plain, end?.node ?? null, () => names.take(command)) : null;
  if (open !== null) {
    const started = { atMs, text: lineOf(print(open)) };
    if (end === null) return [started];
    // A client that waits without `start` gives up by itself.
    const text = end.isUnknown
      ? `try clients named ${open.client} break`
      : `try wait until reply of ${open.client} is not pending within ${REPLY_LIMIT}`;
    return [started, { atMs: end.atMs, text, isAtEnd: true }];
  }
  if (end === null) return [];
  const { result } = end;
  if (plain.kind === 'random')
    return drawnFaultsOf({ action: plain, result }).flatMap(({ line, keeps = [], repair, fromMs, toMs }) => [
      ...[line, ...keeps].map(text => ({ atMs: atMs + fromMs, text: `try ${text}` })),
      ...repair.map(text => ({ atMs: atMs + toMs, text: text.replace(/^(try )?/, 'try ') })),
    ]);
  const targets =
    result.kind === 'done' && plain.kind === 'partition'
      ? (result.data as FaultTargets | undefined)
      : undefined;
  // A later command may have fulfilled the condition.
  const waits = plain.kind === 'wait-until' || (plain.kind === 'expect' && plain.limit?.kind === 'within');
  const isAtEnd = overlaps && waits;
  return [{ atMs: isAtEnd ? end.atMs : atMs, isAtEnd, text: lineOf(targets?.line ?? print(plain)) }];
}

/** Returns the command as an open call, or null if `start` does not take it. @param node where the call has gone */
function withStart(
  action: PlainAction,
  node: number | null,
  newName: () => string,
): Extract<PlainAction, { readonly kind: 'call' | 'start' }> | null {
  // A named client would stay at the node of its last call.
  const target: NodePick | null = node === null ? null : { kind: 'node', node };
  const callOf = (kv: KvAction, via: NodePick | null) =>
    ({ kind: 'call', client: newName(), node: via, isOpen: true, words: wordsOf(kv) }) as const;
  switch (action.kind) {
    case 'call':
      return action.client === null
        ? { ...action, client: newName(), node: action.node ?? target, isOpen: true }
        : { ...action, isOpen: true };
    case 'via':
      return callOf(action.action, action.node);
    case 'put':
    case 'get':
    case 'del':
    case 'cas':
    case 'incr':
    case 'scan':
    case 'redis':
      return callOf(action, target);
    case 'transfer':
    case 'add':
    case 'remove':
      return { kind: 'start', client: newName(), change: action };
    default:
      return null;
  }
}

const wordsOf = (action: KvAction): readonly string[] => ['redis', ...kvArguments(action)];

/** Names for calls without `as`. The first is the name that such a call has at the gateway. */
class SpareNames {
  /** By name, the time from which it is free. */
  readonly #freeAtMs = new Map<string, number>();

  constructor(commands: readonly (RanCommand | TimedLine)[]) {
    for (const command of commands) {
      const plain = 'action' in command ? withoutTry(command.action) : null;
      if (plain !== null && 'client' in plain && plain.client !== null)
        this.#freeAtMs.set(plain.client, Number.POSITIVE_INFINITY);
    }
  }

  take({ atMs, end }: RanCommand): string {
    let name = UNNAMED;
    for (let number = 2; (this.#freeAtMs.get(name) ?? -1) >= atMs; number++) name = `${UNNAMED}-${number}`;
    this.#freeAtMs.set(name, end?.atMs ?? Number.POSITIVE_INFINITY);
    return name;
  }
}

/** Copies a part of an action, with the chosen nodes in place of `random` and `follower`. */
function withChosen(part: unknown, chosen: ExecutionContext['chosen']): unknown {
  if (typeof part !== 'object' || part === null) return part;
  if (Array.isArray(part)) return part.map(item => withChosen(item, chosen));
  return (
    chosen.get(part) ??
    Object.fromEntries(Object.entries(part).map(([field, value]) => [field, withChosen(value, chosen)]))
  );
}
