/**
 * `raftkv test -w broadcast --bin ./broadcast …`: accepts the command line of Maelstrom unchanged.
 *
 * @module
 */

import { existsSync, statSync } from 'node:fs';
import { Command } from 'commander';
import { InvalidOperation } from '../../../src/base/console/cli-error.ts';
import { quotedWord } from '../../../src/base/text/shell.ts';
import { endAtBug } from '../challenge/end-at-bug.ts';
import { interruptible } from '../challenge/interruptible.ts';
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

interface OwnFlags extends RunFlags {
  readonly bin: string;
}

/** Options that only Maelstrom's command has. */
const SIGNS = /^(--bin|--workload|-w|--node-count|--time-limit)(=|$)/;
const EXPERIMENT = /^(static|dynamic|kill-leader|value-size|kill-nodes)$/;

export const isMaelstromLine = (words: readonly string[]): boolean =>
  words.some(word => SIGNS.test(word)) && !words.some(word => EXPERIMENT.test(word));

export const maelstromTestCommand = (): Command =>
  withMaelstromOptions(
    withRunOptions(
      new Command('test')
        .description(
          'Test a program that speaks Maelstrom’s node protocol. Accepts the options of `maelstrom test`.',
        )
        .argument(
          '[arguments...]',
          'arguments of the program; put -- before arguments that begin with a dash',
        )
        .requiredOption('--bin <file>', 'program to run as every node'),
    ).addOption(startTimeoutOption()),
  ).action(async (words: readonly string[], flags: MaelstromFlags & OwnFlags) => {
    checkMaelstromFlags(flags);
    const { runNodeTestRepeatedly } = await import('./run-node-test.ts');
    const { bin, seed, history, report, trace, shrink, json = false } = flags;
    const misspelt = words.find(word => /^[\u2010-\u2015]/.test(word));
    if (misspelt !== undefined)
      throw new InvalidOperation(`${misspelt} begins with a typographic dash: use - instead`);
    // Maelstrom accepts only a file. Here, a command such as 'java Echo.java' works too.
    const isCommand = /\s/.test(bin) && !existsSync(bin);
    const file =
      words.length > 0 && !bin.includes('/') && statSync(bin, { throwIfNoEntry: false })?.isFile()
        ? `./${bin}`
        : bin;
    const program = [isCommand ? bin : quotedWord(file), ...words.map(quotedWord)].join(' ');
    const logs = loggedKindsOf(flags);
    const testOf = (run: number) => ({ ...maelstromTest(program, flags, seedOf(seed, run)), trace });
    const files = { history, report, json, shrink, usesStore: true, ...(logs && { logs }) };
    endAtBug(flags.json === true);
    await interruptible(signal => runNodeTestRepeatedly(flags.testCount, testOf, files, signal));
  });
