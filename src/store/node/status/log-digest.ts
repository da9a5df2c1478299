/**
 * Describes a stretch of the log in short, for a picture: the first command of each entry, and no more than the range of routine entries.
 *
 * @module
 */
import { describeBatch } from '../../kv/describe-batch.ts';
import { type ConfChangeKind, decodeConfChange } from '../../raft/types/conf-change.ts';
import type { Entry } from '../../raft/types/entry.ts';
import type { NodeStorage } from '../../storage/node-storage.ts';
import { nodeOf } from '../peer-id.ts';

export type EntryDigest =
  /** The entry has only commands on the routine key. */
  | { readonly kind: 'routine' }
  | { readonly kind: 'empty' }
  /** The entry only advances the time of the store. */
  | { readonly kind: 'time' }
  /** The entry is a part of a large batch. */
  | { readonly kind: 'part' }
  /** The first command on another key, and the number of further ones. */
  | { readonly kind: 'command'; readonly words: readonly string[]; readonly more: number }
  /** Without operations, the entry ends a joint consensus. */
  | {
      readonly kind: 'members';
      readonly operations: readonly { readonly kind: ConfChangeKind; readonly node: number }[];
    };

/** The entries `from` to `to` of one term. Only routine entries share a run. */
export interface LogRun {
  readonly from: number;
  readonly to: number;
  readonly term: number;
  readonly digest: EntryDigest;
}

/** The node reads from the newest entry down, and stops at any of these limits, so that a picture delays no client. */
const MAX_ENTRIES = 500;
const MAX_RUNS = 40;
const MAX_BYTES = 128 * 1024;
const SHOWN_WORDS = 3;

/** Returns the runs, newest first. */
export function digestLog(
  storage: NodeStorage,
  from: number,
  to: number,
  routineKey: string,
): readonly LogRun[] {
  const last = Math.min(to, storage.lastIndex());
  const first = Math.max(from, storage.firstIndex(), last - MAX_ENTRIES + 1);
  const runs: LogRun[] = [];
  let bytes = 0;
  for (let index = last; index >= first && runs.length < MAX_RUNS && bytes < MAX_BYTES; index--) {
    const [entry] = storage.entries(index, index + 1, MAX_BYTES);
    if (entry === undefined) break;
    bytes += entry.data.length;
    const [digest, later] = [digestOf(entry, routineKey), runs.at(-1)];
    if (digest.kind === 'routine' && later?.digest.kind === 'routine' && later.term === entry.term)
      runs[runs.length - 1] = { ...later, from: index };
    else runs.push({ from: index, to: index, term: entry.term, digest });
  }
  return runs;
}

function digestOf({ type, data }: Entry, routineKey: string): EntryDigest {
  if (type !== 'normal') {
    const { operations } = decodeConfChange({ type, data });
    return { kind: 'members', operations: operations.map(({ kind, id }) => ({ kind, node: nodeOf(id) })) };
  }
  if (data.length === 0) return { kind: 'empty' };
  const batch = describeBatch(data);
  if (batch === null || batch.isPart) return { kind: 'part' };
  if (batch.commands.length === 0) return { kind: 'time' };
  const [words, ...others] = batch.commands.filter(([, key]) => key !== routineKey);
  return words === undefined
    ? { kind: 'routine' }
    : { kind: 'command', words: words.slice(0, SHOWN_WORDS), more: others.length + batch.more };
}
