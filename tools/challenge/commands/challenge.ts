/**
 * `raftkv challenge 3d --node PROGRAM`: runs one of the Gossip Glomers challenges with its load, faults and limits.
 *
 * @module
 */

import { Argument, Command, Option } from 'commander';
import { InvalidOperation } from '../../../src/base/console/cli-error.ts';
import { print } from '../../../src/base/console/terminal.ts';
import { namesIn, wholeNumber } from '../../../src/flags/arguments.ts';
import { CHALLENGES, type Challenge } from '../challenge/challenges.ts';
import { endAtBug } from '../challenge/end-at-bug.ts';
import { networkWrapper } from '../program/without-network.ts';
import { RULES } from '../scenes/diagnosis/rules.ts';
import { RAFT_CHALLENGE, SCENES } from '../scenes/scenes.ts';
import {
  checkMaelstromFlags,
  loggedKindsOf,
  type MaelstromFlags,
  maelstromTest,
  type RunFlags,
  seedOf,
  withMaelstromOptions,
  withRunOptions,
} from './maelstrom-options.ts';
import { startTimeoutOption } from './own-node-flags.ts';
import { challengeOf, idsOf, publishedFlags } from './published.ts';
import {
  isRaftChallenge,
  refuseTyped,
  type SceneFlags,
  scenesOf,
  withSceneOptions,
} from './scene-options.ts';

interface ChallengeFlags extends RunFlags, SceneFlags {
  readonly jobs?: number;
  readonly node?: string;
  readonly network: boolean;
  readonly realTime?: true;
  readonly interruptNote?: string;
  readonly test?: readonly string[];
}

export const challengeCommand = (): Command => {
  const command = withRunOptions(
    new Command('challenge')
      .description(
        'Test a program with one of the Gossip Glomers challenges (https://fly.io/dist-sys/), or test a Raft implementation in directed scenes. Exit with 0 only if the program passes.',
      )
      .addArgument(new Argument('<id>', `${idsOf(CHALLENGES)}, raft; or list, to print all challenges`))
      .option('--node <program>', 'program to run as every node, or a folder of MIT’s course 6.5840'),
  )
    .option('--no-network', 'run the program without access to the network')
    .addOption(startTimeoutOption())
    .addHelpText(
      'after',
      '\nThe options from --workload on change the challenge, such as: raftkv challenge 4 --node ./counter --time-limit 60',
    );
  withSceneOptions(command)
    .option(
      '--jobs <count>',
      'in the challenge raft: number of scenes that run at the same time (default: 4)',
      wholeNumber(1, 100),
    )
    .option('--no-tests', 'for a lab: play only the scenes')
    .option(
      '--test <patterns>',
      'for a lab: run only the tests that match, as with go test -run, such as 3A or TestBackup3B',
      (text: string) => namesIn(text),
    )
    .option('--real-time', 'in the challenge raft: run a Raft of MIT’s course without virtual time')
    // Only grade knows why it interrupts a run.
    .addOption(new Option('--interrupt-note <text>').hideHelp());
  withMaelstromOptions(command, true);
  return command.action(async (id: string, typed: MaelstromFlags & ChallengeFlags) => {
    if (id === 'list') return print(listText());
    if (isRaftChallenge(id)) return challengeRaft(command, typed);
    const challenge = challengeOf(id);
    refuseTyped(command, name => SCENE_OPTIONS.includes(name), 'only the challenge raft has scenes');
    const node = programOf(typed);
    const { interruptible } = await import('../challenge/interruptible.ts');
    const { runNodeTestRepeatedly } = await import('./run-node-test.ts');
    const flags = changed(command, typed, challenge);
    checkMaelstromFlags(flags, true);
    const { seed, history, report, trace, shrink, json = false } = typed;
    if (!json) print(`challenge ${id}: ${challenge.title}`);
    const wrapper = wrapperOf(typed);
    const { limits } = challenge;
    const testOf = (run: number) => ({
      ...maelstromTest(node, flags, seedOf(seed, run)),
      limits,
      trace,
      wrapper,
    });
    const logs = loggedKindsOf(flags);
    const title = `Challenge ${id}: ${challenge.title}`;
    const files = { history, report, json, shrink, title, ...(logs && { logs }) };
    endAtBug(json);
    await interruptible(signal => runNodeTestRepeatedly(flags.testCount, testOf, files, signal));
  });
};

const SCENE_OPTIONS = [
  'scene',
  'level',
  'skip',
  'jobs',
  'realTime',
  'parts',
  'tests',
  'testsOnly',
  'test',
  'rounds',
];
const RAFT_OPTIONS = [
  ...SCENE_OPTIONS,
  'node',
  'network',
  'startTimeout',
  'seed',
  'report',
  'json',
  'interruptNote',
  'verbose',
];

const programOf = ({ node }: ChallengeFlags): string => {
  if (node === undefined) throw new InvalidOperation(`--node: expected the program to test`);
  return node;
};

const wrapperOf = ({ network }: ChallengeFlags): string => {
  const wrapper = network ? '' : networkWrapper();
  if (wrapper === null)
    throw new InvalidOperation('--no-network: this system cannot take the network from a program');
  return wrapper;
};

const challengeRaft = async (command: Command, flags: MaelstromFlags & ChallengeFlags): Promise<void> => {
  const reason = 'each scene of the challenge raft has its own nodes, requests and faults';
  refuseTyped(command, name => !RAFT_OPTIONS.includes(name), reason);
  const { jobs, seed = 1, startTimeout, report, json = false, realTime = false, interruptNote } = flags;
  const { findLab } = await import('../course/lab.ts');
  if (flags.node === undefined && findLab('.') === null)
    throw new InvalidOperation(
      '--node: expected the program to test. This folder has no Raft of MIT’s course, such as src/raft1/raft.go or src/raft/raft.go',
    );
  const program = flags.node ?? '.';
  const { parts = null, test: only = null, rounds = 1, testsOnly = false } = flags;
  if (testsOnly && flags.tests === false)
    throw new InvalidOperation('--tests-only and --no-tests leave nothing to run');
  const hasChosenScenes = (flags.scene ?? flags.level) !== undefined;
  const lab = { parts, only, testsOnly, rounds, hasChosenScenes };
  const tests = flags.tests ?? (!hasChosenScenes || only !== null || testsOnly || rounds > 1);
  const challenge = { program, realTime, lab, tests, wrapper: wrapperOf(flags), scenes: scenesOf(flags) };
  const { interruptible } = await import('../challenge/interruptible.ts');
  const { runRaftChallenge } = await import('./raft-challenge.ts');
  if (!json) print(`challenge ${RAFT_CHALLENGE.id}: ${RAFT_CHALLENGE.title}`);
  endAtBug(json);
  await interruptible(signal =>
    runRaftChallenge({ ...challenge, jobs, seed, startTimeout, report, json, interruptNote }, signal),
  );
};

/** Returns the challenge's options. Options on the command line take precedence. */
const changed = <Flags extends MaelstromFlags>(
  command: Command,
  typed: Flags,
  challenge: Challenge,
): Flags => {
  const chosen = Object.entries(typed).filter(([name]) => command.getOptionValueSource(name) === 'cli');
  return { ...publishedFlags(challenge), ...Object.fromEntries(chosen) } as Flags;
};

const listText = (): string =>
  [
    ...CHALLENGES.flatMap(({ id, title, line, limits }) => [
      `${id.padEnd(4)}${title}`,
      `    ${line}`,
      ...(limits.length === 0
        ? []
        : [
            `    limits: ${limits.map(({ name, most, unit }) => `${name} ${most}${unit === '' ? '' : ` ${unit}`}`).join(', ')}`,
          ]),
    ]),
    `${RAFT_CHALLENGE.id} ${RAFT_CHALLENGE.title}`,
    ...SCENES.map(
      ({ name, level, tests }) => `    ${name} (${level}): ${RULES[tests].text} (${RULES[tests].section})`,
    ),
    '',
    'raftkv challenge 1 --node ./echo.py',
  ].join('\n');
