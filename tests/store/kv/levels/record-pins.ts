/**
 * `npm run pins` records the results of each format level. The last release executes the released format levels, so the command cannot approve a
 * change of their results. Only the format level that this version has opened takes its pin, and a new section of the log, from this version.
 *
 * @module
 */
import { existsSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { SAMPLES, sampleData, sampleWords } from '../../../../bench/loads/command-samples.js';
import type { AppliedState } from '../../../../src/store/kv/applied-state.js';
import { FIRST_LEVEL, NEWEST_LEVEL } from '../../../../src/store/kv/level.js';
import { releasedBuild } from '../../../helpers/released-build.js';
import { RELEASED_LEVEL, RELEASES } from '../../../helpers/releases.js';
import { AGREED_COMMANDS } from '../agreed-commands.js';
import type { PlannedEntry } from '../random/planned-log.js';
import { isAdmitted, plainEntry, randomLog } from '../random/random-log.js';
import { Replica } from '../replica.js';
import { LOG_FILE, type Machine, PINS_FILE, type Pin, pinOf, readSections, type Section } from './pins.js';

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

/** Returns the sections of the released format levels. They are generated only once. */
function releasedSections(): readonly Section[] {
  if (existsSync(LOG_FILE)) return readSections().filter(({ fromLevel }) => fromLevel <= RELEASED_LEVEL);
  const cases = Object.values(AGREED_COMMANDS).flatMap(commands => [['flushall'], ...commands]);
  const entries = [
    ...newSamples([]),
    ...cases.filter(isAdmitted).map(plainEntry),
    ...randomLog(1, FIRST_ROUNDS),
  ];
  return [{ fromLevel: FIRST_LEVEL, entries }];
}

/** Returns a function that creates a state machine of the last release. */
async function releasedMachines(): Promise<(level: number) => Machine> {
  const { commit = '' } = RELEASES.at(-1) ?? {};
  const main = releasedBuild(commit);
  if (main === null)
    throw new Error(`the history does not reach back to ${commit}: run "git fetch --unshallow"`);
  const load = (file: string): Promise<unknown> =>
    import(new URL(`../store/kv/${file}`, pathToFileURL(main)).href);
  const states = (await load('applied-state.js')) as { readonly AppliedState: typeof AppliedState };
  const machines = (await load('state-machine.js')) as {
    readonly StateMachine: new (state: AppliedState) => Machine;
  };
  return level => new machines.StateMachine(Object.assign(new states.AppliedState(), { level }));
}

const released = releasedSections();
const added = NEWEST_LEVEL > RELEASED_LEVEL ? newSamples(released) : [];
const sections = added.length === 0 ? released : [...released, { fromLevel: NEWEST_LEVEL, entries: added }];
const releasedMachine = await releasedMachines();
const pins: Record<number, Pin> = {};
for (let level = FIRST_LEVEL; level <= NEWEST_LEVEL; level++) {
  const machine = level <= RELEASED_LEVEL ? releasedMachine(level) : new Replica(undefined, level).machine;
  pins[level] = pinOf(sections, level, machine);
}
writeFileSync(LOG_FILE, gzipSync(JSON.stringify(sections), { level: 9 }));
writeFileSync(PINS_FILE, `${JSON.stringify(pins, null, 2)}\n`);
