/**
 * Measures a chaos script as the experiment of a cell. The load and the measured time begin with the first fault, and end with the script.
 *
 * @module
 */
import { activeFaultsOf } from '../../contract/faults/active-faults.ts';
import type { ClusterControls } from '../../contract/faults/controls.ts';
import type { ScriptEnd, ScriptRunner } from '../../contract/faults/script-runner.ts';
import type { PhaseOptions } from '../load/load.ts';
import type { TestResult, TestRun } from '../test-run.ts';
import { missingFaultLines, setFaults } from './cell-faults.ts';
import type { CellScript, CellStatement, CellStep } from './cell-script.ts';
import type { CellSettings } from './cells.ts';
import type { MeasuredTime } from './measured-time.ts';

export interface ScriptParts {
  readonly run: TestRun;
  readonly controls: ClusterControls;
  readonly runScript: ScriptRunner;
  readonly time: MeasuredTime;
  readonly settings: CellSettings;
  /** The measured time lasts at least this long, even if the script ends earlier. */
  readonly minDurationMs: number;
  /** Returns the load. The roles of the nodes count as they are now. */
  readonly phaseOf: () => Promise<Omit<PhaseOptions, 'durationMs'>>;
}

const stepsIn = (statements: readonly CellStatement[]): readonly CellStep[] =>
  statements.flatMap(statement => (statement.kind === 'repeat' ? stepsIn(statement.body) : [statement]));

export class ScriptExperiment {
  readonly #parts: ScriptParts;
  /** Null until the load has begun. */
  #load: Promise<void> | null = null;

  constructor(parts: ScriptParts) {
    this.#parts = parts;
  }

  async run(script: CellScript): Promise<TestResult & { readonly script: ScriptEnd }> {
    const { run, time, minDurationMs, runScript } = this.#parts;
    const steps = new Map(stepsIn(script.statements).map(step => [step.line, step]));
    if (![...steps.values()].some(({ kind }) => kind === 'fault')) await this.#measure();
    const end = await runScript(script, {
      signal: run.options.signal,
      sleep: ms => run.pause(ms),
      before: line => this.#before(steps.get(line)),
      after: (line, ok) => this.#after(steps.get(line), ok),
    });
    const restMs = minDurationMs - (run.nowMs() - time.period.fromMs);
    if (end.failure?.isUndecided === true) run.doubt(end.failure.reason);
    else if (end.failure !== null) run.fail(end.failure.reason);
    else if (restMs > 0) await run.pause(restMs);
    run.load.stop();
    await time.end();
    await this.#load;
    await this.#removeOtherFaults();
    return { ...(await run.finish()), script: end };
  }

  /** The end of a test removes only the faults of links and nodes. A script may also leave those of disks, clocks and clients. */
  async #removeOtherFaults(): Promise<void> {
    const { controls } = this.#parts;
    await controls.execute('clients heal');
    const status = await controls.status();
    if (status === null) return;
    for (const { name, target } of activeFaultsOf(status).values()) {
      if (name === 'disk') await controls.execute(`disk ${target} ok`);
      if (name === 'clock') await controls.execute(`clock ${target} 0s 1`);
    }
  }

  /** Returns false for a line whose work the series does itself. */
  async #before(step: CellStep | undefined): Promise<boolean> {
    if (step?.kind === 'load') await this.#startLoad();
    if (step?.kind === 'fault') await this.#measure();
    return step?.kind !== 'sleep' && step?.kind !== 'load';
  }

  async #after(step: CellStep | undefined, ok: boolean): Promise<void> {
    if (step === undefined || step.kind === 'sleep' || step.kind === 'load') return;
    const { time } = this.#parts;
    if (!ok && step.kind === 'wait') time.gaveUp();
    if (!time.hasBegun) return;
    if (step.changesLinks) await this.#addFaultsOfCell();
    await time.noteRoutes();
  }

  /** The faults of the cell begin together with the first fault of the script. */
  async #measure(): Promise<void> {
    const { controls, time, settings } = this.#parts;
    if (time.hasBegun) return;
    await this.#startLoad();
    await setFaults(controls, settings);
    await time.begin(null);
  }

  async #startLoad(): Promise<void> {
    if (this.#load !== null) return;
    const phase = await this.#parts.phaseOf();
    this.#load = this.#parts.run.phase({ ...phase, durationMs: Number.POSITIVE_INFINITY });
    // `run` awaits the load after the script.
    this.#load.catch(() => undefined);
  }

  /** The loss and the delay of the cell apply to each link on which the script sets none, also after `heal`. */
  async #addFaultsOfCell(): Promise<void> {
    const { controls, settings } = this.#parts;
    const status = await controls.status();
    if (status === null) return;
    for (const line of missingFaultLines(settings, status.links)) await controls.execute(line);
  }
}
