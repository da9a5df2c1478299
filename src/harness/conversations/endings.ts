/**
 * How conversations end, and whether enough of them have reached their end for a verdict.
 *
 * @module
 */
import { count, grouped } from '../../base/text/count.ts';
import { printableLine } from '../../base/text/printable.ts';
import type { FaultPeriod } from '../../contract/faults/fault-period.ts';

/** Each text continues a number of conversations. */
const TEXTS = {
  complete: 'complete',
  wrong: 'found a bug',
  error: 'ended at',
  'no-reply': 'got no reply',
  disconnected: 'lost a connection',
  /** A correct store has too many choices, for example after a slow reply. */
  unpredictable: 'unpredictable',
  stopped: 'out of time',
} as const;

export const ENDING_KINDS = Object.keys(TEXTS) as readonly (keyof typeof TEXTS)[];

export interface Ending {
  readonly kind: keyof typeof TEXTS;
  /** The name of the command that has failed. */
  readonly command?: string | undefined;
  /** The store's error reply. */
  readonly error?: string | undefined;
}

/** The times are those of the whole conversation. */
export type TimedEnding = Ending & Period;
type Period = Pick<FaultPeriod, 'fromMs' | 'toMs'>;

/** The conversations that have ended early in one way. */
export interface EarlyEnds {
  readonly kind: Ending['kind'] | 'fault';
  readonly error?: string;
  readonly commands: readonly string[];
  readonly count: number;
}

export interface ConversationCounts {
  readonly played: number;
  readonly complete: number;
  /** The store's own failures come first, and then the commonest. */
  readonly early: readonly EarlyEnds[];
}

/** A cluster may need this time after a fault to serve its clients again. */
const RECOVERY_MS = 2_000;
/** Fewer failures may have a single cause, such as one election. */
const MIN_FAILURES = 5;
const MAX_NAMED_COMMANDS = 3;
const MAX_NAMED_ENDS = 6;

const isFailure = ({ kind }: Pick<EarlyEnds, 'kind'>): boolean =>
  kind === 'error' || kind === 'no-reply' || kind === 'disconnected';

/** A store refuses a call under a fault with a code of its own, such as CLUSTERDOWN. So no fault explains a plain ERR. */
const isExplained = (ending: TimedEnding, faults: readonly Period[]): boolean =>
  isFailure(ending) &&
  ending.error?.startsWith('ERR') !== true &&
  faults.some(({ fromMs, toMs }) => fromMs <= ending.toMs && ending.fromMs <= toMs + RECOVERY_MS);

export function countEndings(endings: readonly TimedEnding[], faults: readonly Period[]): ConversationCounts {
  const groups = new Map<string, EarlyEnds>();
  const early = endings.filter(({ kind }) => kind !== 'complete');
  for (const ending of early) {
    const { kind, error, command }: Omit<Ending, 'kind'> & Pick<EarlyEnds, 'kind'> = isExplained(
      ending,
      faults,
    )
      ? { kind: 'fault' }
      : ending;
    // Errors that differ only in numbers or in quoted words have one cause.
    const id = `${kind} ${error?.replace(/\d+|'.*'/g, '')}`;
    const group = groups.get(id) ?? { kind, ...(error !== undefined && { error }), commands: [], count: 0 };
    const commands = [...new Set(group.commands.concat(command ?? []))];
    groups.set(id, { ...group, commands, count: group.count + 1 });
  }
  return {
    played: endings.length,
    complete: endings.length - early.length,
    early: [...groups.values()].sort(
      (a, b) => Number(isFailure(b)) - Number(isFailure(a)) || b.count - a.count,
    ),
  };
}

const totalOf = (ends: readonly EarlyEnds[]): number => ends.reduce((sum, each) => sum + each.count, 0);

function earlyText({ kind, error, commands, count: times }: EarlyEnds): string {
  const names =
    commands.length > MAX_NAMED_COMMANDS ? [...commands.slice(0, MAX_NAMED_COMMANDS), '…'] : commands;
  return [
    grouped(times),
    kind === 'fault' ? 'met a fault' : TEXTS[kind],
    ...(error === undefined ? [] : [`"${printableLine(error)}"`]),
    ...(names.length === 0 ? [] : [`(${names.join(', ')})`]),
  ].join(' ');
}

/** Example: `3 of 53 conversations complete; 50 ended at "ERR internal error" (TTL, HSET)`. */
export function endingsText({ played, complete, early }: ConversationCounts): string {
  const others = totalOf(early.slice(MAX_NAMED_ENDS));
  return [
    `${grouped(complete)} of ${count(played, 'conversation')} complete`,
    ...early.slice(0, MAX_NAMED_ENDS).map(earlyText),
    ...(others === 0 ? [] : [`${grouped(others)} ended in other ways`]),
  ].join('; ');
}

/** Returns a doubt if the store has ended most conversations, and no fault explains that. Those that the test has stopped do not count. */
export function doubtAboutEndings({ played, early }: ConversationCounts): string | null {
  const failed = totalOf(early.filter(isFailure));
  const ended = played - totalOf(early.filter(({ kind }) => kind === 'stopped'));
  const [commonest] = early;
  if (commonest === undefined || failed < MIN_FAILURES || 2 * failed <= ended) return null;
  return `most conversations ended early, and no fault explains that: ${earlyText(commonest)}`;
}
