/** @module Tests how the commands of one entry are read from the log of a stopped node. */
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import { entryLines, storedEntry } from '../../../src/cluster/data/stored-entry.ts';
import { BatchBuilder } from '../../../src/store/kv/batch/batch-builder.ts';
import { encodePart } from '../../../src/store/kv/batch/batch-parts.ts';
import { folderForEach } from './patches.ts';
import { countOpenStorages, type Logged, setting, writeNode } from './stopped-nodes.ts';

const test = suite('a stored entry');
const folder = folderForEach(test);

const VALUE = 'x'.repeat(300);
const LARGE = setting('large', VALUE);
const partAt = (position: number): Uint8Array => {
  const bytes = Math.ceil(LARGE.length / 3);
  return encodePart(LARGE, position * bytes, bytes);
};

/** Returns the commands of each entry. */
async function commandsIn(...log: readonly Logged[]) {
  await writeNode(DataDirectory.open(folder.path, 2), 1, { log });
  const open = countOpenStorages();
  const entries = log.map((_, at) => storedEntry(folder.path, 1, at + 1));
  for (const [at, { index }] of entries.entries()) assert.equal(index, at + 1);
  assert.equal(open.count, 0);
  return entries.map(({ commands }) => commands);
}

test('an unknown command is named by its opcode', async () => {
  const builder = new BatchBuilder();
  builder.append(5_000, ['a']);
  builder.append(5_001, []);
  assert.deepEqual(await commandsIn(builder.finish(1, 1, 1)), [[['opcode 5000', 'a'], ['opcode 5001']]]);
});

test('an empty entry, a malformed batch and a change of members have no commands', async () => {
  const notBatch = { type: 'conf-change-v2', data: setting('a') } as const;
  const cutPart = partAt(2).subarray(0, 20);
  const commands = await commandsIn(new Uint8Array(), setting('a').subarray(0, -1), notBatch, cutPart);
  assert.deepEqual(commands, [[], [], [], []]);
});

test('only the last part has the commands of a large batch, whatever stands between the parts', async () => {
  const commands = await commandsIn(partAt(0), setting('a'), partAt(1), new Uint8Array(), partAt(2));
  assert.deepEqual(commands, [null, [['set', 'a', 'v']], null, [], [['set', 'large', VALUE]]]);
});

test('a large batch whose first part is not in the log has no commands', async () => {
  assert.deepEqual(await commandsIn(partAt(1), partAt(2)), [null, null]);
});

test('a large batch takes no part of an abandoned batch before it', async () => {
  const commands = await commandsIn(partAt(0), partAt(1), partAt(0), partAt(1), partAt(2));
  assert.deepEqual(commands.at(-1), [['set', 'large', VALUE]]);
});

test('each command is one line with its name in capitals and at most 200 characters of each argument', () => {
  const commands = [['set', 'k', VALUE], ['ping']];
  assert.deepEqual(entryLines({ index: 1, commands }), [
    `SET k ${'x'.repeat(200)}… (300 characters)`,
    'PING',
  ]);
  assert.deepEqual(entryLines({ index: 1, commands: [] }), []);
});

test.run();
