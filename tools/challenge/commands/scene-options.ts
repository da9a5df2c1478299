/**
 * Options that select the scenes of `raftkv challenge raft` and `raftkv grade --challenge raft`.
 *
 * @module
 */
import { type Command, InvalidArgumentError } from 'commander';
import { RefusedOption } from '../../../src/base/console/cli-error.ts';
import { found } from '../../../src/base/text/found.ts';
import { namesIn, wholeNumber } from '../../../src/flags/arguments.ts';
import { findLab } from '../course/lab.ts';
import { findTests, type TestSuite } from '../course-tests/test-suite.ts';
import { LAB_PARTS, type LabPart, SCENE_LEVELS } from '../scenes/levels.ts';
import type { Scene } from '../scenes/scene.ts';
import { RAFT_CHALLENGE, SCENES } from '../scenes/scenes.ts';

export interface SceneFlags {
  readonly scene?: readonly string[];
  readonly level?: readonly string[];
  readonly skip?: readonly string[];
  readonly parts?: readonly LabPart[];
  readonly tests?: string | false;
  readonly rounds?: number;
  readonly testsOnly?: true;
}

export const isRaftChallenge = (id: string): boolean => id.toLowerCase() === RAFT_CHALLENGE.id;

const someOf =
  (known: readonly string[]) =>
  (text: string, earlier: readonly string[] = []): readonly string[] => {
    const unknown = namesIn(text).find(name => !known.includes(name));
    if (unknown === undefined) return [...earlier, ...namesIn(text)];
    throw new InvalidArgumentError(`expected some of ${known.join(', ')}, found ${found(unknown)}`);
  };

const SCENE_NAMES = SCENES.map(({ name }) => name);

export const withSceneOptions = (command: Command): Command =>
  command
    .option('--scene <names>', 'in the challenge raft: play only these scenes', someOf(SCENE_NAMES))
    .option(
      '--level <names>',
      `in the challenge raft: play only the scenes of these groups: ${SCENE_LEVELS.join(', ')}`,
      someOf(SCENE_LEVELS),
    )
    .option(
      '--skip <names>',
      'in the challenge raft: leave out these scenes or groups, and the scenes that build on them',
      someOf([...SCENE_LEVELS, ...SCENE_NAMES]),
    )
    .option(
      '--parts <letters>',
      'for a lab of MIT’s course: the parts that are due, such as A,B (default: those that it has begun)',
      (text: string) => {
        const parts = someOf(LAB_PARTS)(text.toUpperCase());
        if (parts.length === 0) throw new InvalidArgumentError(`expected some of ${LAB_PARTS.join(', ')}`);
        return parts;
      },
    )
    .option('--tests <directory>', 'for a lab: take the course’s tests from this copy of the labs')
    .option(
      '--rounds <count>',
      'for a lab: run the course’s tests this often, each time with another seed',
      wholeNumber(1, 10_000),
    )
    .option('--tests-only', 'for a lab: run and count only the course’s own tests, without scenes and -race');

/** @throws RefusedOption if the folder has no tests of the Raft lab */
export function testsIn(folder: string): TestSuite {
  const owner = findLab(folder);
  const suite = owner && findTests(owner);
  if (suite !== null) return suite;
  throw new RefusedOption(
    `--tests: expected a copy of the labs with src/raft1/raft_test.go or src/raft/test_test.go, found ${found(folder)}`,
  );
}

/** @throws RefusedOption if no scene is left */
export function scenesOf({ scene: names, level: levels, skip = [] }: SceneFlags): readonly Scene[] {
  const skipped = SCENES.filter(({ name, level }) => skip.includes(name) || skip.includes(level));
  const chosen = SCENES.filter(
    ({ name, level }) => (names?.includes(name) ?? true) && (levels?.includes(level) ?? true),
  );
  const scenes = chosen.filter(
    scene => !skipped.some(one => one === scene || scene.needs?.includes(one.name)),
  );
  if (scenes.length > 0) return scenes;
  if (chosen.length > 0) throw new RefusedOption('--skip: no scene is left to play');
  if (levels?.length === 0) throw new RefusedOption('--level: expected a group of scenes');
  throw new RefusedOption(
    `--scene: expected a scene${levels === undefined ? '' : ` of the group ${levels.join(', ')}`}`,
  );
}

/** @throws RefusedOption if one of the options was typed */
export function refuseTyped(command: Command, isRefused: (name: string) => boolean, reason: string): void {
  const typed = command.options.find(
    option =>
      command.getOptionValueSource(option.attributeName()) === 'cli' && isRefused(option.attributeName()),
  );
  if (typed !== undefined) throw new RefusedOption(`${typed.long}: ${reason}`);
}
