/**
 * The recorded log, and the pins of its results at each format level.
 *
 * The log is stored instead of generated, so that a new command or a changed generator moves no pin. Each section names the first format level
 * that plays it.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { AppliedState } from '../../../../src/store/kv/applied-state.ts';
import { ByteWriter } from '../../../../src/store/kv/bytes/byte-writer.ts';
import { writeReply } from '../../../../src/store/kv/replies/reply-codec.ts';
import { StateMachine } from '../../../../src/store/kv/state-machine.ts';
import { type PlannedEntry, PlannedLog } from '../random/planned-log.ts';

export interface Section {
  readonly fromLevel: number;
  readonly entries: readonly PlannedEntry[];
}

export interface Pin {
  /** SHA-256 of all batches, replies and state hashes. The size of the data and the steps of the commands count too, because limits compare them. */
  readonly digest: string;
  /** One character for every `ENTRIES_PER_MARK` entries, to find the first difference. */
  readonly marks: string;
}

/** The classes of one version. */
export interface Version {
  readonly AppliedState: typeof AppliedState;
  readonly StateMachine: typeof StateMachine;
}

export const THIS_VERSION: Version = { AppliedState, StateMachine };

const FOLDER = new URL('../../../../tests/store/kv/levels/', import.meta.url);
export const LOG_FILE = new URL('log.json.gz', FOLDER);
export const PINS_FILE = new URL('pins.json', FOLDER);
const ENTRIES_PER_MARK = 5;
const BUFFER_BYTES = 64 * 1024;

export const readSections = (): readonly Section[] =>
  JSON.parse(gunzipSync(readFileSync(LOG_FILE)).toString()) as Section[];

export const readPins = (): Readonly<Record<number, Pin>> =>
  JSON.parse(readFileSync(PINS_FILE, 'utf8')) as Record<number, Pin>;

const entriesAt = (sections: readonly Section[], level: number): readonly PlannedEntry[] =>
  sections.filter(({ fromLevel }) => fromLevel <= level).flatMap(({ entries }) => entries);

/** Plays the log on an empty state machine. */
export function pinOf(sections: readonly Section[], level: number, version: Version): Pin {
  const state = new version.AppliedState();
  state.level = level;
  const machine = new version.StateMachine(state);
  const log = new PlannedLog(level);
  const out = new ByteWriter(BUFFER_BYTES, BUFFER_BYTES);
  const all = createHash('sha256');
  const entries = entriesAt(sections, level);
  let marks = '';
  for (const [number, entry] of entries.entries()) {
    log.play(entry, data => {
      out.bytes(data, 0, data.length);
      const { outcome, replies } = machine.apply(machine.lastApplied + 1, entry.term, data);
      const { totalSteps } = state.context.budget.meter;
      writeReply(out, [outcome, replies, machine.hash(), machine.byteSize, totalSteps]);
      return replies;
    });
    if ((number + 1) % ENTRIES_PER_MARK !== 0 && number + 1 < entries.length) continue;
    all.update(out.memory.subarray(0, out.length));
    out.truncate(0);
    marks += all.copy().digest('base64').charAt(0);
  }
  return { digest: all.digest('hex'), marks };
}

/** Returns the commands in which two pins begin to differ. Marks are short, so the difference may have begun one mark earlier. */
export function firstDifference(sections: readonly Section[], level: number, one: Pin, other: Pin): string {
  let at = 0;
  while (at < one.marks.length && one.marks[at] === other.marks[at]) at++;
  const end = (at + 1) * ENTRIES_PER_MARK;
  return entriesAt(sections, level)
    .slice(Math.max(0, end - 2 * ENTRIES_PER_MARK), end)
    .flatMap(({ records }) => records.flatMap(({ commands }) => commands))
    .map(words => `  ${JSON.stringify(words.join(' ')).slice(0, 160)}`)
    .join('\n');
}
