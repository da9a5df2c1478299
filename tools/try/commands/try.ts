/**
 * `raftkv try`: runs a program of the user on a cluster with selected faults, and reports how the program handled them.
 *
 * @module
 */

import { Command, InvalidArgumentError, Option } from 'commander';
import { InvalidOperation } from '../../../src/base/console/cli-error.ts';
import { printError } from '../../../src/base/console/terminal.ts';
import { outputFileOf, reportFolder } from '../../../src/base/text/output-file.ts';
import { LOCAL_CONFIG } from '../../../src/cluster/library/local-config.ts';
import { FINDING_KINDS } from '../../../src/contract/calls/finding.ts';
import { configOf, namesIn, wholeNumber } from '../../../src/flags/arguments.ts';
import { PLACE_NAMES } from '../program-environment.ts';
import {
  DATA_FAULTS,
  FAULT_KINDS,
  type FaultKind,
  GENERAL_FAULTS,
  USUAL_FAULTS,
} from '../search/fault-kinds.ts';
import { ACCEPT_MINUTES, ACCEPTED_FILE, type TryFlags, USUAL_MINUTES, USUAL_RUNS } from '../session/flags.ts';
import { type Acceptance, acceptanceOf } from '../verdict/acceptance.ts';
import { USUAL_LIMIT_S } from '../verdict/run.ts';
import { runTry } from './run-try.ts';
import {
  checkSourceFlags,
  checkSpawnFlags,
  checkTargetFlags,
  withSourceFlags,
  withSpawnFlags,
  withTargetFlags,
} from './target-flags.ts';

export const tryCommand = (): Command =>
  withTargetFlags(withSpawnFlags(withSourceFlags(plainCommand()))).action(run);

const plainCommand = (): Command =>
  new Command('try')
    .description(
      'Run your program against a cluster, inject faults between the two, and report how the program reacts.\n' +
        'The program finds the store through REDIS_URL, REDIS_HOST and REDIS_PORT, or at port 6379 if that port is free.',
    )
    .usage('[options] -- <command...>')
    .argument('<command...>', 'program to test, with its arguments, such as: raftkv try -- npm test')
    .option(
      '--runs <count>',
      `maximum number of runs, each with new faults (default: one for each call site and fault, at least ${USUAL_RUNS}, within ${USUAL_MINUTES} minutes, or ${ACCEPT_MINUTES} with --accept-all; with --script: 1)`,
      wholeNumber(1, 1e6),
    )
    .option(
      '--search-time <seconds>',
      'time for the whole search; the faults that decide most come first, and the verdict says what was left. The check of a hang can take longer',
      wholeNumber(1, 86_400),
    )
    .option(
      '--jobs <count>',
      'runs at the same time, each with a store of its own; for programs that share nothing else',
      wholeNumber(1, 64),
      1,
    )
    .option('--seed <number>', 'seed of the first run; each run uses the next seed', wholeNumber(0, 4e9), 1)
    .option('--script <file>', 'inject the faults in this script instead of searching')
    .addOption(
      new Option(
        '--faults <kinds>',
        `kinds of fault to inject: a list of ${FAULT_KINDS.join(',')}; all stands for the first ${GENERAL_FAULTS.length}`,
      )
        .argParser(faultsIn)
        .default(USUAL_FAULTS, USUAL_FAULTS.join(',')),
    )
    .option(
      '--save <file>',
      'write the shortest failing script to this file (default: try-SEED.chaos)',
      outputFileOf('schedule'),
    )
    .option(
      '--shorten <seconds>',
      'time to search for a shorter script that still fails',
      wholeNumber(0, 86_400),
      60,
    )
    .addOption(
      new Option(
        '--accept <findings>',
        'findings to ignore: a list of kinds, such as sent-twice; sent-twice:xadd:events ignores one command and key; may be repeated',
      )
        .argParser(findingsNamed)
        .default([], 'none'),
    )
    .option(
      '--accept-all',
      'write all proofs and risks to the file of accepted findings, so that later runs fail only on new ones',
    )
    .option('--accepted <file>', `file of accepted findings (default: ${ACCEPTED_FILE}, if it exists)`)
    .option('--bail', 'stop at the first failure')
    .option('--strict', 'fail on risks and observations too, such as a test that fails under a fault')
    .addOption(
      new Option(
        '--env <name=text>',
        `environment variable for the program; replaces ${PLACE_NAMES.join(' ')} in the text; may be repeated`,
      )
        .argParser(variableIn)
        .default({}, 'REDIS_URL and the like'),
    )
    .option(
      '--time-limit <seconds>',
      `time limit for each run (default: ${USUAL_LIMIT_S}, or more for a slow program)`,
      wholeNumber(1, 86_400),
    )
    .option(
      '--stop-after <seconds>',
      'stop the program after this time; for servers and workers that do not exit',
      wholeNumber(1, 86_400),
    )
    .option(
      '--serve <command>',
      'start this server before each run and wait for its port; the program sends it requests',
    )
    .option('--test <text>', 'give faults only to the tests whose file and name contain this text')
    .option('--nodes <count>', 'number of nodes (default: 3)', wholeNumber(1, 255))
    .option('--port <port>', 'port of the first node (default: 6379 if it is free)', wholeNumber(1, 65_535))
    .option('--config <file>', 'config file with timeouts and limits of the cluster')
    .option(
      '--report <directory>',
      'write report.html, summary.json, junit.xml for CI servers and calls.jsonl, the list of all calls, to this directory',
      reportFolder,
    )
    .option('--json', 'print JSON; the program’s output goes to standard error')
    .option(
      '--no-source-lines',
      'do not preload the hook that finds the source line of each call in Node.js and Python',
    )
    .option('--quiet', 'hide the program’s output')
    .option('--flush', 'with --target: delete all data on the server before each run');

const run = async (words: readonly string[], given: TryFlags): Promise<void> => {
  // Yarn 1 keeps all options before `--` for itself, and drops the `--` too.
  if (process.env.npm_config_user_agent?.startsWith('yarn/1.') === true && !process.argv.includes('--')) {
    printError('Yarn 1 drops the options before --, so try may run with its defaults; use npx raftkv try');
  }
  const flags = forTarget(given);
  const config = flags.config === undefined ? LOCAL_CONFIG : configOf(flags.config).config;
  if (flags.script !== undefined && flags.save !== undefined) {
    throw new InvalidOperation('--save cannot be used with --script');
  }
  if (flags.bail && flags.acceptAll) throw new InvalidOperation('--bail cannot be used with --accept-all');
  if (flags.jobs > 1 && (flags.script !== undefined || flags.target !== undefined)) {
    throw new InvalidOperation('--jobs cannot be used with --script or --target');
  }
  process.exitCode = await runTry(words, flags, config);
};

/** Checks the options for an existing server, whose nodes can take part in faults only with `--restart-command`. @throws InvalidOperation */
function forTarget(flags: TryFlags): TryFlags {
  checkSourceFlags(flags);
  checkSpawnFlags(flags);
  if (flags.spawn !== undefined || flags.from !== undefined) return flags;
  checkTargetFlags(flags);
  if (flags.target === undefined) {
    if (flags.flush) throw new InvalidOperation('--flush needs --target');
    return flags;
  }
  if (flags.nodes !== undefined) throw new InvalidOperation('--nodes cannot be used with --target');
  const changing = flags.faults.find(kind => DATA_FAULTS.includes(kind));
  if (changing !== undefined) {
    throw new InvalidOperation(
      `--faults ${changing} changes keys, so it needs a server of its own: leave out --target, or use --spawn`,
    );
  }
  if (flags.restartCommand !== undefined || !flags.faults.includes('node')) return flags;
  if (flags.faults !== USUAL_FAULTS && !GENERAL_FAULTS.every(kind => flags.faults.includes(kind))) {
    throw new InvalidOperation(
      '--faults node needs --restart-command with --target: the server runs on its own',
    );
  }
  return { ...flags, faults: flags.faults.filter(kind => kind !== 'node') };
}

/** Returns a parser for a comma-separated list of some of `names`. */
const someOf =
  <Name extends string>(names: readonly Name[]) =>
  (text: string): readonly Name[] =>
    namesIn(text).map(word => {
      const name = names.find(each => each === word);
      if (name === undefined) throw new InvalidArgumentError(`expected some of ${names.join(',')}`);
      return name;
    });

function faultsIn(text: string): readonly FaultKind[] {
  const names = someOf([...FAULT_KINDS, 'all' as const])(text);
  return [...new Set(names.flatMap(name => (name === 'all' ? GENERAL_FAULTS : [name])))];
}

function findingsNamed(text: string, others: readonly Acceptance[]): readonly Acceptance[] {
  const named = text.split(',').map(word => {
    const acceptance = acceptanceOf(word);
    if (acceptance !== null) return acceptance;
    throw new InvalidArgumentError(
      `expected some of ${FINDING_KINDS.join(',')}, each alone or followed by :COMMAND or :COMMAND:KEY`,
    );
  });
  return [...others, ...named];
}

function variableIn(
  text: string,
  others: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  const [, name, value] = /^([A-Za-z_]\w*)=(.*)$/s.exec(text) ?? [];
  if (name === undefined || value === undefined) throw new InvalidArgumentError('expected NAME=TEXT');
  return { ...others, [name]: value };
}
