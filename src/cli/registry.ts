/**
 * All commands of `raftkv`. A new command is a file of its own, a line here, and its examples in `help.ts`. Only the requested command is loaded, so that `raftkv
 * client` does not have to load the simulator.
 *
 * @module
 */
import type { Command } from 'commander';
import { INTRODUCTIONS, introduced } from './help.ts';

/** Creates the command. Its action throws `OperationFailed` or `InvalidOperation`, or sets `process.exitCode`. */
export type CommandFactory = () => Command;

/** Selects between two commands, because Maelstrom's command has the same name. */
const loadTest = async (): Promise<CommandFactory> => {
  const { isMaelstromLine, maelstromTestCommand } = await import(
    '../../tools/challenge/commands/maelstrom-test.ts'
  );
  return isMaelstromLine(process.argv)
    ? maelstromTestCommand
    : (await import('./commands/test.ts')).testCommand;
};

/** Commands by name, in the order of the help text. */
const COMMANDS: ReadonlyMap<string, () => Promise<CommandFactory>> = new Map([
  ['serve', async () => (await import('./commands/serve.ts')).serveCommand],
  ['client', async () => (await import('./commands/client.ts')).clientCommand],
  ['chaos', async () => (await import('./commands/chaos.ts')).chaosCommand],
  ['status', async () => (await import('./commands/status.ts')).statusCommand],
  ['hosts', async () => (await import('./commands/hosts.ts')).hostsCommand],
  ['deploy', async () => (await import('./commands/deploy.ts')).deployCommand],
  ['test', loadTest],
  ['concurrent-test', async () => (await import('./commands/test.ts')).concurrentTestCommand],
  ['try', async () => (await import('../../tools/try/commands/try.ts')).tryCommand],
  ['run', async () => (await import('./commands/run.ts')).runCommand],
  ['replay', async () => (await import('./commands/replay.ts')).replayCommand],
  ['lab', async () => (await import('../../tools/lab/commands/lab.ts')).labCommand],
  ['sim', async () => (await import('./commands/sim.ts')).simCommand],
  ['check', async () => (await import('./commands/check.ts')).checkCommand],
  ['challenge', async () => (await import('../../tools/challenge/commands/challenge.ts')).challengeCommand],
  ['grade', async () => (await import('../../tools/challenge/commands/grade.ts')).gradeCommand],
  ['bench', async () => (await import('./bench.ts')).benchCommand],
  ['inspect', async () => (await import('./commands/inspect.ts')).inspectCommand],
  ['repair', async () => (await import('./commands/repair.ts')).repairCommand],
  ['readdress', async () => (await import('./commands/readdress.ts')).readdressCommand],
  ['backup', async () => (await import('./commands/backup.ts')).backupCommand],
  ['restore', async () => (await import('./commands/restore.ts')).restoreCommand],
  ['restore-keys', async () => (await import('../../tools/try/commands/restore-keys.ts')).restoreKeysCommand],
  ['undo', async () => (await import('./commands/undo.ts')).undoCommand],
  ['migrate', async () => (await import('./commands/migrate.ts')).migrateCommand],
]);

/** Headings of the help text. */
const GROUPS: ReadonlyMap<string, readonly string[]> = new Map([
  ['Run a cluster:', ['serve', 'deploy', 'hosts', 'status', 'client', 'chaos']],
  ['Test your program:', ['try', 'restore-keys']],
  ['Test a store:', ['test', 'concurrent-test', 'run', 'replay', 'check', 'sim', 'bench']],
  ['Learn and teach:', ['lab', 'challenge', 'grade']],
  ['Manage data:', ['backup', 'restore', 'inspect', 'undo', 'repair', 'readdress', 'migrate']],
]);

function withHelp(command: Command): Command {
  const introduction = INTRODUCTIONS[command.name()];
  if (introduction !== undefined) introduced(command, introduction);
  const group = [...GROUPS].find(([, names]) => names.includes(command.name()));
  return group === undefined ? command : command.helpGroup(group[0]);
}

export const isCommand = (name: string): boolean => COMMANDS.has(name);

/** Options that need no command. Loading all commands takes half a second. */
const OWN_FLAGS = new Set(['--version', '-V', '--help', '-h']);

/** Returns only the named command. If it does not exist, returns all commands, for the help text or the error. */
export async function loadCommands(name: string | undefined): Promise<readonly Command[]> {
  if (OWN_FLAGS.has(name ?? '')) return [];
  const typed = COMMANDS.get(name ?? '');
  const loads = typed === undefined ? [...COMMANDS.values()] : [typed];
  const factories = await Promise.all(loads.map(load => load()));
  return factories.map(create => withHelp(create()));
}
