/**
 * Tests that the recorded log and its pins cover every command and every format level. The other tests of this folder play the log.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { COMMANDS } from '../../../../src/store/kv/commands/all-commands.ts';
import { levelOfOpcode, NEWEST_LEVEL } from '../../../../src/store/kv/level.ts';
import { readPins, readSections } from './pins.ts';

/** The format level of the first section that has each command. */
const firstLevels = new Map<string, number>();
for (const { fromLevel, entries } of readSections().toReversed()) {
  for (const [name = ''] of entries.flatMap(({ records }) => records.flatMap(({ commands }) => commands)))
    firstLevels.set(name.toLowerCase(), fromLevel);
}

test('the newest format level has a pin', () => {
  assert.ok(NEWEST_LEVEL in readPins(), 'run "npm run pins"');
});

test('the recorded log has every command', () => {
  const missing = COMMANDS.map(({ name }) => name).filter(
    name => name !== 'raft.once' && !firstLevels.has(name),
  );
  assert.equal(missing, [], 'add a sample to bench/loads/command-samples.ts, and run "npm run pins"');
});

test('a new command has no opcode of a released format level', () => {
  for (const { name, opcode } of COMMANDS) {
    const level = firstLevels.get(name) ?? 0;
    assert.ok(levelOfOpcode(opcode) >= level, `${name} needs an opcode of format level ${level}`);
  }
});

test.run();
