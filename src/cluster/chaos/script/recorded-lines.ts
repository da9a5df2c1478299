/**
 * Converts the commands of a session to the lines of a draft. Typed commands may overlap, but the lines of a script never do.
 *
 * @module
 */

import type { ClusterConfig } from '../../../base/config/cluster-config.ts';
import { hideSecrets, maskLogin } from '../../../base/text/secrets.ts';
import type { CommandResult, FaultTargets } from '../../control/handle.ts';
import { printDuration } from '../language/argument-reader.ts';
import { type Action, opensCall, type PlainAction, withoutTry } from '../language/command-table.ts';
import { kvArguments } from '../language/commands/kv.ts';
import type { ExecutionContext } from '../language/execution/execution-context.ts';
import { UNNAMED } from '../language/execution/session-clients.ts';
import type { KvAction } from '../language/kv-action.ts';
import { print } from '../language/print.ts';
import { words } from '../language/quote.ts';
import type { NodePick } from '../language/selector.ts';
import type { DraftLine } from '../language/session-recording.ts';
import { printWord } from '../language/word.ts';
import { drawnFaultsOf } from './fault-periods.ts';
import type { CallReply } from './recorded-replies.ts';

/** The cluster when a command began or ended. */
export interface Situation {
  readonly atMs: number;
  /** Counts the situations of a session. It orders those with equal times. */
  readonly number: number;
  readonly leader: number | null;
  readonly term: number;
  /** The nodes that do not run, or that are cut off from the leader. */
  readonly outsiders: readonly number[];
  readonly speed: number;
  readonly hasFaults: boolean;
  readonly hasLoss: boolean;
}

export interface RanCommand {
  readonly action: Action;
  readonly start: Situation;
  /** Null while the command runs. */
  end: (Situation & { readonly result: CommandResult }) | null;
  /** For a key command that has its outcome. With `start`, that comes after `end`. */
  call: (CallReply & { readonly end: Situation }) | null;
}

export interface Session {
  readonly start: Situation;
  readonly hadKeys: boolean;
  /** In the order in which they began. */
  readonly commands: readonly RanCommand[];
  readonly chosen: ExecutionContext['chosen'];
  readonly anyMessage: boolean;
  readonly config: Pick<ClusterConfig, 'heartbeatMs' | 'electionTimeoutMaxMs' | 'rpcTimeoutMs'>;
}

/** Lines that stand together at one place of the session. */
interface Entry {
  readonly at: Pick<Situation, 'atMs' | 'number'>;
  readonly lines: readonly DraftLine[];
  /** The cluster that the lines need; null: they bring no wait for a leader. */
  readonly needs: Situation | null;
  /** The command for whose end the script waits. */
  readonly awaited?: RanCommand;
}

/** The call has ended at this time in the session. A replay may be slower. */
const REPLY_LIMIT = '5s';
/** A shorter pause is the time that a program needs for its next line. */
const MIN_PAUSE_MS = 10;
/** After this many of the longest election timeouts, a cluster has reacted to its faults. */
const SETTLING_TIMEOUTS = 3;
/** After these commands, the length of each pause matters. */
const TIMED_KINDS: ReadonlySet<PlainAction['kind']> = new Set(['workload', 'clock']);
/** After these words of a Redis command, the length of each pause matters too. */
const TIMED_WORDS = [
  // They set an expiry.
  '[ep]x(?:at)?|p?setex|h?p?expire(?:at)?|restore',
  // They block until a timeout.
  'b[lrz]\\w*pop\\w*|blmove|block|client pause',
  // A script may set an expiry, or read the clock.
  '(?:eval|evalsha|fcall)(?:_ro)?',
  // They start the idle time of a pending entry, which a later claim compares.
  'xreadgroup|xclaim|xautoclaim',
];
const STARTS_TIMER = new RegExp(`(?:^| )(?:${TIMED_WORDS.join('|')}) `, 'i');

const command = (text: string): DraftLine => ({ text, role: 'command' });

/** A user's program refuses every `transfer`, and the script must go on. */
export const transferLine = (leader: number, { anyMessage }: Pick<Session, 'anyMessage'>): string =>
  `${anyMessage ? 'try ' : ''}transfer ${leader}`;

const isSameReign = (one: Situation, other: Situation): boolean =>
  one.leader === other.leader && one.term === other.term;

export function draftLines(session: Session): readonly DraftLine[] {
  const writer = new EntryWriter(session);
  const entries = session.commands
    .flatMap((ran, at) => writer.entriesOf(ran, session.commands[at + 1]))
    .toSorted((one, other) => one.at.atMs - other.at.atMs || one.at.number - other.at.number);
  const pacer = new Pacer(session);
  return entries
    .flatMap(entry => [...pacer.linesBefore(entry), ...entry.lines])
    .map(line => ({ ...line, text: hideSecrets(line.text) }));
}

/** Brings the script to the situation of each entry: it waits for elections, and repeats the pauses that can matter. */
class Pacer {
  readonly #session: Session;
  /** The last situation whose leader the script has set. */
  #reign: Situation;
  #reachedMs: number;
  #isTimed = false;

  constructor(session: Session) {
    this.#session = session;
    this.#reign = session.start;
    this.#reachedMs = session.start.atMs;
  }

  linesBefore({ at, lines, needs, awaited }: Entry): readonly DraftLine[] {
    const election = needs === null ? [] : this.#election(needs);
    const pauseMs = Math.min(
      at.atMs - this.#reachedMs,
      this.#longestPauseMs(needs, election.length > 0, awaited),
    );
    const { action, end } = awaited ?? {};
    const kind = action && withoutTry(action).kind;
    this.#reachedMs = Math.max(this.#reachedMs, end?.atMs ?? at.atMs);
    this.#isTimed ||=
      (kind !== undefined && TIMED_KINDS.has(kind)) || lines.some(({ text }) => STARTS_TIMER.test(text));
    if (kind === 'transfer' && end?.result.kind === 'done') this.#reign = end;
    return [
      ...(pauseMs < MIN_PAUSE_MS ? [] : [command(`wait ${printDuration(Math.round(pauseMs))}`)]),
      ...election,
    ];
  }

  /** In another run, another node may win. A transfer gives the leadership to the winner of the session. */
  #election(now: Situation): readonly DraftLine[] {
    const { leader: old } = this.#reign;
    if (now.leader === null || now.speed === 0 || isSameReign(now, this.#reign)) return [];
    this.#reign = now;
    // An old leader that is back may win again.
    const isOldOut = old !== null && now.outsiders.includes(old);
    return [
      command(isOldOut ? `wait until leader is not ${old}` : 'wait until leader'),
      command(transferLine(now.leader, this.#session)),
    ];
  }

  #longestPauseMs(now: Situation | null, hasElection: boolean, awaited: RanCommand | undefined): number {
    const { heartbeatMs, electionTimeoutMaxMs, rpcTimeoutMs } = this.#session.config;
    if (this.#isTimed || now === null || (now.speed > 0 && now.speed < 1)) return Number.POSITIVE_INFINITY;
    if (hasElection || now.speed === 0) return 0;
    // A served call has waited for what it needs, unless its node may read an old copy.
    const isPlainCall = awaited?.call?.outcome === 'served' && !('client' in withoutTry(awaited.action));
    if (!now.hasFaults) return isPlainCall ? 0 : 2 * heartbeatMs;
    return SETTLING_TIMEOUTS * electionTimeoutMaxMs + rpcTimeoutMs;
  }
}

class EntryWriter {
  readonly #session: Session;
  readonly #names: SpareNames;
  readonly #writtenKeys = new Set<string | undefined>();
  /** For a call of a named client: its next call. `reply of` knows only the newest one. */
  readonly #laterCalls = new Map<RanCommand, RanCommand>();

  constructor(session: Session) {
    this.#session = session;
    this.#names = new SpareNames(session.commands);
    const newest = new Map<string, RanCommand>();
    for (const ran of session.commands) {
      const plain = withoutTry(ran.action);
      if (plain.kind !== 'call' || plain.client === null) continue;
      const earlier = newest.get(plain.client);
      if (earlier !== undefined) this.#laterCalls.set(earlier, ran);
      newest.set(plain.client, ran);
    }
  }

  /** @param next the command that began after this one */
  entriesOf(ran: RanCommand, next: RanCommand | undefined): readonly Entry[] {
    const { action, start, end, call } = ran;
    const plain = withChosen(withoutTry(action), this.#session.chosen) as PlainAction;
    const overlaps = end === null || (next !== undefined && next.start.number < end.number);
    const mayFail = action.kind === 'try' || end?.result.kind !== 'done';
    const lineOf = (text: string): DraftLine => command(`${mayFail ? 'try ' : ''}${maskLogin(text)}`);
    const open = opensCall(plain)
      ? plain
      : overlaps
        ? withStart(plain, call?.node ?? null, () => this.#names.take(ran))
        : null;
    if (open !== null)
      return [
        { at: start, needs: start, lines: [lineOf(print(open))] },
        ...this.#endOfOpen(ran, 'client' in open ? open.client : null),
      ];
    if (end === null) return [];
    if (plain.kind === 'random') return drawnEntries(ran, plain, end.result);
    const targets =
      end.result.kind === 'done' && plain.kind === 'partition'
        ? (end.result.data as FaultTargets | undefined)
        : undefined;
    const own =
      plain.kind === 'expect' && action.kind !== 'try'
        ? this.#check(plain, end.result)
        : lineOf(targets?.line ?? print(plain));
    const lines = [own, ...this.#expectation(ran, 'reply')];
    // A later command may have fulfilled the condition.
    const waits = plain.kind === 'wait-until' || (plain.kind === 'expect' && plain.limit?.kind === 'within');
    if (overlaps && waits) return [{ at: end, needs: end, lines }];
    // A call that has outlasted an election could time out in a slower one.
    const needs = call?.outcome === 'served' && end.leader !== null ? end : start;
    return [{ at: start, needs, lines, awaited: ran }];
  }

  #check(action: Extract<PlainAction, { readonly kind: 'expect' }>, result: CommandResult): DraftLine {
    const { condition } = action;
    const isUndecided = result.kind === 'failed' && result.isUndecided === true;
    const isOfOtherKey = condition.kind === 'value' && !this.#writtenKeys.has(printWord(condition.key));
    return {
      text: print(action),
      role: condition.kind === 'linearizable' || condition.kind === 'nothing-lost' ? 'history' : 'check',
      ...(result.kind !== 'done' && !isUndecided && { hasFailed: true }),
      ...((isOfOtherKey || (this.#session.hadKeys && condition.kind === 'value')) && {
        readsOtherKeys: true,
      }),
    };
  }

  #expectation({ start, call }: RanCommand, subject: string): readonly DraftLine[] {
    if (call === null) return [];
    const key = call.key === undefined ? undefined : printWord(call.key);
    const readsOtherKeys = this.#session.hadKeys || !this.#writtenKeys.has(key);
    if (call.mayWrite) this.#writtenKeys.add(key);
    if (call.test === null) return [];
    // An election, or one more try of a lost message, could have served the call.
    const isLuck = call.outcome !== 'served' && (!isSameReign(start, call.end) || start.hasLoss);
    const doubt = call.doubt ?? (isLuck ? 'depends on timing' : null);
    return [
      {
        text: words('expect', subject, call.test),
        role: 'reply',
        ...(doubt !== null && { doubt }),
        ...(readsOtherKeys && call.outcome === 'served' && { readsOtherKeys }),
      },
    ];
  }

  /** Waits for an open call at the place where it has ended in the session. */
  #endOfOpen(ran: RanCommand, client: string | null): readonly Entry[] {
    const isTypedOpen = opensCall(ran.action);
    const at = ran.call?.end ?? (isTypedOpen ? null : ran.end);
    const isReplaced = at !== null && (this.#laterCalls.get(ran)?.start.number ?? at.number) < at.number;
    if (at === null || client === null || isReplaced) return [];
    // A client that waits without `start` gives up by itself.
    if (ran.call?.outcome === 'unknown')
      return isTypedOpen ? [] : [{ at, needs: null, lines: [command(`try clients named ${client} break`)] }];
    const ended = command(`try wait until reply of ${client} is not pending within ${REPLY_LIMIT}`);
    const [expected] = this.#expectation(ran, `reply of ${client}`);
    // The reply to a `start` can come before the end of its line.
    const place = ran.end !== null && ran.end.number > at.number ? ran.end : at;
    return [{ at: place, needs: null, lines: expected === undefined ? [ended] : [ended, expected] }];
  }
}

/** Returns the faults that `random` has drawn, and their repairs. */
function drawnEntries(
  { start }: RanCommand,
  action: Extract<PlainAction, { readonly kind: 'random' }>,
  result: CommandResult,
): readonly Entry[] {
  const entryAt = (afterMs: number, texts: readonly string[]): Entry => ({
    at: { atMs: start.atMs + afterMs, number: start.number },
    needs: null,
    lines: texts.map(text => command(text.replace(/^(try )?/, 'try '))),
  });
  return drawnFaultsOf({ action, result }).flatMap(({ line, keeps = [], repair, fromMs, toMs }) => [
    entryAt(fromMs, [line, ...keeps]),
    entryAt(toMs, repair),
  ]);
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

  constructor(commands: readonly RanCommand[]) {
    for (const command of commands) {
      const plain = withoutTry(command.action);
      if ('client' in plain && plain.client !== null)
        this.#freeAtMs.set(plain.client, Number.POSITIVE_INFINITY);
    }
  }

  take({ start, end }: RanCommand): string {
    let name = UNNAMED;
    for (let number = 2; (this.#freeAtMs.get(name) ?? -1) >= start.atMs; number++)
      name = `${UNNAMED}-${number}`;
    this.#freeAtMs.set(name, end?.atMs ?? Number.POSITIVE_INFINITY);
    return name;
  }
}

/** Copies a part of an action, with the chosen nodes in place of `leader`, `follower` and `random`. */
function withChosen(part: unknown, chosen: ExecutionContext['chosen']): unknown {
  if (typeof part !== 'object' || part === null) return part;
  if (Array.isArray(part)) return part.map(item => withChosen(item, chosen));
  return (
    chosen.get(part) ??
    Object.fromEntries(Object.entries(part).map(([field, value]) => [field, withChosen(value, chosen)]))
  );
}
