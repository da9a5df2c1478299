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
import { commandNamed, commandOfOpcode } from '../../store/kv/commands/all-commands.ts';
import { WAIT_OPCODES } from '../../store/kv/commands/log-commands.ts';
import { visitCommands } from '../../store/kv/describe-batch.ts';
import { keysOf } from '../../store/kv/execution/command.ts';
import { globMatcher } from '../../store/kv/glob.ts';
import type { Entry } from '../../store/storage/model.ts';
import { DataDirectory } from './data-directory.ts';
import { HostLog } from './host-log.ts';
import { isInSpan, type LogPlace, type LogSpan, placeText } from './log-place.ts';
import { timeline } from './log-timeline.ts';

/** A command with its name first, one character per byte. */
export type StoredCommand = readonly string[];

export interface StoredEntry extends LogPlace {
  /** Null if the entry belongs to a batch that is not whole in this log. */
  readonly commands: readonly StoredCommand[] | null;
}

export interface FoundEntry extends StoredEntry {
  readonly timeMs: number;
  readonly database: number;
  /** The commands that match. */
  readonly commands: readonly StoredCommand[];
  /** `ENTRY.COMMAND` for each of `commands`. The commands of a transaction have the same place. */
  readonly places: readonly string[];
  /** Number of further commands of clients in the entry. */
  readonly otherCommands: number;
  readonly isCommitted: boolean;
}

/** Maximum number of characters of an argument in a message. */
const MAX_SHOWN = 200;
const MAX_SHOWN_ARGUMENTS = 20;
/** Position of the blocking command's opcode among the arguments of `log.wait`. */
const WAITING_COMMAND_AT = 5;
const WHOLE_LOG: LogSpan = { first: { index: 0 }, last: { index: Number.POSITIVE_INFINITY } };

/** Returns the commands of each record of a well-formed batch. A record that a node has written for itself has none. */
export function recordsOf(batch: Uint8Array): readonly (readonly StoredCommand[])[] {
  const records = Array.from({ length: readHeader(batch).count }, (): StoredCommand[] => []);
  const visit = (opcode: number, args: readonly string[], record: number): void => {
    const name = nameOf(opcode);
    if (opcode === WAIT_OPCODES.wait)
      visit(Number(args[WAITING_COMMAND_AT]), args.slice(WAITING_COMMAND_AT + 1), record);
    else if (!name.startsWith('log.')) records[record]?.push([name, ...args]);
  };
  visitCommands(batch, visit);
  return records;
}

/** Returns the keys among the arguments of a command. */
export function keysIn([name = '', ...args]: StoredCommand): readonly string[] {
  const command = commandNamed(name);
  return command === undefined ? [] : keysOf(command, args);
}

/** @param node node whose log has the entry; null: any node */
export function storedEntry(path: string, node: number | null, index: number): StoredEntry {
  const log = HostLog.of(DataDirectory.salvaged(path), each => each === (node ?? each));
  return storedEntries(log, [{ index }])[0] ?? { index, commands: null };
}

/** Returns the commands at these places, in the order of the places. The time does not grow with their number. */
export function storedEntries(log: HostLog, places: readonly LogPlace[]): readonly StoredEntry[] {
  const wanted = Map.groupBy(places, ({ index }) => index);
  const found = new Map<LogPlace, readonly StoredCommand[]>();
  const readAfter = (start: number, end: number): void => {
    const parts = new BatchParts();
    for (const { entry } of log.entries({ index: start, term: 0 })) {
      if (entry.index > end) return;
      const batch = batchOf(entry, parts);
      const here = wanted.get(entry.index);
      if (batch === null || here === undefined) continue;
      wanted.delete(entry.index);
      const records = isWellFormed(batch) ? recordsOf(batch) : [];
      for (const place of here)
        found.set(place, place.command === undefined ? records.flat() : (records[place.command - 1] ?? []));
    }
  };
  const indexes = [...wanted.keys()].sort((a, b) => a - b);
  const [first = 0, last = 0] = [indexes[0], indexes.at(-1)];
  if (wanted.size > 0) readAfter(first - 1, last);
  // The first part of a large batch can stand anywhere before its last part.
  if (wanted.size > 0) readAfter(0, last);
  return places.map(place => ({ ...place, commands: found.get(place) ?? null }));
}

/** Yields the entries with a command whose name, or one of whose keys, matches the glob pattern. It leaves out the nodes' own records. */
export function* searchLog(log: HostLog, pattern: string, span = WHOLE_LOG): Generator<FoundEntry, void> {
  const matchesKey = globMatcher(bytesOfText(pattern));
  const matchesName = globMatcher(pattern.toLowerCase());
  const parts = new BatchParts();
  for (const { entry, timeMs, isCommitted } of timeline(log)) {
    const { index } = entry;
    const batch = batchOf(entry, parts);
    if (index < span.first.index || index > span.last.index) continue;
    if (batch === null || timeMs === null || !isWellFormed(batch)) continue;
    const commands: StoredCommand[] = [];
    const places: string[] = [];
    let otherCommands = 0;
    for (const [at, record] of recordsOf(batch).entries()) {
      for (const words of record) {
        if (
          isInSpan(span, index, at + 1) &&
          (matchesName(words[0] ?? '') || keysIn(words).some(matchesKey))
        ) {
          commands.push(words);
          places.push(placeText({ index, command: at + 1 }));
        } else otherCommands++;
      }
    }
    if (commands.length === 0) continue;
    const { database } = readHeader(batch);
    yield { index, timeMs, database, commands, places, otherCommands, isCommitted };
  }
}

/** Returns one line for each command of the entry. */
export const entryLines = ({ commands }: StoredEntry): readonly string[] =>
  commands?.map(commandLine) ?? ['a part of a large batch, whose commands cannot be listed'];

export function commandLine([name = '', ...args]: StoredCommand): string {
  const more = args.length - MAX_SHOWN_ARGUMENTS;
  const shown = args.slice(0, MAX_SHOWN_ARGUMENTS).map(wordOf);
  return [name.toUpperCase(), ...shown, ...(more > 0 ? [`… (${more} more)`] : [])].join(' ');
}

/** Returns stored bytes as text. Bytes that are no UTF-8 become escapes. */
export const textOfArgument = (bytes: string): string => textOfBytes(bytes) ?? printBytes(bytes);

/** Returns an argument or a key as one word of a message. */
export function wordOf(bytes: string): string {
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
