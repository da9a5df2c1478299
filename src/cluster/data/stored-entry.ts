/**
 * Reads the commands of one entry from the log of a stopped node, without executing them.
 *
 * @module
 */
import { excerpt } from '../../base/text/found.js';
import { isWellFormed } from '../../store/kv/batch/batch-check.js';
import { BatchParts, PART, partOf } from '../../store/kv/batch/batch-parts.js';
import { commandOfOpcode } from '../../store/kv/commands/all-commands.js';
import { visitCommands } from '../../store/kv/describe-batch.js';
import type { NodeStorage } from '../../store/storage/node-storage.js';
import { DataDirectory } from './data-directory.js';
import { openReadOnly } from './stored-state.js';

export interface StoredEntry {
  readonly index: number;
  /** Each command with its name first, one character per byte. Null if the entry belongs to a batch that is not whole in this log. */
  readonly commands: readonly (readonly string[])[] | null;
}

/** Maximum number of characters of an argument in a message. */
const MAX_SHOWN = 200;

/** Returns the entry at `index`, which must be in the log of the node. */
export function storedEntry(path: string, node: number, index: number): StoredEntry {
  const directory = DataDirectory.salvaged(path);
  const record = directory.nodes.find(each => each.node === node);
  if (record === undefined) return { index, commands: null };
  const storage = openReadOnly(directory, record);
  try {
    const batch = batchAt(storage, index);
    if (batch === null) return { index, commands: null };
    const commands: (readonly string[])[] = [];
    if (isWellFormed(batch)) {
      visitCommands(batch, (opcode, args) =>
        commands.push([commandOfOpcode(opcode)?.name ?? `opcode ${opcode}`, ...args]),
      );
    }
    return { index, commands };
  } finally {
    storage.close();
  }
}

/** Returns one line for each command of the entry. */
export const entryLines = ({ commands }: StoredEntry): readonly string[] =>
  commands?.map(([name = '', ...args]) =>
    [name.toUpperCase(), ...args.map(text => excerpt(text, MAX_SHOWN))].join(' '),
  ) ?? ['a part of a large batch, whose commands cannot be listed'];

/** Returns the batch that the entry executes. A large batch is joined from its parts, between which other entries can stand. */
function batchAt(storage: NodeStorage, index: number): Uint8Array | null {
  const dataAt = (at: number): Uint8Array => {
    const [entry] = storage.entries(at, at + 1, Number.POSITIVE_INFINITY);
    return entry?.type === 'normal' ? entry.data : new Uint8Array();
  };
  const partIn = (data: Uint8Array): number => (isWellFormed(data) ? partOf(data) : PART.none);
  const own = dataAt(index);
  if (partIn(own) === PART.none) return own;
  const parts: Uint8Array[] = [];
  for (let at = index; at >= storage.firstIndex(); at--) {
    const data = dataAt(at);
    if (partIn(data) !== PART.none) parts.push(data);
    if (partIn(data) === PART.first) break;
  }
  const joined = new BatchParts();
  return parts.reverse().reduce<Uint8Array | null>((_, part) => joined.add(0, part), null);
}
