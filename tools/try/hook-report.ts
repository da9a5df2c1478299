/**
 * What the hooks have seen of the errors in a run. The record cannot show this: it ends at the socket.
 *
 * @module
 */
import {
  beforeResponses,
  type HookNote,
  type IsTestFile,
  type NotedCall,
  type NotedLine,
  type NotedWait,
  type PromiseLine,
  sourceTextOf,
} from './hook-notes.ts';

/** A call as the program made it. The record lacks it if the client never sent it. */
export interface SeenCall {
  /** Equal to `origin.id` of the recorded call. */
  readonly id: string;
  readonly words: readonly string[];
  /** `file:line` */
  readonly source: string | null;
  readonly error?: string;
  /** Whether its process has sent an HTTP error afterwards. Only for a rejected call. */
  readonly precedesHttpError?: boolean;
  /** Whether its client of ioredis or node-redis 3 was connected. Only for an unsettled call. */
  readonly isConnected?: boolean;
}

/** Nothing has handled the error of a call, because its promise was dropped. */
export interface FloatingPromise {
  readonly call: SeenCall;
  /** The line of the program that has dropped the promise, or that may have returned it to a test. */
  readonly source: string;
  /** Whether a test has ignored the result of the program, and this promise may be that result. */
  readonly mayBeOfTest: boolean;
}

export interface HookReport {
  /** The calls that gave their caller an error. */
  readonly rejected: readonly SeenCall[];
  /** The calls that still waited when their process exited by itself, or when the body of the test ended. */
  readonly unsettled: readonly SeenCall[];
  /** Whether a process has ended because nothing was left that could settle a call of the program. */
  readonly hasStrandedCall?: boolean;
  /** Whether the processes that have made calls have all ended with `process.exit`. */
  readonly hasCalledExit?: boolean;
  /** The lines of the program that have closed a client or called `process.exit`, in order, as `file:line`. */
  readonly endings?: readonly string[];
  /** Whether a process still runs, but has nothing left that could end its wait for a call. */
  readonly isStuck?: boolean;
  readonly floating?: readonly FloatingPromise[];
  /** The calls of the program whose errors a line of a test has received, whatever the test then did with them. */
  readonly passedToTest?: readonly SeenCall[];
  /** The lines of the program that have received the error of a call, as `file:line`. */
  readonly receivers?: readonly string[];
  /** What the `error` listeners of the clients have printed. */
  readonly loggedByListeners?: readonly string[];
  /** Set if a client was closed while it reconnected. `source`: the line that closed it; null if a library did. */
  readonly closedEarly?: { readonly source: string | null; readonly isByTest?: boolean };
  /** The call whose error has failed the test or ended a process, also as the cause of another error or quoted in it. */
  readonly failedWith: SeenCall | null;
  /** `isErrorEvent`: a client has emitted `error` without a listener. `client`: the line that made this client. */
  readonly uncaught: readonly {
    readonly text: string;
    readonly isErrorEvent: boolean;
    /** Whether the hook has dropped the event, so that the test went on as with a listener. */
    readonly isHeldBack?: boolean;
    /** Whether the client has a listener, and that listener has thrown. */
    readonly isRethrown?: boolean;
    readonly isOfSocket?: boolean;
    readonly isAssertion?: boolean;
    readonly client: string | null;
    /** Whether a test has made the client, or has added a listener that may be the one that threw. */
    readonly isClientOfTest?: boolean;
  }[];
}

const sourceOf = ({ file, line = 0 }: NotedLine = {}): string | null =>
  file === undefined ? null : sourceTextOf({ file, line });

export const seenCall = ({ id, words, error, isConnected, ...line }: NotedCall): SeenCall => ({
  id,
  words,
  source: sourceOf(line),
  ...(error === undefined ? {} : { error }),
  ...(isConnected === undefined ? {} : { isConnected }),
});

type IsOfTest = (line: NotedLine | undefined) => boolean;

const stackText = (lines: readonly PromiseLine[]): string =>
  lines.map(({ file, line, column }) => `${file}:${line}:${column}`).join('\n');

/** Returns the part of a stack that begins with the innermost line of a test. */
function testPartOf(lines: readonly PromiseLine[], isOfTest: IsOfTest): readonly PromiseLine[] {
  const test = lines.findIndex(isOfTest);
  return test === -1 ? [] : lines.slice(test);
}

/** Whether the call in which the promise was made has given the test another promise, for which the test has waited. */
function hasReturnedOther(
  madeAt: readonly PromiseLine[],
  waits: readonly NotedWait[],
  isOfTest: IsOfTest,
): boolean {
  const caller = stackText(testPartOf(madeAt, isOfTest));
  const results = waits.filter(
    wait => isOfTest(wait.by) && stackText(testPartOf(wait.madeAt, isOfTest)) === caller,
  );
  // A test may collect several results of one line, and wait for them in turn.
  return results.length > 0 && results.every(wait => stackText(wait.madeAt) !== stackText(madeAt));
}

/** A callback of a test may run inside a promise of the program, and reject it. That is no crash of the program. */
const floatingIn = (notes: readonly HookNote[], isOfTest: IsOfTest): readonly FloatingPromise[] =>
  notes.flatMap(note => {
    if (!('unhandled' in note) || isOfTest(note.thrownAt)) return [];
    const { madeAt, waits } = note;
    const own = madeAt.slice(0, madeAt.length - testPartOf(madeAt, isOfTest).length);
    const statement = own.find(({ isStatement }) => isStatement);
    const source = sourceOf(statement ?? own.at(-1));
    if (source === null) return [];
    const isCalledByTest = own.length < madeAt.length;
    const mayBeOfTest =
      isCalledByTest && !hasReturnedOther(madeAt, waits, isOfTest) && statement === undefined;
    return { call: seenCall(note.unhandled), source, mayBeOfTest };
  });

const uncaughtIn = (notes: readonly HookNote[], isOfTest: IsOfTest): HookReport['uncaught'] =>
  notes.flatMap(note => {
    if (!('uncaught' in note)) return [];
    // The hook does not know which listener has thrown, so one of a test clears the program.
    const client = note.listeners?.find(isOfTest) ?? note.client;
    return {
      text: note.uncaught,
      isErrorEvent: note.isErrorEvent,
      isHeldBack: note.isHeldBack === true,
      isRethrown: note.isRethrown === true,
      isOfSocket: note.isOfSocket === true,
      isAssertion: note.isAssertion === true,
      client: sourceOf(client),
      isClientOfTest: isOfTest(client),
    };
  });

function rejectedIn(notes: readonly HookNote[]): readonly SeenCall[] {
  const beforeErrors = new Set(
    [...beforeResponses(notes, 400)].flatMap(note => ('id' in note ? note.id : [])),
  );
  return notes.flatMap(note => {
    if (!('rejected' in note)) return [];
    const call = seenCall(note.rejected);
    return beforeErrors.has(call.id) ? { ...call, precedesHttpError: true } : call;
  });
}

const NOTES_WITHOUT_CLIENT = ['httpStatus', 'testFile', 'exploringFile', 'testLibrary', 'timers'] as const;

/** Returns nothing if no hook has seen a client. */
export function hookReportIn(
  notes: readonly HookNote[],
  isTestFile: IsTestFile,
): { readonly hookReport?: HookReport } {
  if (notes.every(note => NOTES_WITHOUT_CLIENT.some(field => field in note))) return {};
  const isOfTest: IsOfTest = line => line?.file !== undefined && isTestFile(line.file);
  const closing = notes.find(note => 'closedEarly' in note)?.closedEarly;
  const received = notes.filter(note => 'received' in note);
  const unsettled = notes.filter(note => 'unsettled' in note);
  const exits = notes.filter(note => 'isIdleAtExit' in note);
  const failure = notes.find(note => 'failedWith' in note)?.failedWith;
  return {
    hookReport: {
      ...(closing && { closedEarly: { source: sourceOf(closing), isByTest: isOfTest(closing) } }),
      rejected: rejectedIn(notes),
      unsettled: unsettled.map(note => seenCall(note.unsettled)),
      floating: floatingIn(notes, isOfTest),
      passedToTest: received.flatMap(note =>
        isOfTest(note.by) && !isOfTest(note.received) ? seenCall(note.received) : [],
      ),
      receivers: received.flatMap(({ by }) => (isOfTest(by) ? [] : (sourceOf(by) ?? []))),
      loggedByListeners: notes.flatMap(note => ('logged' in note ? note.logged : [])),
      hasStrandedCall: unsettled.some(note => note.isStranded && note.unsettled.file !== undefined),
      hasCalledExit: exits.length > 0 && exits.every(note => !note.isIdleAtExit),
      endings: notes.flatMap(note => ('ending' in note ? (sourceOf(note.ending) ?? []) : [])),
      isStuck: notes.findLast(note => 'isStuck' in note)?.isStuck === true,
      failedWith: failure === undefined ? null : seenCall(failure),
      uncaught: uncaughtIn(notes, isOfTest),
    },
  };
}
