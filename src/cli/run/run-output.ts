/**
 * Turns the run of a script into text, into JSON and into the data of its report.
 *
 * @module
 */
import { basename } from 'node:path';
import { grouped, plainCount } from '../../base/text/count.ts';
import {
  circumstanceLines,
  failureLines,
  indented,
  lastEventsOf,
} from '../../cluster/chaos/script/outcome-text.ts';
import type { ScriptStep } from '../../cluster/chaos/script/run-script.ts';
import type { ScriptFile } from '../../cluster/chaos/script/script-files.ts';
import { withNumbers } from '../../cluster/common/events/event-text.ts';
import { runMetadataOf } from '../../harness/report/collect-metadata.ts';
import type { JunitCase } from '../../harness/report/junit.ts';
import type { ReportedStep, ScriptResult } from '../../harness/report/script-page.ts';
import { faultPeriods } from './fault-periods.ts';
import type { ScriptJson } from './script-json.ts';
import type { ScriptRun } from './script-run.ts';

export interface FinishedRun extends ScriptRun {
  readonly file: ScriptFile;
  readonly seed: number;
  readonly simulated: boolean;
  readonly startedAt: Date;
  /** Command that repeats the run. */
  readonly command: string;
}

/** The circumstances and the proof of a failure come first, so that the verdict stays on the screen. */
export function verdictText({ outcome, file, seed, notes, command }: FinishedRun): string {
  const { ok, verdict, expectations, steps, elapsedMs, failure } = outcome;
  const seconds = (elapsedMs / 1000).toFixed(1);
  const counts = `${plainCount(steps, 'step')}, ${plainCount(expectations, 'expectation')} held, ${seconds} s, seed ${seed}`;
  const failed = failure === null ? [] : failureLines(failure);
  // The failed line stays with the verdict, and so does an answer of one line.
  const [summary, proof] = failed.length > 2 ? [failed.slice(0, 1), failed.slice(1)] : [failed, []];
  const before = ok ? [] : [...circumstanceLines(outcome), ...proof];
  const after = [
    ...summary,
    ...notes.map(note => `note: ${note}`),
    ...(ok ? [] : [`again with: ${command}`]),
  ];
  return [...indented(before), `${verdict} ${file.path}: ${counts}`, ...indented(after)].join('\n');
}

/** UNDECIDED counts as a failure, as in the exit status. */
export function junitCaseOf(run: FinishedRun): JunitCase {
  const {
    file,
    notes,
    outcome: { ok, verdict, failure, elapsedMs },
  } = run;
  return {
    name: file.path,
    elapsedMs,
    failure: ok ? null : `${verdict}: ${failure?.result.text ?? notes[0] ?? 'the script was interrupted'}`,
    details: verdictText(run),
    place: failure === null ? undefined : { file: file.path, line: failure.line },
  };
}

const reportedStep = ({ line, command, atMs, elapsedMs, result }: ScriptStep): ReportedStep => ({
  line,
  command,
  atMs,
  elapsedMs,
  ok: result.kind === 'done',
  answer: result.text,
});

export function runJson({
  outcome,
  file,
  seed,
  simulated,
  notes,
  needs,
  steps,
  lateReplies,
  command,
}: FinishedRun): ScriptJson {
  const { status, ...rest } = outcome;
  return {
    script: file.path,
    nodes: file.nodes,
    seed,
    simulated,
    ...rest,
    notes,
    ...(needs !== undefined && { needs }),
    replies: steps.map(reportedStep),
    lateReplies,
    lastEvents: lastEventsOf(outcome),
    nodesAtEnd: status.nodes.map(({ node, state, raft }) => ({
      node,
      state,
      role: state === 'up' ? (raft?.role ?? null) : null,
      term: raft?.term ?? null,
      lastIndex: raft?.lastIndex ?? null,
      commit: raft?.commit ?? null,
      applied: raft?.applied ?? null,
    })),
    command,
  };
}

/** Adds to each command the numbers for which its names have stood. */
function explained(steps: readonly ScriptStep[]): readonly ScriptStep[] {
  const numbers = new Map<string, number>();
  return steps.map(step => {
    const { action, command, result } = step;
    const used = [...numbers].filter(([name]) => new RegExp(`\\$\\{?${name}\\b`).test(command));
    if (action.kind === 'let' && result.kind === 'done' && result.hasFailed !== true) {
      if (typeof result.data === 'number') numbers.set(action.name, result.data);
      else numbers.delete(action.name);
    }
    return action.kind === 'say'
      ? step
      : { ...step, command: withNumbers(command, Object.fromEntries(used)) };
  });
}

/** Returns null if the run was not observed for a report. */
export function reportOf(run: FinishedRun): ScriptResult | null {
  const { file, outcome, observed, seed, simulated, notes, command } = run;
  if (observed === null) return null;
  const steps = explained(run.steps);
  const { ok, verdict, elapsedMs, expectations } = outcome;
  const { config } = file;
  const failed = outcome.failure?.result;
  return {
    script: basename(file.path),
    text: file.text,
    ok,
    verdict,
    notes,
    explanation: ok ? [] : circumstanceLines(outcome),
    proof: failed?.kind === 'failed' ? (failed.proof as ScriptResult['proof']) : undefined,
    nodes: file.nodes,
    seed,
    simulated,
    elapsedMs,
    expectations,
    steps: steps.map(reportedStep),
    faults: faultPeriods(observed.faultChanges.all, steps, elapsedMs),
    timeline: observed.timeline,
    measurements: observed.measurements,
    command,
    circumstances: runMetadataOf(run.startedAt, {
      'election timeout': `${grouped(config.electionTimeoutMinMs)}–${grouped(config.electionTimeoutMaxMs)} ms`,
      heartbeat: `${grouped(config.heartbeatMs)} ms`,
      'time for a request': `${grouped(config.rpcTimeoutMs)} ms`,
    }),
  };
}
