/**
 * Reads what one run of a test prints and reports, and tells why the run failed.
 *
 * @module
 */
import {
  type Erasure,
  erasureText,
  hangingCallIn,
  type Stall,
  type StuckLock,
  stuckLocksOf,
  warningOf,
} from '../course/observations.ts';
import { GoPanic, type GoSources, ownPlaceIn } from '../program/go-trace.ts';
import { shown } from '../protocol/read-message.ts';

export interface TestFailure {
  /**
   * - `complaint`: a check of the test failed, or the process ended early.
   * - `panic`: the process panicked.
   * - `deadlock`: a goroutine does not release a lock.
   * - `hang`: a call of the test does not return, although no goroutine keeps a lock.
   * - `silence`: no node ever sent an RPC.
   */
  readonly kind: 'complaint' | 'panic' | 'deadlock' | 'hang' | 'silence';
  readonly message: string;
  /** Whether no timing excuses it, such as a panic in the student's code, two leaders in a term, or a wrongly applied entry. */
  readonly isProof: boolean;
  /** Whether the test ran until its time limit. */
  readonly isTimeout?: boolean;
  /** Only for `silence`: what the tester has said. */
  readonly complaint?: string;
}

/** The calls of `Report` in `course/go/0watch` and `course/go/0tests`. */
type Observation =
  | Stall
  | Erasure
  | ({ readonly kind: 'stuck-lock' } & StuckLock)
  | { readonly kind: 'released'; readonly goroutine: number }
  | { readonly kind: 'first-call' }
  /** A call of the test has taken so long that the run was ended. */
  | { readonly kind: 'hang'; readonly stack: string };

const KEPT_LINES = 100;
/** Go prints all goroutines at a timeout. Those of the test come early. */
const MAX_DUMP_LINES = 200_000;
const COMPLAINT = /^\s+\w+\.go:\d+: (.+)|^Fatal: (.+)|\b(apply error: .+)/;
/** The tester ends its warning about the term without a line break, so its next text follows in the same line. */
const TESTER_WARNING =
  /\blabgob (?:error|warning): .+|\bwarning: term changed even though there were no failures|^warning: .+/;
/** A Raft's own log can look like these warnings. */
const MAX_TESTER_WARNINGS = 5;
/** One test has commands of 5,000 characters. `commandText` in `course/go/0tests` keeps as many of them as this pattern. */
const LONG_COMMAND = /(?<=\bone\(\S{24})\S+(?=\) failed)/;
const UNSAFE =
  /apply error|apply out of order|committed values.* do not match|commit index=|has \d+ \(>1\) leaders/;
const RESULT = /--- (PASS|FAIL): (\S+) \(([\d.]+)s\)/;
const DUMP_START = /^(?:panic: test timed out|SIGQUIT: quit|raftkv: a call of the test)/;
const TIMEOUT = /^(?:panic: test timed out|SIGQUIT: quit)/;
const ACCESS = /^(?:Previous )?(read|write) at /i;

export class TestTranscript {
  /** The last lines of the output, for the report page. */
  readonly lastLines: string[] = [];
  readonly warnings = new Set<string>();
  /** The warnings that `go test` would show, such as that of `labgob` about a lower-case field. */
  readonly testerWarnings = new Set<string>();
  hasPassed = false;
  /** Whether a node has sent an RPC. Only virtual time shows that. */
  hasCalled = false;
  /** Names the first `Save` that erased a stored snapshot. */
  erasure: string | null = null;
  /** The duration that Go has printed, or 0. */
  seconds = 0;
  /** The two accesses of the first data race that involves the student's code. */
  race: string | null = null;
  readonly #name: string;
  readonly #sources: GoSources;
  readonly #panic = new GoPanic();
  readonly #raceReport: string[] = [];
  readonly #dump: string[] = [];
  #stuckLocks: StuckLock[] = [];
  #complaint = '';
  /** The stack of the test's call that did not return. */
  #hangingStack: string | null = null;

  constructor(name: string, sources: GoSources) {
    this.#name = name;
    this.#sources = sources;
  }

  addLine(line: string): void {
    if (this.#dump.length > 0 || DUMP_START.test(line)) {
      if (this.#dump.length < MAX_DUMP_LINES) this.#dump.push(line);
      return;
    }
    if (this.lastLines.push(line) > 2 * KEPT_LINES) this.lastLines.splice(0, KEPT_LINES);
    this.#panic.add(line);
    this.#complaint ||= COMPLAINT.exec(line)?.slice(1).join('') ?? '';
    const warning = TESTER_WARNING.exec(line)?.[0];
    if (warning !== undefined && this.testerWarnings.size < MAX_TESTER_WARNINGS)
      this.testerWarnings.add(shown(warning, 300));
    const [, result, name, seconds] = (line.includes('--- ') && RESULT.exec(line)) || [];
    if (name === this.#name) {
      this.hasPassed = result === 'PASS';
      this.seconds = Number(seconds);
    }
    const report = this.#raceReport;
    const isInReport = report.length > 0 && report.length < KEPT_LINES;
    if (line.startsWith('=========')) this.race ??= raceIn(report.splice(0), this.#sources);
    else if (line === 'WARNING: DATA RACE' || isInReport) report.push(line);
  }

  addObservation(json: string): void {
    const observation = JSON.parse(json) as Observation;
    switch (observation.kind) {
      case 'first-call':
        this.hasCalled = true;
        return;
      case 'erased-snapshot':
        this.erasure ??= erasureText(observation, this.#sources);
        return;
      case 'hang':
        this.#hangingStack = observation.stack;
        return;
      case 'stuck-lock':
        this.#stuckLocks.push(observation);
        return;
      case 'released':
        this.#stuckLocks = this.#stuckLocks.filter(({ goroutine }) => goroutine !== observation.goroutine);
        return;
      default: {
        const warning = warningOf(observation, this.#sources);
        if (warning !== null) this.warnings.add(warning);
      }
    }
  }

  /** Returns the student's line that ran when the process got SIGQUIT, or null. Go prints that goroutine first. */
  runningPlace(): string | null {
    const running = this.#dump
      .join('\n')
      .split('\n\n')
      .filter(stack => /^goroutine .*\[runn(?:ing|able)/.test(stack));
    return ownPlaceIn(running.join('\n').split('\n'), this.#sources);
  }

  /** Describes a deadlock that the test has survived, or returns null. */
  deadlockWarning(): string | null {
    const stuck = stuckLocksOf(this.#stuckLocks, this.#sources);
    return stuck?.isPermanent ? `Deadlock of a node in a test that passed: ${stuck.text}.` : null;
  }

  /**
   * @param ending how the process ended, such as `exit code 1`
   * @param electionPlace where the student's elections should begin; null if the run could not observe RPCs
   */
  failure(ending: string, electionPlace: string | null): TestFailure {
    const isTimeout = this.#complaint === '' && TIMEOUT.test(this.#dump[0] ?? '');
    return { ...this.#cause(ending, electionPlace), isTimeout };
  }

  #cause(ending: string, electionPlace: string | null): TestFailure {
    const complaint = this.#complaint === '' ? '' : shown(this.#complaint.replace(LONG_COMMAND, '…'), 300);
    if (UNSAFE.test(this.#complaint)) return { kind: 'complaint', message: complaint, isProof: true };
    const panic = this.#panic.text(this.#sources);
    if (panic !== null && complaint === '')
      return { kind: 'panic', message: panic, isProof: this.#panic.isIn(this.#sources) };
    const deadlock = this.#deadlock();
    if (deadlock !== null) return deadlock;
    if (complaint !== '' && electionPlace !== null && !this.hasCalled) {
      const message = `no node sent an RPC, so the Raft holds no elections yet. They begin at ${electionPlace}`;
      return { kind: 'silence', message, isProof: true, complaint };
    }
    const lastLine = shown(this.#dump[0] ?? this.lastLines.at(-1) ?? 'no output', 300);
    const message = complaint === '' ? `the test ended with ${ending}: ${lastLine}` : complaint;
    return { kind: 'complaint', message, isProof: false };
  }

  #deadlock(): TestFailure | null {
    const stuck = stuckLocksOf(this.#stuckLocks, this.#sources);
    const hangs = this.#hangingStack !== null || this.#dump.length > 0;
    if (stuck !== null) return { kind: 'deadlock', message: stuck.text, isProof: stuck.isPermanent || hangs };
    const call = hangingCallIn(this.#hangingStack ?? this.#dump.join('\n'), this.#sources);
    return call === null ? null : { kind: 'hang', message: call, isProof: true };
  }
}

/** The testers have races of their own. A report counts only if the innermost line of the module is the student's in both accesses. */
function raceIn(report: readonly string[], sources: GoSources): string | null {
  const accesses = report.flatMap((line, at) => {
    const kind = ACCESS.exec(line)?.[1]?.toLowerCase();
    if (kind === undefined) return [];
    const stack = report.slice(at, report.indexOf('', at));
    const innermost = stack.find(one => /^\s+course\/(?!labgob|labrpc)\S+\.go:/.test(one));
    const isInEncoder = stack.some(one => one.includes('course/labgob'));
    const place = ownPlaceIn([innermost ?? ''], sources) ?? (isInEncoder ? ownPlaceIn(stack, sources) : null);
    return place === null ? [] : [`a ${kind} at ${place}`];
  });
  return accesses.length === 2 ? accesses.join(' and ') : null;
}
