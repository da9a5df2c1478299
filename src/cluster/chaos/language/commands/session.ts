/**
 * Commands that wait, check expectations, and control the session itself.
 *
 * @module
 */

import { storedText } from '../../../../base/display/text.ts';
import { count } from '../../../../base/text/count.ts';
import { printable } from '../../../../base/text/printable.ts';
import {
  FAULT_KINDS,
  faultKindNamed,
  type RandomFaultKind,
} from '../../../../contract/faults/fault-kinds.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import { type ArgumentReader, printDuration } from '../argument-reader.ts';
import { lacksOnlyAsItem, valueOfCall } from '../conditions/check-reply.ts';
import {
  type Condition,
  checkCondition,
  conditionRowOf,
  isOfAbsence,
  isOfHistory,
  printCondition,
  readCondition,
  readExpectation,
} from '../conditions/condition-table.ts';
import { measureLatency, readPercent } from '../conditions/latency.ts';
import { type Measured, printMeasured, readMeasure, readMeasured } from '../conditions/measures.ts';
import { type PollResult, pollFor } from '../conditions/poll.ts';
import { printReplyOf, readOwner } from '../conditions/reply-syntax.ts';
import { measureThroughput, THROUGHPUT_WINDOW_MS } from '../conditions/throughput.ts';
import type { CommandAnswer, ExecutionContext } from '../execution/execution-context.ts';
import { awaitFreshStatus } from '../execution/fresh-status.ts';
import { resolvePick, withRoles } from '../execution/resolve-nodes.ts';
import type { Caller } from '../execution/session-clients.ts';
import { quoteBytes, quoteText, words } from '../quote.ts';
import { type NodePick, printPick, readPick, readPickList, variableIn } from '../selector.ts';
import { TRIAL_LIMIT_MS } from '../session-recording.ts';
import { type CommandSpec, command, OTHER } from './command-row.ts';
import { type RandomFaults, runRandomFaults, stopRandomFaults } from './run-random-faults.ts';

type WaitAction =
  | { readonly kind: 'wait'; readonly durationMs: number; readonly jitterMs?: number }
  | { readonly kind: 'wait-until'; readonly condition: Condition; readonly withinMs: number };

/** The condition must become true within a `within` limit, or hold for the whole time of a `for` limit. */
type Limit = null | { readonly kind: 'within' | 'for'; readonly ms: number };

export interface Expectation {
  readonly kind: 'expect';
  readonly condition: Condition;
  readonly limit: Limit;
}

type LoadFigure = { readonly kind: 'throughput' } | { readonly kind: 'latency'; readonly percent: number };

type LetValue =
  | NodePick
  | (Measured & { readonly kind: 'measure' })
  | LoadFigure
  | { readonly kind: 'reply'; readonly client: string | null; readonly item: number | null };

type RecordAction = { readonly kind: 'record'; readonly path: string } | { readonly kind: 'record-stop' };

/** Thrown if an expectation does not hold. */
export class ExpectationFailure extends Error {
  override readonly name = 'ExpectationFailure';
  readonly code = 'expectation-failed';
  /** Whether there is too little evidence for the expectation, and none against it. */
  readonly isUndecided: boolean;
  readonly proof: unknown;

  constructor(message: string, isUndecided: boolean, proof?: unknown) {
    super(message);
    this.proof = proof;
    this.isUndecided = isUndecided;
  }
}

const printLimit = (limit: Limit): string =>
  limit === null ? '' : `${limit.kind} ${printDuration(limit.ms)}`;

const PART_OF_ITEM = 'this check compares whole items, and the text is a part of one';

const HELD_AT_ONCE =
  'this held at the first check, so `within` has not waited for anything: write `for` to show that it stays so';

/** A client without its subscription lacks every message, whatever the store does. */
function noteLostSubscription(condition: Condition, { clients, note }: Caller): void {
  if (condition.kind !== 'messages' || !isOfAbsence(condition)) return;
  if (clients.named(condition.client)?.hasLostSubscription === true)
    note(`${condition.client} has lost its connection, and no longer has its subscription`);
}

const withStoppedTime = (seen: string, { control }: ExecutionContext): string =>
  control.status().speed === 0 && !seen.endsWith('time stands still')
    ? `${seen}, and time stands still`
    : seen;

const readsStatus = (condition: Condition): boolean => conditionRowOf(condition).reads === 'cluster';

/** Default timeout of `wait until`. */
const DEFAULT_WITHIN_MS = 30_000;
const LAST_ITEM = 1_000_000;
const LARGEST_SEED = 4_294_967_295;

const readFaultKinds = (reader: ArgumentReader): readonly RandomFaultKind[] => {
  if (reader.keyword('all')) return FAULT_KINDS;
  const expected = `faults, separated by commas: ${FAULT_KINDS.join(', ')}`;
  const token = reader.next(expected);
  const kinds: RandomFaultKind[] = [];
  let at = token.start;
  for (const part of token.text.split(',')) {
    const kind = faultKindNamed(part);
    if (kind === undefined || token.quoted) reader.fail(at, expected, part || 'nothing');
    if (kinds.includes(kind)) reader.fail(at, 'each fault once', part);
    kinds.push(kind);
    at += part.length + 1;
  }
  return kinds;
};

const readPositiveDuration = (reader: ArgumentReader): number => reader.durationMs({ positive: true });

const readLimit = (reader: ArgumentReader) => {
  if (reader.keyword('within')) return { kind: 'within', ms: readPositiveDuration(reader) } as const;
  if (reader.keyword('for')) return { kind: 'for', ms: readPositiveDuration(reader) } as const;
  return null;
};

const readLetValue = (reader: ArgumentReader): LetValue => {
  const measured = readMeasured(reader);
  if (measured !== null) return { kind: 'measure', ...measured };
  if (reader.keyword('throughput')) return { kind: 'throughput' };
  if (reader.keyword('latency')) return { kind: 'latency', percent: readPercent(reader) };
  if (!reader.keyword('reply')) {
    const pick = readPick(reader);
    const isDrawn = pick.kind === 'follower' || pick.kind === 'random';
    return isDrawn && reader.keyword('except') ? { ...pick, except: readPickList(reader) } : pick;
  }
  const client = readOwner(reader);
  return {
    kind: 'reply',
    client,
    item: reader.keyword('item') ? reader.integer(1, LAST_ITEM, 'a position') : null,
  };
};

function printLetValue(value: LetValue): string {
  if (value.kind === 'reply')
    return words(printReplyOf(value.client), value.item === null ? '' : `item ${value.item}`);
  if (value.kind === 'throughput') return 'throughput';
  if (value.kind === 'latency') return `latency p${value.percent}`;
  return value.kind === 'measure' ? printMeasured(value) : printPick(value);
}

/** `term` and `commit` of the whole cluster are 0 until a node reports. */
function numberOf(measured: Measured, context: ExecutionContext): number {
  const { value, isKnown, seen } = readMeasure(measured, context);
  if (isKnown || ['term', 'commit'].includes(printMeasured(measured))) return value;
  throw new ExpectationFailure(seen, true);
}

async function storeFigure(
  name: string,
  figure: LoadFigure,
  context: ExecutionContext,
): Promise<CommandAnswer> {
  const { value, isKnown, seen } = await (figure.kind === 'latency'
    ? measureLatency(figure.percent, context)
    : measureThroughput(context));
  if (!isKnown || !Number.isFinite(value))
    throw new ExpectationFailure(`there is no number to store: ${seen}`, true);
  context.setName(name, String(value));
  return { text: `$${name} is ${value}: ${seen}`, data: value };
}

async function store(
  name: string,
  value: LetValue,
  context: ExecutionContext,
  { clients }: Caller,
): Promise<CommandAnswer> {
  if (value.kind === 'throughput' || value.kind === 'latency') return storeFigure(name, value, context);
  if (value.kind === 'reply' || value.kind === 'name') {
    const bytes =
      value.kind === 'name'
        ? context.bytesOf(value)
        : valueOfCall(clients.lastCallOf(value.client), value.item);
    context.setName(name, bytes);
    return {
      text: `$${name} is ${quoteBytes(bytes)}`,
      data: value.kind === 'name' && /^\d{1,15}$/.test(bytes) ? Number(bytes) : bytes,
    };
  }
  if (value.kind !== 'node') await awaitFreshStatus(context);
  if (value.kind === 'measure' && value.measure === 'term') withRoles(context.control.status());
  const number = value.kind === 'measure' ? numberOf(value, context) : resolvePick(value, context);
  context.setName(name, String(number));
  return { text: `$${name} is ${number}`, data: number };
}

const readName = (reader: ArgumentReader): string => {
  const expected = 'a name of letters, digits and _';
  const token = reader.next(expected);
  if (token.quoted || !/^[A-Za-z_]\w*$/.test(token.text)) {
    reader.fail(token.start, expected, token.text || '""');
  }
  return token.text;
};

/** Fills in each `$NAME` that `let` has set, also within a word. */
function caption(text: string, context: ExecutionContext, { note }: Caller): CommandAnswer {
  const { names } = context;
  const filled = text.replace(/\$(?:[A-Za-z_]\w*|\{[A-Za-z_]\w*\})/g, word => {
    const name = variableIn(word) ?? '';
    if (names.has(name)) return storedText(context.bytesOf({ name }));
    note(`${word} stays in the caption, because no \`let\` has set it`);
    return word;
  });
  return { text: printable(filled), data: filled };
}

export const SESSION_COMMANDS = {
  wait: command<WaitAction>({
    group: 'session',
    forms: {
      'DURATION [JITTER]': 'Waits for a time plus a random time up to JITTER.',
      'until CONDITION [within DURATION]': 'Waits until the condition holds, by default at most 30s.',
    },
    examples: ['wait 500ms', 'wait until leader', 'wait until commit >= 10 within 5s'],
    change: 'nothing',
    parse: reader => {
      if (!reader.keyword('until')) {
        const durationMs = reader.durationMs({ what: 'a time such as 500ms, or until' });
        return {
          kind: 'wait',
          durationMs,
          ...(reader.atEnd ? {} : { jitterMs: readPositiveDuration(reader) }),
        };
      }
      const condition = readCondition(reader);
      const withinMs = reader.keyword('within') ? readPositiveDuration(reader) : DEFAULT_WITHIN_MS;
      return { kind: 'wait-until', condition, withinMs };
    },
    print: action => {
      if (action.kind === 'wait') {
        const { durationMs, jitterMs } = action;
        return words(
          'wait',
          printDuration(durationMs),
          jitterMs === undefined ? '' : printDuration(jitterMs),
        );
      }
      const within = action.withinMs === DEFAULT_WITHIN_MS ? '' : `within ${printDuration(action.withinMs)}`;
      return words('wait until', printCondition(action.condition), within);
    },
    run: async (action, context, caller) => {
      if (action.kind === 'wait') {
        const addedMs = action.jitterMs === undefined ? 0 : context.random.unit() * action.jitterMs;
        await context.sleep(action.durationMs + addedMs);
        return { text: `waited ${printDuration(action.durationMs + Math.round(addedMs))}` };
      }
      const { condition, withinMs } = action;
      if (readsStatus(condition)) await awaitFreshStatus(context);
      const result = await pollFor(condition, withinMs, 'holds', context, caller);
      if (result.holds) return { text: `${result.seen} after ${Math.round(result.elapsedMs)} ms` };
      const wanted = `${printCondition(condition)} within ${printDuration(withinMs)}`;
      const text = `waited for ${wanted}; seen: ${withStoppedTime(result.seen, context)}`;
      const isNotLogged = result.isUndecided === true && context.control.status().leaderSource !== undefined;
      throw isNotLogged ? new ExpectationFailure(text, true) : new ControlError('timeout', text);
    },
    logs: { wait: null, 'wait-until': 'command' },
    takesMs: action =>
      action.kind === 'wait' ? action.durationMs + (action.jitterMs ?? 0) : action.withinMs,
  }),
  expect: command<Expectation>({
    group: 'session',
    forms: {
      CONDITION: 'Fails unless the condition holds now.',
      'CONDITION within DURATION': 'Fails unless the condition holds at some moment.',
      'CONDITION for DURATION': 'Fails unless the condition holds at every check.',
      linearizable: 'Fails unless the recorded calls fit a single server.',
      'not linearizable': 'Fails if the recorded calls fit a single server.',
      'no acknowledged write lost': 'Fails if the store has lost an acknowledged write.',
      'acknowledged write lost': 'Fails unless the store has lost one.',
    },
    examples: [
      'expect converged within 5s',
      'expect no leader for 2s',
      'expect value of 3 is 2',
      'expect linearizable',
    ],
    change: 'nothing',
    parse: reader => {
      const condition = readExpectation(reader);
      return { kind: 'expect', condition, limit: isOfHistory(condition) ? null : readLimit(reader) };
    },
    print: ({ condition, limit }) => words('expect', printCondition(condition), printLimit(limit)),
    run: async ({ condition, limit }, context, caller) => {
      if (readsStatus(condition)) await awaitFreshStatus(context);
      const {
        holds,
        seen,
        gaps,
        proof,
        isUndecided = false,
        isFirst = false,
      }: Omit<PollResult, 'elapsedMs'> = limit === null
        ? await checkCondition(condition, context, caller)
        : await pollFor(condition, limit.ms, limit.kind === 'within' ? 'holds' : 'fails', context, caller);
      if (holds && isFirst && limit?.kind === 'within' && isOfAbsence(condition)) caller.note(HELD_AT_ONCE);
      if (holds && 'test' in condition && lacksOnlyAsItem(condition, context, caller.clients))
        caller.note(PART_OF_ITEM);
      if (holds) noteLostSubscription(condition, caller);
      if (holds) return { text: seen, data: gaps };
      const wanted = words(printCondition(condition), printLimit(limit));
      throw new ExpectationFailure(
        `expected ${wanted}; seen: ${limit?.kind === 'within' ? withStoppedTime(seen, context) : seen}`,
        isUndecided,
        proof,
      );
    },
    logs: { expect: 'command' },
    takesMs: ({ limit }) => limit?.ms ?? 0,
  }),
  random: command<RandomFaults | { readonly kind: 'random-stop' }>({
    group: 'session',
    forms: {
      'FAULTS every DURATION for DURATION [overlap]':
        'Injects a random fault at each interval, and removes the previous one. `overlap` adds a second fault to every second one.',
      stop: 'Ends the random faults early.',
    },
    examples: ['random kill,partition every 2s for 30s', 'random stop'],
    change: OTHER,
    parse: reader => {
      if (reader.keyword('stop')) return { kind: 'random-stop' };
      const faults = readFaultKinds(reader);
      reader.expectKeyword('every');
      const everyMs = readPositiveDuration(reader);
      reader.expectKeyword('for');
      const forMs = readPositiveDuration(reader);
      return { kind: 'random', faults, everyMs, forMs, ...(reader.keyword('overlap') && { overlaps: true }) };
    },
    print: action => {
      if (action.kind === 'random-stop') return 'random stop';
      const { faults, everyMs, forMs } = action;
      const kinds = faults.join() === FAULT_KINDS.join() ? 'all' : faults.join();
      const times = `every ${printDuration(everyMs)} for ${printDuration(forMs)}`;
      return words('random', kinds, times, action.overlaps ? 'overlap' : '');
    },
    run: (action, context, { ends }) =>
      action.kind === 'random' ? runRandomFaults(action, context, ends) : stopRandomFaults(context),
    logs: { random: 'command', 'random-stop': 'command' },
    isOnceOnly: true,
    takesMs: action => (action.kind === 'random' ? action.forMs + action.everyMs : 0),
  }),
  seed: command<{ readonly kind: 'seed'; readonly seed: number }>({
    group: 'session',
    forms: { N: 'Sets the seed of all random choices of commands.' },
    examples: ['seed 42'],
    change: OTHER,
    parse: reader => ({ kind: 'seed', seed: reader.integer(0, LARGEST_SEED, 'a number') }),
    print: ({ seed }) => words('seed', seed),
    run: ({ seed }, context) => {
      context.reseed(seed);
      return { text: `seed ${seed}` };
    },
    logs: { seed: 'command' },
  }),
  let: command<{ readonly kind: 'let'; readonly name: string; readonly value: LetValue }>({
    group: 'session',
    forms: {
      'NAME = NODE': 'Stores a node’s number as $NAME.',
      'NAME = follower except NODES':
        'Stores a follower that is none of these nodes. `random` takes `except` too.',
      'NAME = term [of NODE]': 'Stores the current term.',
      'NAME = commit [of NODE]': 'Stores the commit index. Any other number of a condition works likewise.',
      'NAME = throughput': 'Stores the calls of the next second.',
      'NAME = latency PERCENTILE': 'Stores the latency so far, in ms.',
      'NAME = reply [of CLIENT] [item N]': 'Stores the last reply, or one of its items.',
    },
    examples: ['let old = leader', 'let before = term'],
    change: 'nothing',
    parse: reader => {
      reader.splitOperator();
      const name = readName(reader);
      reader.expectKeyword('=');
      return { kind: 'let', name, value: readLetValue(reader) };
    },
    print: ({ name, value }) => words('let', name, '=', printLetValue(value)),
    run: ({ name, value }, context, caller) =>
      store(name, value, context, caller).catch(error => {
        // After `try`, a later check would take the old value for the new one.
        if (context.names.has(name)) caller.note(`$${name} keeps its earlier value`);
        throw error;
      }),
    logs: { let: 'command' },
    takesMs: ({ value }) => (value.kind === 'throughput' ? THROUGHPUT_WINDOW_MS : 0),
  }),
  say: command<{ readonly kind: 'say'; readonly text: string }>({
    group: 'session',
    forms: {
      TEXT: 'Shows a caption in the terminal UI, and on the page that `run --html` writes. Fills in each $NAME.',
    },
    examples: ['say "n$old has crashed"'],
    change: 'nothing',
    parse: reader => ({ kind: 'say', text: reader.text('a text in quotes') }),
    print: ({ text }) => words('say', quoteText(text)),
    run: ({ text }, context, caller) => caption(text, context, caller),
    logs: { say: null },
    isRecorded: true,
  }),
  record: command<RecordAction>({
    group: 'session',
    forms: {
      FILE: 'Records all further commands and their replies as a script.',
      stop: 'Ends the recording, and writes the file.',
    },
    examples: ['record session.chaos', 'record stop'],
    change: 'nothing',
    parse: reader =>
      reader.exactKeyword('stop')
        ? { kind: 'record-stop' }
        : { kind: 'record', path: reader.text('a file name or stop') },
    print: action => {
      if (action.kind === 'record-stop') return 'record stop';
      return words('record', action.path === 'stop' ? '"stop"' : quoteText(action.path));
    },
    run: async (action, context, caller) => {
      const { recorder } = context;
      if (action.kind === 'record') {
        if (recorder.path !== null)
          throw new ControlError('refused', `already recording to ${recorder.path}`);
        recorder.start(action.path, context);
        return { text: `recording to ${action.path}` };
      }
      const recording = await recorder.stop(context, caller);
      if (recording === null) throw new ControlError('refused', 'nothing is being recorded');
      return { text: `recorded ${count(recording.lines, 'line')}`, data: recording };
    },
    logs: { record: 'command', 'record-stop': 'command' },
    isRecorded: false,
    takesMs: ({ kind }) => (kind === 'record' ? 0 : TRIAL_LIMIT_MS),
  }),
  export: command<{ readonly kind: 'export'; readonly path: string }>({
    group: 'session',
    forms: {
      FILE: 'Writes the session of the terminal UI so far as a script. Its replies and final values become expectations.',
    },
    examples: ['export session.chaos'],
    change: 'nothing',
    parse: reader => ({ kind: 'export', path: reader.text('a file name') }),
    print: ({ path }) => words('export', quoteText(path)),
    run: async ({ path }, context, caller) => {
      const recording = await context.recorder.export(path, context, caller);
      if (recording === null)
        throw new ControlError('refused', 'only the terminal UI keeps its session: use `record FILE` first');
      return { text: `exported ${count(recording.lines, 'line')}`, data: recording };
    },
    logs: { export: null },
    takesMs: () => TRIAL_LIMIT_MS,
  }),
  help: command<{ readonly kind: 'help'; readonly command: string | null }>({
    group: 'session',
    forms: { '[COMMAND]': 'Shows all commands, or one.' },
    examples: ['help', 'help partition'],
    change: 'nothing',
    parse: reader => ({ kind: 'help', command: reader.atEnd ? null : reader.text('a command') }),
    print: ({ command: name }) => words('help', name === null ? '' : quoteText(name)),
    run: ({ command: name }, { help }) => {
      const text = help(name);
      if (text === null) throw new ControlError('bad-value', `there is no command ${name}`);
      return { text };
    },
    logs: { help: null },
  }),
  /** The parser reads the command after `try`, and the interpreter runs it. */
  try: {
    group: 'session',
    forms: { ANYCOMMAND: 'Runs a command, and continues if it fails.' },
    examples: ['try kill 3'],
    change: OTHER,
    parse: reader => reader.failHere('a command'),
  } satisfies CommandSpec,
};
