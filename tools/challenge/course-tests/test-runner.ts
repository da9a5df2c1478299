/**
 * Compiles the course's tests with a lab when they are first needed, runs them, and keeps the output of failed runs.
 *
 * @module
 */
import { join } from 'node:path';
import type { Watchdog } from '../../../src/base/system/watchdog.ts';
import { buildTests, type TestBuild } from '../course/build-lab.ts';
import { electionPlaceOf, type Lab, sharedVariableOf } from '../course/lab.ts';
import { OwnNodeError } from '../own-node-error.ts';
import { type Program, withoutNetwork } from '../program/program.ts';
import { DAEMON, daemonOf, TestModule } from './test-module.ts';
import { type FailureLogs, TestOutput } from './test-output.ts';
import { runTest, type TestRun } from './test-process.ts';
import type { CourseTest, TestSuite } from './test-suite.ts';

export interface RunRequest {
  readonly build: TestBuild;
  /** Only virtual time has a seed. */
  readonly seed?: number;
  /** Whether the run records its RPCs. It then repeats a failed run, whose output is already in a file. */
  readonly records?: boolean;
  readonly timeoutS?: number;
  /** Ends this run early. */
  readonly signal?: AbortSignal;
}

export interface TestRunner {
  /**
   * Returns why the tests cannot run in virtual time, or null.
   *
   * @throws OwnNodeError if the tests do not compile with the Raft
   */
  obstacleToVirtualTime(): Promise<string | null>;
  /** @throws OwnNodeError if the tests do not compile with the Raft */
  run(test: CourseTest, request: RunRequest): Promise<TestRun>;
}

export interface RunnerOptions {
  readonly suite: TestSuite;
  readonly hasNetwork: boolean;
  readonly scratch: string;
  readonly logs: FailureLogs;
  readonly watchdog: Watchdog;
  readonly signal: AbortSignal;
  readonly onNotice: (text: string) => void;
}

/** The course allows a test 120 s. */
export const TIMEOUT_S = 180;

interface Built {
  readonly program: Program;
  readonly folder: string;
  readonly electionPlace: string | null;
}

export class GoTestRunner implements TestRunner {
  readonly #lab: Lab;
  readonly #options: RunnerOptions;
  readonly #builds = new Map<TestBuild, Promise<Built>>();
  /**
   * The tester of 2026 gives each node its own package variables. In virtual time the nodes share them, so a failure of a Raft that
   * changes one proves nothing by itself.
   */
  readonly #sharesVariables: boolean;
  #runs = 0;

  constructor(lab: Lab, options: RunnerOptions) {
    this.#lab = lab;
    this.#options = options;
    this.#sharesVariables = daemonOf(options.suite) !== undefined && sharedVariableOf(lab) !== null;
  }

  async obstacleToVirtualTime(): Promise<string | null> {
    try {
      await this.#built('virtual');
      return null;
    } catch (error) {
      if (!(error instanceof OwnNodeError) || this.#options.signal.aborted) throw error;
    }
    // The unchanged files give the compiler's own message. The flags for virtual time reuse what Go has just compiled.
    await this.#build('unchanged', 'virtual', false);
    return 'raftkv cannot adapt this code to virtual time';
  }

  async run({ name }: CourseTest, request: RunRequest): Promise<TestRun> {
    const { build, seed = 0, records = false, timeoutS = TIMEOUT_S } = request;
    const { scratch, logs, watchdog } = this.#options;
    const built = await this.#built(build);
    const number = ++this.#runs;
    const isVirtual = build === 'virtual';
    const signal = request.signal ?? this.#options.signal;
    const output = new TestOutput(join(scratch, `output-${number}`));
    try {
      const run = await runTest({
        ...built,
        name,
        seed,
        isVirtual,
        records,
        timeoutS,
        output,
        watchdog,
        signal,
      });
      if (run.status !== 'failed') return run;
      const logFile = records
        ? null
        : logs.pathOf(`${name}-${isVirtual ? `seed-${seed}` : `${build}-${number}`}`);
      if (logFile !== null) output.saveAs(logFile);
      const isDoubtful = isVirtual && this.#sharesVariables && run.failure.kind !== 'silence';
      return { ...run, logFile, failure: { ...run.failure, isProof: run.failure.isProof && !isDoubtful } };
    } finally {
      output.discard();
    }
  }

  #built(build: TestBuild): Promise<Built> {
    const building = this.#builds.get(build) ?? this.#build(build, build, build === 'virtual');
    this.#builds.set(build, building);
    return building;
  }

  async #build(name: string, kind: TestBuild, hasHooks: boolean): Promise<Built> {
    const { suite, scratch, hasNetwork, signal, onNotice } = this.#options;
    // The tester of 2026 looks for its program below the last folder called src.
    const root = join(scratch, `tests-${name}`, 'src');
    const module = new TestModule(this.#lab, suite, hasHooks);
    const daemon = kind !== 'virtual' && daemonOf(suite) !== undefined ? DAEMON : null;
    const program = await buildTests(module, { folder: root, kind, daemon, signal, onNotice });
    return {
      program: hasNetwork ? program : withoutNetwork(program),
      folder: join(root, 'raft'),
      electionPlace: module.reportsCalls ? electionPlaceOf(this.#lab) : null,
    };
  }
}
