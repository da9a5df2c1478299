/**
 * `npm run pins` records the results of each format level. The last release executes the released format levels, so the command cannot approve a
 * change of their results. Only the format level that this version has opened takes its pin, and a new section of the log, from this version.
 *
 * @module
 */
import { existsSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { SAMPLES, sampleData, sampleWords } from '../../../../bench/loads/command-samples.ts';
import { FIRST_LEVEL, NEWEST_LEVEL } from '../../../../src/store/kv/level.ts';
import { releasedBuild } from '../../../helpers/released-build.ts';
import { RELEASED_LEVEL, RELEASES } from '../../../helpers/releases.ts';
import { AGREED_COMMANDS } from '../agreed-commands.ts';
import type { PlannedEntry, PlannedRecord } from '../random/planned-log.ts';
import { isAdmitted, plainEntry, randomLog } from '../random/random-log.ts';
import {
  LOG_FILE,
  PINS_FILE,
  type Pin,
  pinOf,
  readSections,
  type Section,
  THIS_VERSION,
  type Version,
} from './pins.ts';

const FIRST_ROUNDS = 3;

/** Returns the samples of the commands that no section has yet. */
function newSamples(sections: readonly Section[]): PlannedEntry[] {
  const records = sections.flatMap(({ entries }) => entries.flatMap(entry => entry.records));
  const known = new Set(records.flatMap(({ commands }) => commands.map(([name]) => name)));
  const samples = Object.entries(SAMPLES).flatMap(([name, sample]) =>
    known.has(name) ? [] : sampleWords(sample, 1),
  );
  const commands = samples.filter(isAdmitted);
  return commands.length === 0 ? [] : [['flushall'], ...sampleData(120), ...commands].map(plainEntry);
}

/** Returns entries that exceed the bounds on expiries per entry, results per session, and scripts that EVAL has stored. */
function boundEntries(): PlannedEntry[] {
  const many = (count: number, record: (at: number) => PlannedRecord): PlannedEntry => ({
    ...plainEntry([]),
    records: Array.from({ length: count }, (_, at) => record(at)),
  });
  const counting = many(140, at => ({ commands: [['incr', 'n']], once: [1, 1 + at] }));
  return [
    plainEntry(['raft.session']),
    counting,
    counting,
    many(1100, at => ({ commands: [['psetex', `k${at}`, '1', '']] })),
    plainEntry(['dbsize']),
    many(510, at => ({ commands: [['eval', `--${at}`, '0']] })),
    plainEntry(['script', 'flush']),
  ];
}

/** Returns the sections of the released format levels. They are generated only once. */
function releasedSections(): readonly Section[] {
  if (existsSync(LOG_FILE)) return readSections().filter(({ fromLevel }) => fromLevel <= RELEASED_LEVEL);
  const cases = Object.values(AGREED_COMMANDS).flatMap(commands => [['flushall'], ...commands]);
  const entries = [
    ...boundEntries(),
    ...newSamples([]),
    ...cases.filter(isAdmitted).map(plainEntry),
    ...randomLog(1, FIRST_ROUNDS),
  ];
  return [{ fromLevel: FIRST_LEVEL, entries }];
}

async function lastRelease(): Promise<Version> {
  const { commit = '' } = RELEASES.at(-1) ?? {};
  const main = releasedBuild(commit);
  if (main === null)
    throw new Error(`the history does not reach back to ${commit}: run "git fetch --unshallow"`);
  const load = async (file: string): Promise<Version> =>
    (await import(new URL(`../store/kv/${file}`, pathToFileURL(main)).href)) as Version;
  const { AppliedState } = await load('applied-state.js');
  const { StateMachine } = await load('state-machine.js');
  return { AppliedState, StateMachine };
}

const released = releasedSections();
const added = NEWEST_LEVEL > RELEASED_LEVEL ? newSamples(released) : [];
const sections = added.length === 0 ? released : [...released, { fromLevel: NEWEST_LEVEL, entries: added }];
const release = await lastRelease();
const pins: Record<number, Pin> = {};
for (let level = FIRST_LEVEL; level <= NEWEST_LEVEL; level++) {
  pins[level] = pinOf(sections, level, level <= RELEASED_LEVEL ? release : THIS_VERSION);
}
writeFileSync(LOG_FILE, gzipSync(JSON.stringify(sections), { level: 9 }));
writeFileSync(PINS_FILE, `${JSON.stringify(pins, null, 2)}\n`);
