/**
 * Finds the note of a hook for each recorded call. A note does not name its connection, so calls are matched by their words.
 *
 * Calls with the same words may reach the store in another order than that of their notes. Two facts tell them apart: a connection belongs
 * to one process, and the calls of a transaction or pipeline follow each other on one connection.
 *
 * @module
 */

import { createHash } from 'node:crypto';
import type { RecordedCall } from '../../src/contract/calls/recorded-call.ts';
import { isEval, scriptFormOf } from '../../src/store/kv/command-facts.ts';

/** The part of a note that identifies its call. */
interface Note {
  readonly words: readonly string[];
  readonly script?: string | null;
  readonly process: string;
  readonly request?: string;
  readonly joinsBatch: boolean;
}

/** The calls with the same words. */
interface Group<Own extends Note> {
  readonly notes: Own[];
  /** Position of the first note that no call has taken. */
  next: number;
  /** Number of the calls without a note of their own. */
  resent: number;
}

/** The hooks note this many words of a call, and this many bytes of each. */
const WORDS = 8;
const WORD_BYTES = 80;
/** Number of notes of other processes that a call may overtake. */
const MAX_OVERTAKEN = 64;

export const notedWords = (words: readonly string[]): readonly string[] =>
  words.slice(0, WORDS).map(word => word.slice(0, WORD_BYTES));

/** Whether clients send this command in their handshake. */
export const isSetUp = ({ args }: Pick<RecordedCall, 'args'>): boolean =>
  /^(hello|auth|client|info|select)$/i.test(args[0] ?? '');

/** Identifies a call by its first words. A library may send a script as its text or as its hash. */
function idOf(words: readonly string[], script: string | null | undefined): string {
  const [name = '', ...args] = notedWords(words);
  return JSON.stringify(
    isEval(name) ? ['eval', script?.toLowerCase(), ...args.slice(1)] : [name.toLowerCase(), ...args],
  );
}

/** Returns null for other calls, and if the record has only the beginning of the script. */
function scriptOf({ args: [name = '', script = ''], lengths }: RecordedCall): string | null {
  if (scriptFormOf(name) === 'hash') return script;
  const isWhole = scriptFormOf(name) === 'text' && script.length === lengths[1];
  return isWhole ? createHash('sha1').update(script, 'latin1').digest('hex') : null;
}

/** Returns the neighbours of the notes within their transactions and pipelines. */
function batchesIn<Own extends Note>(
  notes: readonly Own[],
): Record<'following' | 'preceding', ReadonlyMap<Own | undefined, Own>> {
  const last = new Map<string, Own>();
  const pairs = notes.flatMap(note => {
    const sender = `${note.process} ${note.request}`;
    const before = last.get(sender);
    last.set(sender, note);
    return note.joinsBatch && before !== undefined ? [[before, note] as const] : [];
  });
  return { following: new Map(pairs), preceding: new Map(pairs.map(([before, note]) => [note, before])) };
}

/** Returns the process of each connection that has sent words which no other process has noted. */
function processesOf(groups: ReadonlyMap<RecordedCall, Group<Note>>): ReadonlyMap<number, string> {
  const only = new Map(
    [...new Set(groups.values())].map(group => {
      const [process, other] = new Set(group.notes.map(note => note.process));
      return [group, other === undefined ? process : undefined];
    }),
  );
  const processes = new Map<number, string>();
  for (const [{ connection }, group] of groups) {
    const process = only.get(group);
    if (process !== undefined && group.resent <= 0) processes.set(connection, process);
  }
  return processes;
}

function groupsOf<Own extends Note>(calls: readonly RecordedCall[], notes: readonly Own[]) {
  const byId = new Map<string, Group<Own>>();
  const ofCall = new Map<RecordedCall, Group<Own>>();
  const ofNote = new Map<Own | undefined, Group<Own>>();
  for (const call of calls) {
    const id = idOf(call.args, scriptOf(call));
    const group = byId.getOrInsertComputed(id, () => ({ notes: [], next: 0, resent: 0 }));
    ofCall.set(call, group);
    group.resent++;
  }
  for (const note of notes) {
    const group = byId.get(idOf(note.words, note.script)) ?? byId.get(idOf(note.words, null));
    if (group === undefined) continue;
    ofNote.set(note, group);
    group.notes.push(note);
    group.resent--;
  }
  return { ofCall, ofNote };
}

/**
 * Returns the connections of clients without a hook, such as a bundled one. Such a client may send the same words as another, and must not
 * get its notes. It has sent a key that no hook has noted, and nothing that is certainly noted.
 */
function unhookedOf(groups: ReadonlyMap<RecordedCall, Group<Note>>): ReadonlySet<number> {
  const connectionsWith = (isMeant: (group: Group<Note>) => boolean): readonly number[] =>
    [...groups].flatMap(([call, group]) =>
      call.args.length > 1 && !isSetUp(call) && isMeant(group) ? call.connection : [],
    );
  const hooked = new Set(connectionsWith(({ resent }) => resent <= 0));
  return new Set(connectionsWith(({ notes }) => notes.length === 0).filter(each => !hooked.has(each)));
}

/** Returns the note of each call that has one. */
export function matchNotes<Own extends Note>(
  calls: readonly RecordedCall[],
  notes: readonly Own[],
): ReadonlyMap<RecordedCall, Own> {
  const { ofCall, ofNote } = groupsOf(calls, notes);
  const { following, preceding } = batchesIn(notes);
  const processes = processesOf(ofCall);
  const unhooked = unhookedOf(ofCall);
  const matched = new Map<RecordedCall, Own>();
  const taken = new Set<Own | undefined>();
  /** By connection. */
  const lastCalls = new Map<number, RecordedCall>();
  for (const [call, group] of ofCall) {
    if (unhooked.has(call.connection)) continue;
    const previous = lastCalls.get(call.connection);
    lastCalls.set(call.connection, call);
    while (taken.has(group.notes[group.next])) group.next++;
    // Every MULTI has the same words, so it takes its note from the command behind it.
    const isAfterMulti = previous !== undefined && /^multi$/i.test(previous.args[0] ?? '');
    const inBatch = previous === undefined || isAfterMulti ? undefined : following.get(matched.get(previous));
    const isOwn = (note: Own): boolean => note.process === (processes.get(call.connection) ?? note.process);
    const note =
      ofNote.get(inBatch) === group && !taken.has(inBatch)
        ? inBatch
        : (group.notes
            .slice(group.next, group.next + MAX_OVERTAKEN)
            .find(each => !taken.has(each) && isOwn(each)) ??
          group.notes
            .slice(Math.max(0, group.next - MAX_OVERTAKEN), group.next + MAX_OVERTAKEN)
            .findLast(isOwn) ??
          group.notes[group.next] ??
          group.notes.at(-1));
    if (note === undefined) continue;
    matched.set(call, note);
    const multi = preceding.get(note);
    if (isAfterMulti && multi !== undefined && ofNote.get(multi) === ofCall.get(previous))
      matched.set(previous, multi);
    // The library may send a call without a reply again, so its note stays for the next call with these words.
    if (call.reply !== null || group.resent-- <= 0) taken.add(note);
  }
  return matched;
}
