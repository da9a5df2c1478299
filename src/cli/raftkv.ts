/**
 * `raftkv`: all commands except the terminal UI.
 *
 * @module
 */

import { Command } from 'commander';
import { EXIT_FAILED, EXIT_USAGE } from '../base/console/cli-error.ts';
import { honourNohup } from '../base/system/interrupts.ts';
import { bugCount } from '../base/text/bug-log.ts';
import { guardOutput } from '../base/text/output.ts';
import { versionText } from '../store/version-text.ts';
import { allCommandsHelp, FIRST_HELP } from './help.ts';
import { checkSystem } from './posix-only.ts';
import { runProgram } from './program.ts';
import { isCommand, loadCommands } from './registry.ts';

// For `check`, status 1 means "not linearizable", so a crash needs another status.
const crashStatus = process.argv[2] === 'check' ? EXIT_USAGE : EXIT_FAILED;
const isServer = process.argv[2] === 'serve';
guardOutput('raftkv', isServer, crashStatus);
honourNohup();

const [word, topic] = process.argv.slice(2);
const asksForAll = (word === 'help' || word === '--help') && ['all', '--all', '-a'].includes(topic ?? '');
/** The user looks for a command under another name, and the first help lists only some commands. */
const asksForUnknown = topic === '--help' && /^[a-z]/.test(word ?? '') && !isCommand(word ?? '');
const wantsAll = asksForAll || asksForUnknown;

const program = new Command('raftkv')
  .usage('COMMAND [options]')
  .hook('preSubcommand', () => checkSystem(process.argv.slice(2)))
  .configureHelp({ formatHelp: command => (wantsAll ? allCommandsHelp(command) : FIRST_HELP) })
  .version(versionText(), '-V, --version', 'print the version');

for (const command of await loadCommands(wantsAll ? 'all' : word)) program.addCommand(command);

const status = await runProgram(program, wantsAll ? [...process.argv.slice(0, 2), '--help'] : process.argv);
// The bug may have come after the verdict, or in a command that has none. A server outlives its bugs.
process.exitCode = bugCount() > 0 && !isServer ? crashStatus : status;
