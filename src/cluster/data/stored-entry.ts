/**
 * Reads the commands of entries from the log of a host, without executing them.
 *
 * @module
 */
import { bytesOfText, printBytes, textOfBytes } from '../../base/stored-text.ts';
import { excerpt } from '../../base/text/found.ts';
import { readHeader } from '../../store/kv/batch/batch.ts';
import { isWellFormed } from '../../store/kv/batch/batch-check.ts';
import { BatchParts, PART, partOf } from '../../store/kv/batch/batch-parts.ts';
import { commandOfOpcode } from '../../store/kv/commands/all-commands.ts';
import { WAIT_OPCODES } from '../../store/kv/commands/log-commands.ts';
import { visitCommands } from '../../store/kv/describe-batch.ts';
import { keysOf } from '../../store/kv/execution/command.ts';
import { globMatcher } from '../../store/kv/glob.ts';
import type { Entry } from '../../store/storage/model.ts';
import { DataDirectory } from './data-directory.ts';
import { HostLog } from './host-log.ts';
import { timeline } from './log-timeline.ts';

export interface StoredEntry {
  readonly index: number;
  /** Each command with its name first, one character per byte. Null if the entry belongs to a batch that is not whole in this log. */
  readonly commands: readonly (readonly string[])[] | null;
}

export interface FoundEntry extends StoredEntry {
  readonly timeMs: number;
  readonly database: number;
  /** The commands that match. */
  readonly commands: readonly (readonly string[])[];
  /** Number of further commands of clients in the entry. */
  readonly otherCommands: number;
  readonly isCommitted: boolean;
}

/** Maximum number of characters of an argument in a message. */
const MAX_SHOWN = 200;
/** Position of the blocking command's opcode among the arguments of `log.wait`. */
const WAITING_COMMAND_AT = 5;

/** @param node node whose log has the entry; null: any node */
export function storedEntry(path: string, node: number | null, index: number): StoredEntry {
  const log = HostLog.of(DataDirectory.salvaged(path), each => each === (node ?? each));
  const batchAfter = (start: number): Uint8Array | null => {
    const parts = new BatchParts();
    for (const { entry } of log.entries({ index: start, term: 0 })) {
      const batch = batchOf(entry, parts);
      if (entry.index >= index) return entry.index === index ? batch : null;
    }
    return null;
  };
  // The first part of a large batch can stand anywhere before its last part.
  const batch = batchAfter(index - 1) ?? batchAfter(0);
  if (batch === null) return { index, commands: null };
  const commands: (readonly string[])[] = [];
  if (isWellFormed(batch)) visitCommands(batch, (opcode, args) => commands.push([nameOf(opcode), ...args]));
  return { index, commands };
}

/** Yields the entries with a command whose name, or one of whose keys, matches the glob pattern. It leaves out the nodes' own records. */
export function* searchLog(log: HostLog, pattern: string): Generator<FoundEntry, void> {
  const matchesKey = globMatcher(bytesOfText(pattern));
  const matchesName = globMatcher(pattern.toLowerCase());
  const parts = new BatchParts();
  for (const { entry, timeMs, isCommitted } of timeline(log)) {
    const batch = batchOf(entry, parts);
    if (batch === null || timeMs === null || !isWellFormed(batch)) continue;
    const commands: (readonly string[])[] = [];
    let otherCommands = 0;
    const visit = (opcode: number, args: readonly string[]): void => {
      const name = nameOf(opcode);
      const command = commandOfOpcode(opcode);
      if (opcode === WAIT_OPCODES.wait)
        visit(Number(args[WAITING_COMMAND_AT]), args.slice(WAITING_COMMAND_AT + 1));
      if (name.startsWith('log.')) return;
      if (matchesName(name) || (command !== undefined && keysOf(command, args).some(matchesKey)))
        commands.push([name, ...args]);
      else otherCommands++;
    };
    visitCommands(batch, visit);
    if (commands.length === 0) continue;
    const { database } = readHeader(batch);
    yield { index: entry.index, timeMs, database, commands, otherCommands, isCommitted };
  }
}

/** Returns one line for each command of the entry. */
export const entryLines = ({ commands }: StoredEntry): readonly string[] =>
  commands?.map(([name = '', ...args]) => [name.toUpperCase(), ...args.map(wordOf)].join(' ')) ?? [
    'a part of a large batch, whose commands cannot be listed',
  ];

/** Returns stored bytes as text. Bytes that are no UTF-8 become escapes. */
export const textOfArgument = (bytes: string): string => textOfBytes(bytes) ?? printBytes(bytes);

function wordOf(bytes: string): string {
  const word = bytes === '' ? '' : excerpt(textOfArgument(bytes), MAX_SHOWN);
  return bytes === '' || /[ "]/.test(bytes.slice(0, MAX_SHOWN)) ? `"${word.replace(/\\?"/g, '\\"')}"` : word;
}

const nameOf = (opcode: number): string => commandOfOpcode(opcode)?.name ?? `opcode ${opcode}`;

/** Returns the batch that the entry executes, or null for a part that completes no batch. Call this for each entry in order. */
function batchOf({ type, term, data }: Entry, parts: BatchParts): Uint8Array | null {
  parts.termIs(term);
  if (type !== 'normal') return new Uint8Array();
  return partOf(data) !== PART.none && isWellFormed(data) ? parts.add(term, data) : data;
}
