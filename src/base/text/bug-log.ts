/**
 * Records the bugs of this thread. Each thread passes its bugs to the thread that owns it, and the main thread prints them. So the log of
 * the runtime's thread has the bugs of its cluster, and the log of the main thread has those of the whole process.
 *
 * @module
 */
import { type Arrival, type Bug, type Bugs, causesOf, isBug, isFailedAssertion, type Thrown } from './bug.ts';
import { logBug, sourceStack, warnOfBug } from './bug-outlet.ts';
import { bugText, bugTextWithStack } from './bug-text.ts';
import { hideSecrets } from './secrets.ts';

export type BugSink = (bug: Bug) => void;

interface NextBug {
  bug: Bug | null;
  /** Aborted with the bug as its reason. */
  readonly controller: AbortController;
}

/** The status carries these texts, so longer ones are cut. */
const MAX_MESSAGE = 500;
const MAX_STACK = 4_000;
/** `onceEach` forgets its stacks when it has this many. */
const MAX_KNOWN_STACKS = 100;
/** The property of an error that is already judged: its `Bug`, or null. Node.js copies it with an uncaught error of a thread. */
const VERDICT = 'raftkvBug';

let count = 0;
let last: Bug | null = null;
/** What the watches since the last bug wait for. */
let next: NextBug | null = null;
let ignoring = 0;
let excusing = 0;
let sink: BugSink = onceEach(bug => warnOfBug(bugTextWithStack(bug)));

/** Records the error if it is a bug, and if nobody has recorded it yet. Returns null if the error is no bug. */
export function noteBug(error: unknown, arrival: Arrival = 'caught', node?: number): Bug | null {
  const causes = causesOf(error);
  const judged = causes.find(each => VERDICT in each) as { readonly [VERDICT]: Bug | null } | undefined;
  const known = judged?.[VERDICT];
  // An expected error of another thread is a bug of this one if nothing catches it.
  if (known != null || (known === null && arrival !== 'uncaught')) return known;
  if (ignoring > 0 || !isBug(error, arrival)) return null;
  if (excusing > 0 && arrival !== 'uncaught' && isFailedAssertion(error)) return null;
  const innermost = causes.at(-1) ?? { message: error };
  const bug = bugOf(innermost, node);
  withVerdict(innermost, bug);
  logBug(bugTextWithStack(bug));
  addBug(bug);
  return bug;
}

function bugOf({ name = 'Error', message, stack }: Thrown, node: number | undefined): Bug {
  const heading = `${String(name)}: ${String(message)}`;
  const text = typeof stack === 'string' ? stack : heading;
  // The frames come last, so a long message must not push them out.
  const frames = text.match(/^[ \t]+at .*/gm) ?? [];
  const whole = hideSecrets(sourceStack([hideSecrets(heading).slice(0, MAX_MESSAGE), ...frames].join('\n')));
  return {
    message: whole.split(/\n[ \t]+at /, 1).join(''),
    stack: whole.slice(0, MAX_STACK),
    atMs: Date.now(),
    ...(node !== undefined && { node }),
  };
}

/** Adds a bug that a thread of this thread has passed on. */
export function addBug(bug: Bug): void {
  const waiting = next;
  count++;
  last = bug;
  next = null;
  // The sink may read a watch, and a listener of the signal may end the process.
  if (waiting !== null) waiting.bug = bug;
  sink(bug);
  waiting?.controller.abort(bug);
}

/** Returns a handler for `.catch` that ignores an expected error, but records a bug. */
export const orElse =
  <Value>(fallback: Value) =>
  (error: unknown): Value => {
    noteBug(error);
    return fallback;
  };

/** Reports the error that ends a program. @returns false if the error is no bug, so that the caller must report it */
export function reportIfBug(error: unknown, arrival: Arrival): boolean {
  const bug = noteBug(error, arrival);
  // The error may have overtaken the message with which its thread passes the bug on.
  if (bug !== null) sink(bug);
  return bug !== null;
}

/** Marks an error that stands for one of another thread or host, which has already judged and recorded it. */
export function withVerdict<Failure extends object>(error: Failure, bug: Bug | null): Failure {
  Reflect.defineProperty(error, VERDICT, { value: bug, configurable: true });
  return error;
}

/** Chooses who reports the bugs of this thread. Until then, each bug is a warning of the process. */
export function reportBugsTo(report: BugSink): void {
  sink = report;
}

const noteUncaught = (error: unknown): void => void noteBug(error, 'uncaught');

/** For our own worker threads: passes all bugs to the owner, also the uncaught error that ends the thread. */
export function passBugsTo(owner: BugSink): void {
  reportBugsTo(owner);
  process.off('uncaughtExceptionMonitor', noteUncaught).on('uncaughtExceptionMonitor', noteUncaught);
}

/** A bug may repeat with every request. The returned function skips a stack trace that it has already reported. */
export function onceEach(report: BugSink): BugSink {
  const known = new Set<string>();
  return bug => {
    if (known.has(bug.stack)) return;
    if (known.size === MAX_KNOWN_STACKS) known.clear();
    known.add(bug.stack);
    report(bug);
  };
}

/** For code that breaks the store on purpose: no error is a bug until the returned function is called. */
export function ignoreBugs(): () => void {
  ignoring++;
  return () => void ignoring--;
}

/** For nodes that break a rule of Raft on purpose: a failed assertion is no bug until the returned function is called. Other bugs still count. */
export function excuseAssertions(): () => void {
  excusing++;
  return () => void excusing--;
}

/** Node.js reports an unhandled rejection only after the current task. Await this function before a verdict. */
export const untilRejectionsSeen = (): Promise<void> => new Promise(resolve => setImmediate(resolve));

/** Number of bugs since this thread began. */
export const bugCount = (): number => count;

/** Sees the bugs of this thread from its creation on. */
export class BugWatch {
  /** Aborted at the first bug. */
  readonly signal: AbortSignal;
  readonly #countBefore = count;
  readonly #first: NextBug;

  constructor() {
    next ??= { bug: null, controller: new AbortController() };
    this.#first = next;
    this.signal = next.controller.signal;
  }

  get bugs(): Bugs | null {
    const first = this.#first.bug;
    return first === null || last === null ? null : { count: count - this.#countBefore, first, last };
  }

  /** @throws Error that stands for the first bug */
  throwIfFound(): void {
    if (this.bugs !== null) throw bugError(this.bugs.first);
  }
}

/** Returns an error that stands for a recorded bug. */
export const bugError = (bug: Bug): Error =>
  withVerdict(Object.assign(new Error(bugText(bug)), { code: 'bug' }), bug);
