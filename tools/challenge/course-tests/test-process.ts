/**
 * Runs one of the course's tests once, in a process of its own.
 *
 * @module
 */
import { Child, childExitText } from '../../../src/base/system/child.ts';
import { processInfo } from '../../../src/base/system/process-table.ts';
import type { Watchdog } from '../../../src/base/system/watchdog.ts';
import { faketimeReader } from '../course-hosts/faketime-output.ts';
import { withoutSecrets } from '../nodes/program-process.ts';
import type { Program } from '../program/program.ts';
import { LineReader } from '../protocol/line-reader.ts';
import { shown } from '../protocol/read-message.ts';
import type { TestOutput } from './test-output.ts';
import { type TestFailure, TestTranscript } from './test-transcript.ts';

interface RunFacts {
  readonly seed: number;
  /** The duration on the test's own clock. */
  readonly seconds: number;
  /** The two accesses of the first data race that involves the student's code, or null. */
  readonly race: string | null;
  /** Sentences about busy loops and waits under a lock. */
  readonly warnings: readonly string[];
  /** The warnings that the tester has printed. */
  readonly testerWarnings: readonly string[];
  /** Whether a node has sent an RPC. Only virtual time shows that. */
  readonly hasCalled: boolean;
}

export interface FailedRun extends RunFacts {
  readonly status: 'failed';
  readonly failure: TestFailure;
  readonly lastLines: readonly string[];
  /** Names the first `Save` that erased a stored snapshot. Only virtual time shows that. */
  readonly erasure?: string;
  /** The file with the whole output, or null. */
  readonly logFile: string | null;
  /** Lines of JSON from `course/go/0tests`, if the run was recorded. */
  readonly events: readonly string[];
  /** Lines that tell how far the run got, if it was recorded. */
  readonly progress?: readonly string[];
}

export type TestRun =
  | FailedRun
  | (RunFacts & { readonly status: 'passed' | 'interrupted' })
  /** Virtual time does not pass, or passes more slowly than real time. `place` is the student's line at which the clock stood still. */
  | (RunFacts & { readonly status: 'stuck'; readonly place: string | null });

export interface RunOptions {
  readonly program: Program;
  /** The working directory. */
  readonly folder: string;
  readonly name: string;
  readonly seed: number;
  readonly isVirtual: boolean;
  readonly records: boolean;
  readonly timeoutS: number;
  /** The student's line at which elections should begin. Null if the build does not report RPCs. */
  readonly electionPlace: string | null;
  readonly output: TestOutput;
  readonly watchdog: Watchdog;
  readonly signal: AbortSignal;
}

/** Processor time that one virtual second may take, and that a test may take beyond its virtual time. */
const STUCK_MS = 4_000;
const CHECK_MS = 500;
/** The time in which a stuck process prints its stacks. */
const DUMP_MS = 2_000;
const LAST_OUTPUT_MS = 10_000;
const MAX_LINE_BYTES = 16 * 1024 * 1024;
/** Marks an observation among the lines of descriptor 3. An empty line is a virtual second, and any other line is an event. */
const OBSERVATION = '!';

/** Tells whether a process in virtual time uses more processor time than a run in real time would take. */
class VirtualClock {
  seconds = 0;
  standsStill = false;
  #checkedSeconds = -1;
  #usedAtCheckMs = 0;

  isStuck(usedMs: number): boolean {
    if (this.seconds !== this.#checkedSeconds) {
      this.#checkedSeconds = this.seconds;
      this.#usedAtCheckMs = usedMs;
    }
    this.standsStill ||= usedMs - this.#usedAtCheckMs > STUCK_MS;
    return this.standsStill || usedMs > STUCK_MS + 1_000 * this.seconds;
  }
}

function start(options: RunOptions, onExtraOutput: (chunk: Buffer) => void): Child {
  const { program, folder, name, seed, isVirtual, records, timeoutS, watchdog } = options;
  const env = {
    ...withoutSecrets(process.env),
    // The tester writes a timeline of each failure to the temporary folder.
    TMPDIR: folder,
    GOTRACEBACK: 'single',
    GORACE: '',
    ...(isVirtual && { GOMAXPROCS: '1', GOGC: '400', GODEBUG: 'randseednop=0,asyncpreemptoff=1' }),
    RAFTKV_SEED: String(seed),
    RAFTKV_RECORD: records ? '1' : '',
  };
  const command = [
    program.file,
    ...program.args,
    '-test.v',
    `-test.run=^${name}$`,
    `-test.timeout=${timeoutS}s`,
  ];
  // One pipe keeps the lines of fmt.Printf and log.Printf in their order.
  const args = ['-c', 'exec "$@" 2>&1', 'sh', ...command];
  return new Child('/bin/sh', args, { cwd: folder, env, watchdog, hasInput: false, onExtraOutput });
}

export async function runTest(options: RunOptions): Promise<TestRun> {
  const { program, name, seed, isVirtual, timeoutS, output, signal } = options;
  const transcript = new TestTranscript(name, program);
  const clock = new VirtualClock();
  const events: string[] = [];
  const readerOf = (onLine: (line: string) => void): LineReader =>
    new LineReader(MAX_LINE_BYTES, { onLine, onTooLong: () => undefined });
  const reports = readerOf(line => {
    if (line.startsWith(OBSERVATION)) transcript.addObservation(line.slice(OBSERVATION.length));
    else if (line.length > 1) events.push(line);
    else clock.seconds++;
  });
  const child = start(options, chunk => reports.add(chunk));
  const lines = readerOf(line => transcript.addLine(line));
  const add = (chunk: Buffer): void => {
    output.add(chunk);
    lines.add(chunk);
  };
  child.stdout.on('data', isVirtual ? faketimeReader({ add }) : add);
  child.stderr.resume();

  const kill = (): void => child.signal('SIGKILL');
  signal.addEventListener('abort', kill);
  if (signal.aborted) kill();
  let killTimer: NodeJS.Timeout | undefined;
  const giveUp = (): void => {
    if (killTimer !== undefined) return;
    child.signal('SIGQUIT');
    killTimer = setTimeout(kill, DUMP_MS);
  };
  const checkClock = (): void => {
    if (clock.isStuck(processInfo(child.pid ?? 0)?.processorMs ?? 0)) giveUp();
  };
  const checks = isVirtual ? setInterval(checkClock, CHECK_MS) : undefined;
  // A goroutine that waits in a system call stops the fake clock without using the processor.
  const limit = setTimeout(giveUp, 2_000 * timeoutS);
  const exit = await child.finished(LAST_OUTPUT_MS);
  clearInterval(checks);
  clearTimeout(limit);
  clearTimeout(killTimer);
  signal.removeEventListener('abort', kill);
  lines.end();

  const facts = {
    seed,
    seconds: transcript.seconds || clock.seconds,
    race: transcript.race,
    warnings: [...transcript.warnings],
    testerWarnings: [...transcript.testerWarnings],
    hasCalled: transcript.hasCalled,
  };
  if (transcript.hasPassed && exit.code === 0) {
    const deadlock = transcript.deadlockWarning();
    return {
      ...facts,
      status: 'passed',
      warnings: [...facts.warnings, ...(deadlock === null ? [] : [deadlock])],
    };
  }
  if (signal.aborted) return { ...facts, status: 'interrupted' };
  if (isVirtual && killTimer !== undefined)
    return { ...facts, status: 'stuck', place: clock.standsStill ? transcript.runningPlace() : null };
  return {
    ...facts,
    status: 'failed',
    failure: transcript.failure(exit.error?.message ?? childExitText(exit), options.electionPlace),
    lastLines: transcript.lastLines.map(line => shown(line, 500)),
    ...(transcript.erasure !== null && { erasure: transcript.erasure }),
    logFile: null,
    events,
  };
}
