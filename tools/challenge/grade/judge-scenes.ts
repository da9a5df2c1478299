/**
 * Grades the result of the challenge raft by cause and level, so that one mistake costs once.
 *
 * @module
 */
import type { LevelResult } from '../scenes/challenge-result.ts';
import type { ScenesSummary } from '../scenes/scenes-report.ts';
import type { GradedCause, Judgement, LevelMark } from './grade.ts';

function markOf({ level, outcome }: LevelResult, causes: readonly GradedCause[]): LevelMark {
  switch (outcome) {
    case 'PASS':
      return 'passed';
    case 'FAIL':
      return causes.some(cause => cause.level === level) ? 'failed' : 'same cause';
    case 'NOT TESTED':
      return 'not implemented';
    case 'UNDECIDED':
      return 'not tested';
  }
}

/** @param earlier the first test, if the summary is of a second one with only the open scenes */
export function judgeScenes(summary: ScenesSummary, earlier?: Judgement): Judgement {
  const { findings, levelResults, open } = summary;
  const causes = findings.map(({ cause, title, level }) => ({ cause, title, level }));
  const marks = levelResults.map(result => [result.level, markOf(result, causes)] as const);
  const levels = { ...earlier?.levels, ...Object.fromEntries(marks) };
  const scenes = {
    ...earlier?.scenes,
    ...Object.fromEntries(summary.scenes.map(one => [one.name, one.status])),
  };
  const parts = Object.fromEntries(summary.parts.map(({ part, outcome }) => [part, outcome]));
  const partVerdicts = Object.fromEntries(
    summary.parts.map(({ part, tests, beyond }) => [part, { tests, beyond }]),
  );
  const details = {
    ...(summary.courseTests && {
      courseTests: summary.courseTests,
      failedTests: summary.tests
        .filter(test => test.isCourseTest && test.status === 'failed')
        .map(({ name }) => name),
      partVerdicts: { ...earlier?.partVerdicts, ...partVerdicts },
    }),
    ...(summary.parts.length > 0 && { parts: { ...earlier?.parts, ...parts } }),
    // The levels are those of the scenes. The course's tests have columns of their own.
    levels: summary.tests.length > 0 && Object.keys(scenes).length === 0 ? {} : levels,
    causes,
    scenes,
    open,
    isDoubtful: false,
    isMet: summary.ok,
  };
  if (causes.length > 0) {
    const titles = new Set(
      findings.map(({ cause, title, proof }) => (cause === 'unknown' ? `${title} (${proof})` : title)),
    );
    return { ...details, outcome: 'failed', result: `FAIL: ${[...titles].join(', ')}` };
  }
  if (levelResults.every(({ outcome }) => outcome === 'NOT TESTED') && earlier === undefined)
    return {
      ...details,
      outcome: 'not tested',
      result: [`${levelResults[0]?.reason}.`, ...summary.notes.slice(1)].join(' '),
    };
  if (!summary.ok) {
    const [reason] = [...summary.scenes, ...summary.tests].every(({ status }) => status !== 'passed')
      ? summary.scenes.map(one => one.reason)
      : [];
    return {
      ...details,
      outcome: 'not tested',
      result: reason == null ? summary.verdict : `UNDECIDED: ${reason}`,
    };
  }
  // A program that forwards no requests needs no table of them.
  const lacking = Object.entries(levels).filter(
    ([level, mark]) => mark === 'not implemented' && level !== 'duplicates',
  );
  const notRun =
    summary.parts.length > 0 && !summary.tests.some(({ name }) => name.startsWith('Test'))
      ? ['the course’s tests']
      : summary.notRun;
  const gaps = notRun.length === 0 ? '' : `not run: ${notRun.join(', ')}`;
  if (lacking.length === 0)
    return { ...details, outcome: 'passed', result: gaps === '' ? 'PASS' : `PASS (${gaps})` };
  return {
    ...details,
    outcome: 'partly',
    result: `PASS (not tested: ${lacking.map(([level]) => level).join(', ')}${gaps && `; ${gaps}`})`,
  };
}
