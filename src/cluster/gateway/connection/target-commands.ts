/**
 * Finds the commands and keys of a request that client faults can match.
 *
 * @module
 */
import type { CommandArguments } from '../../../store/engine/engine.ts';
import { keysOf } from '../../../store/kv/execution/command.ts';
import type { TargetCommand } from '../faults/target.ts';
import type { CommandEntry, CommandTable } from '../gateway-command.ts';

/** Stands for a queued command. Only faults for all commands affect it. */
const QUEUED: TargetCommand = { name: '', subcommand: '', keys: [] };

/** Number of words in `RAFT.ONCE session sequence`. */
const ONCE_WORDS = 3;

/** The state of a client that decides which commands faults can match. */
export interface TargetState {
  readonly authenticated: boolean;
  /** The commands that the client has queued with MULTI; null outside of a transaction. */
  transaction: { readonly commands: readonly CommandArguments[]; failed: boolean } | null;
}

/**
 * Lists the commands of a request that client faults can match. EXEC also stands for the commands that it executes. A command that MULTI
 * only queues matches no command pattern.
 */
export function targetCommands(
  { transaction, authenticated }: TargetState,
  args: CommandArguments,
  table: CommandTable,
): readonly TargetCommand[] {
  const entry = table.find(args[0] ?? '');
  // A command from a client that has not authenticated is refused, so it must not use up a fault.
  if (!authenticated && !(entry?.kind === 'gateway' && entry.command.withoutAuth === true)) return [];
  if (transaction === null) return [targetOf(args, table)];
  if (entry?.kind === 'exec') {
    return [targetOf(args, table), ...transaction.commands.map(queued => targetOf(queued, table))];
  }
  const isAtOnce = entry?.kind === 'gateway' && entry.command.inTransaction === 'at-once';
  return [isAtOnce ? targetOf(args, table) : QUEUED];
}

function targetOf(args: CommandArguments, table: CommandTable): TargetCommand {
  const [name = '', subcommand = ''] = args;
  const entry = table.find(name);
  if (entry?.kind === 'once') return targetOf(args.slice(ONCE_WORDS), table);
  return { name: name.toLowerCase(), subcommand: subcommand.toLowerCase(), keys: keysIn(entry, args) };
}

/** The channel of a Pub/Sub command counts as its key. */
function keysIn(entry: CommandEntry | undefined, args: CommandArguments): readonly string[] {
  if (entry?.kind === 'store') return keysOf(entry.command, args.slice(1));
  return entry?.kind === 'gateway' && entry.command.group === 'pubsub' ? args.slice(1, 2) : [];
}
