import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { appendCommand } from '../../../src/store/kv/admission.ts';
import { BatchBuilder } from '../../../src/store/kv/batch/batch-builder.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { foreignChanges } from '../../../src/store/kv/foreign-changes.ts';

function batchOf(database: number, ...commands: readonly (readonly string[])[]): Uint8Array {
  const builder = new BatchBuilder();
  builder.database = database;
  for (const [name = '', ...args] of commands) {
    const command = commandNamed(name);
    if (command !== undefined) appendCommand(builder, command, args);
  }
  return builder.finish(1, 1, 0);
}

const CHANGED = { database: 3, key: 'sum', mark: 'own-' };

test('who names the key, empties the store or runs a script there may have changed it', () => {
  for (const [database, ...command] of [
    [3, 'set', 'sum', '7'],
    [0, 'flushall'],
    [0, 'swapdb', '3', '4'],
    [3, 'eval', 'return 1', '0'],
  ] as const) {
    assert.equal(foreignChanges(batchOf(database, command), CHANGED), [command]);
  }
});

test('own commands, other keys and scripts elsewhere have not', () => {
  const others = [
    ['set', 'sum', 'own-8'],
    ['set', 'total', '7'],
  ];
  assert.equal(foreignChanges(batchOf(3, ...others), CHANGED), []);
  assert.equal(foreignChanges(batchOf(0, ['eval', 'return 1', '0']), CHANGED), []);
  assert.equal(foreignChanges(new Uint8Array(), CHANGED), []);
});

test.run();
