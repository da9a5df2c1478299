/**
 * Finds the commands whose replies a tracking client may cache, and what these commands read.
 *
 * @module
 */
import type { CommandArguments } from '../../../store/engine/engine.ts';
import { hasRightArity, keysOf } from '../../../store/kv/execution/command.ts';
import type { ClientState } from '../client-state.ts';
import type { CommandTable } from '../gateway-command.ts';
import type { CachedRead } from '../tracking/tracked-client.ts';

const NONE: readonly CachedRead[] = [];

/** The words before the keys and arguments of a script, as in `EVAL script numkeys`. */
const SCRIPT_HEAD = 3;
/** The words before the inner command of `RAFT.ONCE session sequence`. */
const ONCE_HEAD = 3;

/**
 * Returns nothing if the command reads no key, if it is only queued, or if the client does not cache the reply.
 *
 * @param args the next command, name first
 */
export function cachedReadsOf(
  { tracking, transaction }: ClientState,
  args: CommandArguments,
  table: CommandTable,
): readonly CachedRead[] {
  if (transaction === null) return tracking?.keepsNext === true ? readsOf(args, table) : NONE;
  if (!isWord(args[0], 'exec')) return NONE;
  // The gateway runs CLIENT after the other commands of a transaction, so it assumes that the client caches all of their replies.
  const isCached = tracking?.keepsNext === true || [...transaction.others.values()].some(changesTracking);
  return isCached ? transaction.commands.flatMap(words => readsOf(words, table)) : NONE;
}

/** Call this after the gateway has admitted a command. CLIENT CACHING applies to the next command, or to the next whole transaction. */
export function consumeCaching({ tracking, transaction }: ClientState, args: CommandArguments): void {
  if (tracking !== null && transaction === null && !isWord(args[0], 'client')) tracking.isNextNamed = false;
}

const isWord = (word: string | undefined, lowerCase: string): boolean => word?.toLowerCase() === lowerCase;

const changesTracking = ({ args: [name, subcommand] }: { readonly args: CommandArguments }): boolean =>
  isWord(name, 'client') && (isWord(subcommand, 'tracking') || isWord(subcommand, 'caching'));

function readsOf(words: CommandArguments, table: CommandTable, mayBeOld = false): readonly CachedRead[] {
  const entry = table.find(words[0] ?? '');
  if (entry?.kind === 'once') return mayBeOld ? NONE : readsOf(words.slice(ONCE_HEAD), table, true);
  if (entry?.kind !== 'store' || !hasRightArity(entry.command, words.length - 1)) return NONE;
  const { command } = entry;
  const isScript = command.family === 'scripting' && command.keys !== null;
  if (command.access !== 'read' && !isScript) return NONE;
  const keys = keysOf(command, words.slice(1));
  return [{ keys, scriptArgs: isScript ? words.slice(SCRIPT_HEAD + keys.length) : null, mayBeOld }];
}
