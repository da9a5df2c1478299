/**
 * Programs for the judge, which is pure: each is a function from its faults to a record.
 *
 * @module
 */
import { parse } from '../../../../src/cluster/chaos/language/parse.ts';
import { linesOf } from '../../../../tools/try/schedule.ts';
import { Judge, type JudgeOptions, type Plan } from '../../../../tools/try/verdict/judge.ts';
import type { ObservedRun, RunEnd, Runs } from '../../../../tools/try/verdict/run.ts';
import { BEGAN_AT_MS, type Recording } from './findings/recording.ts';

export type Ran = readonly [
  record: Recording,
  end?: Partial<RunEnd & Pick<ObservedRun, 'missed' | 'hookReport'>>,
];
/** Gets the lines of its faults, joined; an empty text for a run without faults. */
export type Program = (faults: string, extraMs?: number) => Ran;

export const FAILED = { exitCode: 1 };
export const HUNG = { how: 'limit', elapsedMs: 120_000 } as const;
export const ONE = { told: '(integer) 1' };

export const readsClock = new WeakSet<Program>();

export function observe(program: Program, lines: readonly string[], extraMs = 0): ObservedRun {
  // The judge's control run with a short delay only lets time pass, which these programs do not notice.
  const isPause =
    !readsClock.has(program) &&
    /^clients ((delay|hold next \w+ within) \d\dms|delay \d+ms$)/.test(lines[0] ?? '');
  const [{ events }, end] = program(isPause ? '' : lines.join('; '), extraMs);
  // `Recording.lost` marks its calls with the fault 7.
  const injections = lines.flatMap((line, at) => {
    const action = line.startsWith('at ') ? null : parse(line);
    return action?.kind === 'clients-fault' ? [{ ...action, clients: {}, id: 7 + at, setAtMs: 0 }] : [];
  });
  return {
    end: { how: 'exited', exitCode: 0, elapsedMs: 200, output: '', ...end },
    events,
    faults: new Map(lines.map((line, at) => [7 + at, line])),
    injections,
    missed: end?.missed ?? [],
    ...(end?.hookReport === undefined ? {} : { hookReport: end.hookReport }),
    isRecordComplete: true,
    beganAtMs: BEGAN_AT_MS,
  };
}

/** Returns the number of runs. */
export function execute(runs: Runs<unknown>, program: Program): number {
  let count = 0;
  for (let next = runs.next(); !next.done; count++) {
    const { schedule, extraMs } = next.value;
    next = runs.next(observe(program, schedule === 'script' ? [] : linesOf(schedule), extraMs));
  }
  return count;
}

export function planOf(faults: readonly (string | readonly string[])[]): Plan {
  const left = faults.map(each => ({ lines: [each].flat().map(line => `clients ${line}`), step: null }));
  return { next: () => left.shift() ?? null, report: () => {} };
}

export function judged(
  program: Program,
  faults: Parameters<typeof planOf>[0],
  options: Partial<JudgeOptions> = {},
) {
  const judge = new Judge({ accepted: [], isStrict: false, ...options });
  judge.addBaseline(observe(program, []));
  const runs = execute(judge.search(planOf(faults)), program);
  const verdict = judge.verdict();
  const kinds = verdict.findings.map(({ status, finding }) => `${status} ${finding.kind}`);
  return { ...verdict, judge, runs, kinds, first: verdict.findings[0]?.finding };
}
