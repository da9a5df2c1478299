/**
 * What the hooks in `hooks/` get and what they note, and what their notes add to the recorded calls.
 *
 * @module
 */
import { isAbsolute, relative } from 'node:path';
import { printableLine } from '../../src/base/text/printable.ts';
import { type ClientFault, type CommandPattern, isInClient } from '../../src/contract/calls/client-fault.ts';
import type { CallHold, RecordedCall, RecordedEvent } from '../../src/contract/calls/recorded-call.ts';
import { isSetUp, matchNotes, notedWords } from './match-notes.ts';

/** Matches a call by its name, and by any of its first arguments, because a hook does not know which of them are keys. */
export interface HookPattern {
  readonly name: string | null;
  /** A regular expression that means the same in JavaScript and Python. */
  readonly key: string | null;
}

/** The fault `clients hold request at …`. */
export interface HookHold {
  readonly id: number;
  readonly call: HookPattern;
  /** Number of the held call among those that match, from 1 on. */
  readonly place: number;
  readonly until: HookPattern | null;
  readonly untilPlace: number;
  readonly withinMs: number;
  /** Whether the test starts a second time when the call is held. */
  readonly startsTest?: true;
}

/** What the hooks read when a process starts. */
export interface HookPlan {
  readonly holds: readonly HookHold[];
  /** Whether the program or its server runs until `try` ends it. Each process then notes its timers. */
  readonly isService: boolean;
  /** Null: test runners are left alone. `files`: the test files that must run, or null for all. */
  readonly suite: { readonly files: readonly string[] | null } | null;
}

export type HookNote = CallNote | ResponseNote | ErrorNote | FileNote | TimersNote;

/** A line of the program, as a hook notes it. */
export interface NotedLine {
  readonly file?: string;
  readonly line?: number;
}

type FileNote =
  /** A runner has come to a test of this file. */
  | { readonly testFile: string }
  /** This file has called `explore`, directly or through a helper. */
  | { readonly exploringFile: string }
  /** A process has loaded this test library. It may report no files. `mainFile`: the file with which that process began. */
  | { readonly testLibrary: string; readonly mainFile?: string }
  /** A source map has led from the line `compiled` to `original`. */
  | { readonly compiled: Required<NotedLine>; readonly original: Required<NotedLine> };

/** Whether the file holds tests or their helpers. */
export type IsTestFile = (file: string) => boolean;

export interface NotedCall extends NotedLine {
  readonly id: string;
  readonly words: readonly string[];
  readonly error?: string;
  readonly isConnected?: boolean;
}

/** A line that was running when a promise was made. */
export interface PromiseLine extends NotedLine {
  readonly column?: number;
  /** Whether the source shows that the line drops the result of its call. */
  readonly isStatement?: boolean;
}

/** The line `by` has waited for a promise, with `await`, `then` or `catch`. */
export interface NotedWait {
  readonly by: NotedLine;
  readonly madeAt: readonly PromiseLine[];
}

type ErrorNote =
  | { readonly rejected: NotedCall }
  | { readonly unsettled: NotedCall; readonly isStranded: boolean }
  | { readonly failedWith: NotedCall }
  | { readonly isStuck: boolean }
  /** A process that has made calls has exited. It was not idle if the program has called `process.exit`. */
  | { readonly isIdleAtExit: boolean }
  | {
      readonly unhandled: NotedCall;
      readonly madeAt: readonly PromiseLine[];
      readonly waits: readonly NotedWait[];
      readonly thrownAt?: NotedLine | undefined;
    }
  | { readonly received: NotedCall; readonly by: NotedLine }
  /** An `error` listener of a client has printed this text. */
  | { readonly logged: string }
  | { readonly closedEarly: NotedLine }
  /** This line has closed a client, or has called `process.exit`. */
  | { readonly ending: NotedLine }
  | {
      readonly uncaught: string;
      readonly isErrorEvent: boolean;
      readonly isHeldBack?: boolean;
      readonly isRethrown?: boolean;
      /** The lines that have added the listeners, if one of them has thrown. */
      readonly listeners?: readonly NotedLine[];
      readonly isOfSocket?: boolean;
      readonly isAssertion?: boolean;
      readonly client?: NotedLine;
    };

export interface NotedTimer {
  readonly ms: number;
  /** Milliseconds since the epoch. */
  readonly dueAtMs: number;
  /** Whether the program itself has set the timer, and not a library. */
  readonly isOwn: boolean;
}

/** The timers that a process has set at this time. Of several with one duration and owner, the note has the newest. */
export interface TimersNote {
  readonly process: string;
  readonly atMs: number;
  readonly timers: readonly NotedTimer[];
  /** Set for Python, whose hook sees only waits of a second or more, and not their early end. */
  readonly isPartial?: true;
}

/** The process has sent an HTTP response. */
interface ResponseNote {
  readonly process: string;
  readonly httpStatus: number;
  readonly request?: string;
}

/** One call, noted when the client library sends it. */
export interface CallNote {
  readonly words: readonly string[];
  /** The innermost line of the program's own code. */
  readonly file?: string;
  readonly line?: number;
  /** Tells the calls of one line apart. Python gives the offset of the instruction instead. */
  readonly column?: number;
  readonly callers?: readonly { readonly file: string; readonly line: number }[];
  readonly libraryLine?: string;
  /** Hash of the script that the call runs. */
  readonly script?: string | null;
  readonly process: string;
  readonly id: string;
  readonly after: readonly string[];
  readonly awaited?: string;
  /** The call that the same code made just before, without waiting for its reply. */
  readonly sibling?: string;
  /** The HTTP request, thread or task. */
  readonly request?: string;
  readonly label?: string;
  readonly joinsBatch: boolean;
  readonly isFixture: boolean;
  readonly held?: CallHold;
}

/** A hold without a time ends after this time. */
const LONGEST_HOLD_MS = 60_000;

/** Time in which a second request must come to the held call. It never does if a lock keeps it out. */
const SECOND_REQUEST_MS = 500;

const SPECIAL = /[.*+?^${}()|[\]\\/]/g;

const regExpOf = (glob: string): string =>
  glob.replace(/\\(.)|\[\^?[^\]]+\]|./gs, (part: string, quoted: string | undefined) => {
    if (part === '*' || part === '?') return part === '*' ? '[\\s\\S]*' : '[\\s\\S]';
    return quoted === undefined && part.length > 1 ? part : (quoted ?? part).replace(SPECIAL, '\\$&');
  });

const hookPattern = ({ name, key }: CommandPattern): HookPattern => ({
  name: name?.split('|')[0] ?? null,
  key: key === null ? null : `^${regExpOf(key)}$`,
});

const plainName = (name: string): string => name.toLowerCase().replace('evalsha', 'eval');

/** Returns the test that `matches` in `hooks/holds.cjs` applies. */
export function hookMatcher(pattern: CommandPattern): (call: RecordedCall) => boolean {
  const { name, key } = hookPattern(pattern);
  const isKey = new RegExp(key ?? '');
  return ({ args }) => {
    const [first = '', ...rest] = notedWords(args);
    return (
      plainName(name ?? first) === plainName(first) && (key === null || rest.some(word => isKey.test(word)))
    );
  };
}

/** Returns the faults that the hooks carry out. */
export const holdsIn = (faults: readonly ClientFault[]): readonly HookHold[] =>
  faults.filter(isInClient).flatMap(({ id, commands, after = 0, effect }): readonly HookHold[] => {
    if (commands === null) return [];
    const held = { id, call: hookPattern(commands), place: after + 1 };
    if (effect.kind !== 'hold')
      return [{ ...held, until: held.call, untilPlace: 0, withinMs: SECOND_REQUEST_MS, startsTest: true }];
    const { until, untilPlace = 0, withinMs } = effect;
    return [
      { ...held, until: until && hookPattern(until), untilPlace, withinMs: withinMs ?? LONGEST_HOLD_MS },
    ];
  });

/**
 * Returns the request of each note, by its id. A call outside an HTTP request, thread or task belongs to the call whose reply it has
 * waited for. Calls that the program starts together belong together, unless it goes on after each of them separately.
 */
function requestsIn(notes: readonly CallNote[]): ReadonlyMap<string, string> {
  const continued = new Set(notes.flatMap(({ awaited }) => awaited ?? []));
  const taken = new Set<string>();
  /** The request of each call, and whether the program goes on after that call or one that it started together with it. */
  const known = new Map<string, { readonly request: string; readonly goesOn: boolean }>();
  for (const { id, request, sibling, awaited } of notes) {
    const beside = known.get(sibling ?? '');
    const isWithSibling = beside !== undefined && !(beside.goesOn && continued.has(id));
    const before = beside === undefined && !taken.has(awaited ?? '') ? known.get(awaited ?? '') : undefined;
    if (before !== undefined) taken.add(awaited ?? '');
    known.set(id, {
      request: request === undefined ? ((isWithSibling ? beside : before)?.request ?? id) : `#${request}`,
      goesOn: continued.has(id) || (isWithSibling && beside.goesOn),
    });
  }
  return new Map([...known].map(([id, { request }]) => [id, request]));
}

/** Returns the calls after which their process has sent an HTTP response with this status or a higher one. */
export function beforeResponses(notes: readonly HookNote[], minStatus: number): ReadonlySet<HookNote> {
  /** The requests with a later response, by process. Undefined stands for all requests. */
  const later = new Map<string, Set<string | undefined>>();
  const calls = new Set<HookNote>();
  for (const note of notes.toReversed()) {
    if (!('process' in note) || 'timers' in note) continue;
    const { process, request } = note;
    const requests = later.get(process);
    if (!('httpStatus' in note)) {
      if (requests && (request === undefined || requests.has(request) || requests.has(undefined)))
        calls.add(note);
    } else if (note.httpStatus >= minStatus) {
      // The 401 or 404 of another request passes no error on. It may even be the harm of a swallowed one.
      const isOwn = minStatus >= 400 && note.httpStatus < 500;
      later.set(process, (requests ?? new Set()).add(isOwn ? request : undefined));
    }
  }
  return calls;
}

/** Returns a path relative to the working directory, if the file lies inside it. */
export function nearPath(file: string): string {
  const near = relative(process.cwd(), file);
  return near.startsWith('..') || isAbsolute(near) ? file : near;
}

/** Returns `file:line`. */
export const sourceTextOf = ({ file, line }: Required<NotedLine>): string =>
  printableLine(`${nearPath(file)}:${line}`);

/** Adds to the calls of a run what the hooks have noted about them. */
export function withNotes(
  events: readonly RecordedEvent[],
  all: readonly HookNote[],
  isTestFile: IsTestFile,
  wrapperDepth: (note: CallNote) => number = () => 0,
): readonly RecordedEvent[] {
  const notes = all.filter(note => 'words' in note);
  const [beforeAny, beforeErrors] = [beforeResponses(all, 200), beforeResponses(all, 400)];
  if (notes.length === 0) return events;
  const matched = matchNotes(
    events.filter(event => event.kind === 'call'),
    notes,
  );
  const requests = requestsIn(notes);
  const numbers = new Map<string | undefined, number>();
  const paths = new Map<string, string>();
  const near = (file: string): string => paths.get(file) ?? paths.set(file, nearPath(file)).get(file) ?? file;
  /** The hook holds a transaction at its MULTI, and the gateway at its EXEC. By connection. */
  const heldTransactions = new Map<number, CallHold>();
  return events.map(event => {
    const note = event.kind === 'call' ? matched.get(event) : undefined;
    if (event.kind !== 'call' || note === undefined) return event;
    const { process, id, after, awaited, joinsBatch, label } = note;
    const frames = [note, ...(note.callers ?? [])].flatMap(({ file, line }) =>
      file === undefined ? [] : { text: printableLine(`${near(file)}:${line}`), file },
    );
    const stack = frames.map(({ text }) => text);
    const depth = wrapperDepth(note);
    const [source, ...callers] = stack.slice(depth);
    const testLine = frames.slice(depth).find(({ file }) => isTestFile(file))?.text;
    const isUnasked = isSetUp(event) || /^(ping|quit)$/i.test(event.args[0] ?? '');
    if (!isUnasked && !numbers.has(requests.get(id))) numbers.set(requests.get(id), numbers.size + 1);
    const number = numbers.get(requests.get(id));
    const isMulti = /^multi$/i.test(event.args[0] ?? '');
    if (isMulti && note.held !== undefined) heldTransactions.set(event.connection, note.held);
    const isExec = /^exec$/i.test(event.args[0] ?? '');
    const held = isExec ? heldTransactions.get(event.connection) : isMulti ? undefined : note.held;
    if (isExec) heldTransactions.delete(event.connection);
    return {
      // If a spread comes first, V8 gives each result a hidden class of its own, and each later read takes 20 times as long.
      origin: { process, id, after, joinsBatch, ...(awaited === undefined ? {} : { awaited }) },
      ...event,
      ...(number === undefined
        ? {}
        : { request: printableLine(`request ${number}${label === undefined ? '' : ` (${label})`}`) }),
      ...(source === undefined ? {} : { source }),
      ...(callers.length === 0 ? {} : { callers }),
      ...(testLine === undefined ? {} : { testLine }),
      ...(depth > 0 ? { wrapper: stack[0] ?? '' } : {}),
      ...(note.libraryLine === undefined ? {} : { libraryLine: printableLine(note.libraryLine) }),
      ...(note.isFixture ? { isFixture: true } : {}),
      ...(beforeAny.has(note) ? { precedesHttpResponse: true } : {}),
      ...(beforeErrors.has(note) ? { precedesHttpError: true } : {}),
      ...(held === undefined ? {} : { held }),
    };
  });
}
