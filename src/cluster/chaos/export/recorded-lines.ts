/**
 * Converts the commands of a session to the lines of a draft. Typed commands may overlap, but the lines of a script never do.
 *
 * @module
 */

import type { ClusterConfig } from '../../../base/config/cluster-config.ts';
import { hideSecrets, maskLogin } from '../../../base/text/secrets.ts';
import type { CommandResult, FaultTargets } from '../../control/handle.ts';
import { printDuration } from '../language/argument-reader.ts';
import { opensCall, type PlainAction, rowOf, withoutTry } from '../language/command-table.ts';
import type { ExecutionContext } from '../language/execution/execution-context.ts';
import { UNNAMED } from '../language/execution/session-clients.ts';
import type { KvAction } from '../language/kv-action.ts';
import { print } from '../language/print.ts';
import { words } from '../language/quote.ts';
import type { NodePick } from '../language/selector.ts';
import type { Draft, DraftLine } from '../language/session-recording.ts';
import { tokenize } from '../language/tokenizer.ts';
import { drawnFaultsOf } from '../script/fault-actions.ts';
import { namesOfOpenWrites, openWritesOf } from './open-writes.ts';
import {
  ignoresRoles,
  isOfTime,
  isRefusedFault,
  type RanCommand,
  type Situation,
  stepsToFaults,
  uncheckedWritesOf,
  waitsForElection,
  writtenKeysOf,
} from './ran-commands.ts';
import { BY_CHANCE } from './recorded-replies.ts';
import { lineText } from './typed-text.ts';

export interface Session {
  /** The lines that give a new cluster the state of this one at the start. */
  readonly header: readonly string[];
  readonly start: Situation;
  readonly end: Situation;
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
  /** Set if the pause before the lines matters, although no expectation may show that. */
  readonly keepsPause?: boolean;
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

const command = (text: string, isOptional = false): DraftLine => ({
  text,
  role: 'command',
  ...(isOptional && { isOptional }),
});

/** A user's program refuses every `transfer`, and the script must go on. */
export const transferLine = (leader: number, { anyMessage }: Pick<Session, 'anyMessage'>): string =>
  `${anyMessage ? 'try ' : ''}transfer ${leader}`;

const isSameReign = (one: Situation, other: Situation): boolean =>
  one.leader === other.leader && one.term === other.term;

export function draftOf(
  recorded: Session,
): Pick<Draft, 'lines' | 'atFullSpeed' | 'written' | 'openWrites' | 'unchecked' | 'hasChance'> {
  const commands = recorded.commands.filter(ran => !isRefusedFault(ran));
  const running = <Moment extends Situation>(situation: Moment): Moment => ({ ...situation, speed: 1 });
  const untimed = commands.flatMap(ran =>
    isOfTime(ran) ? [] : { ...ran, start: running(ran.start), end: ran.end && running(ran.end) },
  );
  const onlyWatches = untimed.length < commands.length && stepsToFaults(commands).size === 0;
  return {
    lines: draftLines({ ...recorded, commands }),
    ...(onlyWatches && {
      atFullSpeed: draftLines({ ...recorded, commands: untimed, end: running(recorded.end) }),
    }),
    written: writtenKeysOf(commands, recorded.end.atMs),
    openWrites: openWritesOf(commands),
    unchecked: uncheckedWritesOf(commands),
    hasChance: commands.some(
      ({ start, end, call }) =>
        start.hasFaults || end?.hasFaults || call?.mayBeStale || call?.doubt === BY_CHANCE,
    ),
  };
}

function draftLines(session: Session): readonly DraftLine[] {
  const { header, start, end, commands } = session;
  const writer = new EntryWriter(session);
  const entries = commands
    .flatMap((ran, at) => writer.entriesOf(ran, commands[at + 1]))
    .toSorted((one, other) => one.at.atMs - other.at.atMs || one.at.number - other.at.number);
  const pacer = new Pacer(session);
  const isIdleTransfer = (text: string) =>
    text.startsWith('transfer') &&
    !start.hasFaults &&
    (commands.every(ignoresRoles) || commands[0]?.action.kind === 'transfer');
  return [
    ...header.map(text => command(text, isIdleTransfer(text))),
    ...[...entries, { at: end, needs: end, lines: [] }].flatMap(entry => [
      ...pacer.linesBefore(entry),
      ...entry.lines,
    ]),
  ].map(line => ({ ...line, text: hideSecrets(line.text) }));
}

/** Brings the script to the situation of each entry: it waits for elections, and repeats the pauses that can matter. */
class Pacer {
  readonly #session: Session;
  /** The number of the situation at the last command for which it matters which node leads. */
  readonly #rolesMatterUntil: number;
  /** The last situation whose leader the script has set. */
  #reign: Situation;
  #reachedMs: number;
  #isTimed = false;
  #hasWorkload = false;
  /** Whether the user has waited for a leader since the last fault. */
  #hasWaited = false;

  constructor(session: Session) {
    this.#session = session;
    this.#rolesMatterUntil = session.commands.findLast(ran => !ignoresRoles(ran))?.start.number ?? -1;
    this.#reign = session.start;
    this.#reachedMs = session.start.atMs;
  }

  linesBefore({ at, lines, needs, awaited, keepsPause = false }: Entry): readonly DraftLine[] {
    const { action, end } = awaited ?? {};
    const plain = action && withoutTry(action);
    const waits = plain !== undefined && waitsForElection(plain);
    const election = needs === null || waits ? [] : this.#election(needs, at.number);
    const longestMs = this.#longestPauseMs(needs, election.length > 0 || waits, awaited);
    const passedMs = at.atMs - this.#reachedMs;
    // While a leader steps down, chance decides whether a write reaches its log, from where a later leader can commit it.
    const mustSettle =
      needs?.leader === null &&
      needs.speed === 1 &&
      awaited?.call?.outcome !== 'served' &&
      awaited?.call?.fate === undefined &&
      (awaited?.call?.written.length ?? 0) > 0 &&
      passedMs >= MIN_PAUSE_MS;
    const pauseMs = Math.min(mustSettle ? Math.max(passedMs, this.#settlingMs) : passedMs, longestMs);
    // Rounding up lets the same keys expire.
    const stepMs = 10 ** Math.max(1, Math.floor(Math.log10(Math.max(1, pauseMs))) - 1);
    const pause = command(
      `wait ${printDuration(Math.ceil(Math.round(pauseMs) / stepMs) * stepMs)}`,
      !keepsPause && !mustSettle && !this.#hasWorkload,
    );
    this.#reachedMs = Math.max(this.#reachedMs, end?.atMs ?? at.atMs);
    this.#isTimed ||=
      (plain !== undefined && TIMED_KINDS.has(plain.kind)) ||
      lines.some(({ text }) => STARTS_TIMER.test(text));
    if (plain?.kind === 'workload' || plain?.kind === 'workload-stop')
      this.#hasWorkload = plain.kind === 'workload';
    if (plain !== undefined)
      this.#hasWaited = waits || (this.#hasWaited && rowOf(plain).change === 'nothing');
    if (plain?.kind === 'transfer' && end?.result.kind === 'done') this.#reign = end;
    return [...(pauseMs < MIN_PAUSE_MS ? [] : [pause]), ...election];
  }

  /** In another run, another node may win. A transfer gives the leadership to the winner of the session. */
  #election(now: Situation, place: number): readonly DraftLine[] {
    const { leader: old } = this.#reign;
    if (now.leader === null || now.speed === 0 || isSameReign(now, this.#reign)) return [];
    this.#reign = now;
    // An old leader that is back may win again.
    const isOldOut = old !== null && now.outsiders.includes(old);
    return [
      command(isOldOut ? `wait until leader is not ${old}` : 'wait until leader', this.#hasWaited),
      command(transferLine(now.leader, this.#session), place > this.#rolesMatterUntil),
    ];
  }

  get #settlingMs(): number {
    return SETTLING_TIMEOUTS * this.#session.config.electionTimeoutMaxMs;
  }

  #longestPauseMs(now: Situation | null, hasElection: boolean, awaited: RanCommand | undefined): number {
    const { heartbeatMs, rpcTimeoutMs } = this.#session.config;
    if (this.#isTimed || now === null || (now.speed > 0 && now.speed < 1)) return Number.POSITIVE_INFINITY;
    if (hasElection || now.speed === 0) return 0;
    // A served call has waited for what it needs, unless its node may read an old copy.
    const isPlainCall = awaited?.call?.outcome === 'served' && !('client' in withoutTry(awaited.action));
    if (!now.hasFaults) return isPlainCall ? 0 : 2 * heartbeatMs;
    return this.#settlingMs + rpcTimeoutMs;
  }
}

type Checking = Extract<PlainAction, { readonly kind: 'expect' | 'wait-until' }>;

class EntryWriter {
  readonly #session: Session;
  readonly #names: SpareNames;
  readonly #neededSteps: ReadonlySet<RanCommand>;
  readonly #writeNames: ReadonlyMap<RanCommand, string>;
  /** The sets from which a command has removed random members. */
  readonly #drawnKeys = new Set<string>();
  readonly #writtenKeys = new Set<string>();
  /** The keys of each client's last call. The name null stands for the last call of all. */
  readonly #lastKeys = new Map<string | null, readonly string[]>();
  /** For a call of a named client: its next call. `reply of` knows only the newest one. */
  readonly #laterCalls = new Map<RanCommand, RanCommand>();

  constructor(session: Session) {
    this.#session = session;
    this.#names = new SpareNames(session.commands);
    this.#neededSteps = stepsToFaults(session.commands);
    this.#writeNames = namesOfOpenWrites(session.commands);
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
    // The script sets the leader, and only a fault of a link can move the leadership unnoticed.
    const chosen = withChosen(withoutTry(action), this.#session.chosen, !start.hasLinkFaults) as PlainAction;
    const name = this.#writeNames.get(ran);
    const named = name === undefined ? null : withStart(chosen, call?.node ?? null, () => name);
    const plain = named?.kind === 'call' ? { ...named, isOpen: opensCall(chosen) } : chosen;
    const typed = print(plain) === print(withoutTry(action)) ? ran.typed : undefined;
    const keys = call?.keys ?? [];
    if (call !== null) this.#lastKeys.set(null, keys).set('client' in plain ? plain.client : null, keys);
    const overlaps = end === null || (next !== undefined && next.start.number < end.number);
    const mayFail = action.kind === 'try' || end?.result.kind !== 'done';
    const lineOf = (text: string): DraftLine => ({
      ...command(`${mayFail ? 'try ' : ''}${maskLogin(text)}`, isOfTime(ran) && !this.#neededSteps.has(ran)),
      keys,
    });
    const open = opensCall(plain)
      ? plain
      : overlaps
        ? withStart(plain, call?.node ?? null, () => this.#names.take(ran))
        : null;
    if (open !== null)
      return [
        { at: start, needs: start, lines: [lineOf(lineText(open, open === plain ? typed : undefined))] },
        ...this.#endOfOpen(ran, 'client' in open ? open.client : null),
      ];
    if (end === null) return [];
    if (plain.kind === 'random') return drawnEntries(ran, plain, end.result);
    const targets =
      end.result.kind === 'done' && plain.kind === 'partition'
        ? (end.result.data as FaultTargets | undefined)
        : undefined;
    const text = targets?.line ?? lineText(plain, typed);
    const own =
      'condition' in plain
        ? this.#check(plain, lineOf(text), action.kind === 'try', end.result)
        : lineOf(text);
    const lines = [own, ...this.#expectation(ran, 'reply')];
    // A later command may have fulfilled the condition.
    const waits = plain.kind === 'wait-until' || (plain.kind === 'expect' && plain.limit?.kind === 'within');
    if (overlaps && waits) return [{ at: end, needs: end, lines }];
    // A call that has outlasted an election could time out in a slower one.
    const needs = call?.outcome === 'served' && end.leader !== null ? end : start;
    // The simulator has no slow moments, so it cannot tell whether a check of the status needs its pause.
    const keepsPause = plain.kind === 'expect' && !waits && own.role === 'check' && own.keys?.length === 0;
    return [{ at: start, needs, lines, awaited: ran, keepsPause }];
  }

  #check({ kind, condition }: Checking, line: DraftLine, isTried: boolean, result: CommandResult): DraftLine {
    const ofValue = condition.kind === 'value' && typeof condition.key === 'string' ? [condition.key] : [];
    const keys = condition.kind === 'reply' ? (this.#lastKeys.get(condition.client) ?? []) : ofValue;
    if (kind === 'wait-until' || isTried) return { ...line, keys, isCondition: true };
    const isUndecided = result.kind === 'failed' && result.isUndecided === true;
    return {
      text: line.text.replace(/^try /, ''),
      role: condition.kind === 'linearizable' || condition.kind === 'nothing-lost' ? 'history' : 'check',
      keys,
      ...(result.kind !== 'done' && !isUndecided && { hasFailed: true }),
      ...(this.#mayReadOtherKeys(ofValue) && { readsOtherKeys: true }),
    };
  }

  #mayReadOtherKeys(keys: readonly string[]): boolean {
    return keys.some(key => this.#session.hadKeys || !this.#writtenKeys.has(key));
  }

  #expectation({ call }: RanCommand, subject: string): readonly DraftLine[] {
    if (call === null) return [];
    const { keys, test } = call;
    // All simulated runs may draw the same members.
    const showsDraw = keys.some(key => this.#drawnKeys.has(key)) && !/^scard$/i.test(call.args[0] ?? '');
    const doubt = call.doubt ?? (showsDraw ? BY_CHANCE : null);
    if (call.doubt === BY_CHANCE) for (const key of call.written) this.#drawnKeys.add(key);
    const readsOtherKeys = call.outcome === 'served' && (keys.length === 0 || this.#mayReadOtherKeys(keys));
    for (const key of call.written) this.#writtenKeys.add(key);
    if (test === null) return [];
    const line: DraftLine = {
      text: words('expect', subject, test),
      role: 'reply',
      keys,
      ...(doubt !== null && { doubt }),
      ...(readsOtherKeys && { readsOtherKeys }),
    };
    if (call.outcome === 'served') return [line];
    // Chance may decide whether a call is refused, or its outcome unknown.
    return [line, { ...line, text: words('expect', subject, 'is error'), isFallback: true }];
  }

  /** Waits for an open call at the place where it has ended in the session. */
  #endOfOpen(ran: RanCommand, client: string | null): readonly Entry[] {
    const isTypedOpen = opensCall(ran.action);
    const at = ran.call?.end ?? (isTypedOpen ? null : ran.end);
    const isReplaced = at !== null && (this.#laterCalls.get(ran)?.start.number ?? at.number) < at.number;
    if (at === null || client === null || isReplaced) return [];
    // A client that waits without `start` gives up by itself.
    if (ran.call?.outcome === 'unknown' && ran.call.fate === undefined)
      return isTypedOpen ? [] : [{ at, needs: null, lines: [command(`try clients named ${client} break`)] }];
    const ended = command(`try wait until reply of ${client} is not pending within ${REPLY_LIMIT}`);
    const expected = this.#expectation(ran, `reply of ${client}`);
    // The reply to a `start` can come before the end of its line.
    const place = ran.end !== null && ran.end.number > at.number ? ran.end : at;
    return [{ at: place, needs: null, lines: [ended, ...expected] }];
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
    keepsPause: true,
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

const wordsOf = (action: KvAction): readonly string[] => tokenize(print(action)).map(({ bytes }) => bytes);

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

/** Copies a part of an action, with the chosen nodes in place of `follower`, `random` and, unless `keepsLeader` is set, `leader`. */
function withChosen(part: unknown, chosen: ExecutionContext['chosen'], keepsLeader: boolean): unknown {
  if (typeof part !== 'object' || part === null) return part;
  if (keepsLeader && 'kind' in part && part.kind === 'leader') return part;
  const copy = (inner: unknown): unknown => withChosen(inner, chosen, keepsLeader);
  if (Array.isArray(part)) return part.map(copy);
  return (
    chosen.get(part) ?? Object.fromEntries(Object.entries(part).map(([field, value]) => [field, copy(value)]))
  );
}
