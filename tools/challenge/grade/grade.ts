/**
 * The row of one hand-in in the table.
 *
 * @module
 */
import type { Cause, SceneResult } from '../scenes/challenge-result.ts';
import type { LabPart, SceneLevel } from '../scenes/levels.ts';
import type { PartResult, TestsVerdict } from '../scenes/part-verdicts.ts';

/** Only `failed` speaks against the program. `partly`: it passed, but lacks the feature of a level. */
export type GradeOutcome = 'passed' | 'partly' | 'failed' | 'not tested';

/** `no program`: none was found, or several. `did not run`: it did not build or start. `no verdict`: its test was cut or undecided. */
export type WhyUntested = 'no program' | 'did not run' | 'no verdict';

/** `same cause`: the level failed only from causes that an earlier level has counted. */
export type LevelMark = 'passed' | 'failed' | 'same cause' | 'not implemented' | 'not tested';

export interface GradedCause {
  readonly cause: Cause;
  readonly title: string;
  readonly level: SceneLevel;
}

export interface Grade {
  readonly name: string;
  /** The file or command that ran, or null. */
  readonly file: string | null;
  /** Says how the file was chosen, if the hand-in has other programs. */
  readonly choice?: string;
  readonly outcome: GradeOutcome;
  /** Only if the outcome is `not tested`. */
  readonly why?: WhyUntested;
  /** Whether `raftkv challenge` exits with 0. False also if the program was not tested. */
  readonly isMet: boolean;
  /** Result in one line. */
  readonly result: string;
  /** Whether another test, on an idle machine or with more time, may give another result. */
  readonly isDoubtful: boolean;
  /** Path of its page below the folder of the table, or null. */
  readonly page: string | null;
  /** In the challenge raft. */
  readonly levels?: Readonly<Partial<Record<SceneLevel, LevelMark>>>;
  /** The outcome of each part of a lab. */
  readonly parts?: Readonly<Record<string, string>>;
  /** The verdict of the course's own tests on the whole lab. */
  readonly courseTests?: TestsVerdict;
  /** The names of the course's tests that failed. */
  readonly failedTests?: readonly string[];
  /** The two verdicts on each part of a lab. */
  readonly partVerdicts?: Readonly<Partial<Record<LabPart, Pick<PartResult, 'tests' | 'beyond'>>>>;
  readonly causes?: readonly GradedCause[];
  readonly scenes?: Readonly<Record<string, SceneResult['status']>>;
  /** Scenes that were not reached, although they apply to the program. */
  readonly open?: readonly string[];
}

/** The part of a grade that the test decides. */
export type Judgement = Omit<Grade, 'name' | 'file' | 'page'>;

export const notTested = (result: string, isDoubtful = false): Judgement => ({
  outcome: 'not tested',
  isMet: false,
  result,
  isDoubtful,
});
