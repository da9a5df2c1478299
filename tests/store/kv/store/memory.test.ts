/**
 * Tests that the memory use grows and shrinks with the data.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { seededDraw } from '../random/random.ts';
import { Replica, type Words } from '../replica.ts';

const memory = suite('memory');

const MAX_OVER_DATA = 1.6;
/** Size of the chunks that are open, being emptied, or kept for new entries. */
const FIXED_BYTES = 6 * 1024 * 1024;
const KEYS = 60_000;

const key = (number: number): string => `key:${number}`;

/** Returns the size of the chunks and tables. The size of the data is counted separately. */
const taken = ({ databases }: Replica): number => databases.at(0).table.memoryBytes;

function checkWaste(replica: Replica): void {
  const { byteSize } = replica.machine;
  const most = MAX_OVER_DATA * byteSize + FIXED_BYTES;
  assert.ok(taken(replica) < most, `${taken(replica)} for ${byteSize} bytes`);
}

function runAll(replica: Replica, commands: readonly Words[]): void {
  for (let at = 0; at < commands.length; at += 500) {
    replica.runAll(commands.slice(at, at + 500));
    checkWaste(replica);
  }
}

memory('overwriting with changing sizes leaves no more waste than a part of the data', () => {
  const replica = new Replica();
  const draw = seededDraw(1);
  const write = (): Words => ['set', key(draw(KEYS)), 'x'.repeat(16 + draw(500))];
  runAll(replica, Array.from({ length: 6 * KEYS }, write));
});

memory('keys that are deleted or expire give their memory back', () => {
  const replica = new Replica();
  const all = Array.from({ length: KEYS }, (_, i) => i);
  runAll(
    replica,
    all.map(i => ['set', key(i), 'x'.repeat(300), ...(i % 4 === 0 ? ['px', '1000'] : [])]),
  );
  replica.tick(1_000);
  runAll(
    replica,
    all.filter(i => i % 4 > 1).map(i => ['del', key(i)]),
  );
  for (let left = 60; left > 0; left--) replica.tick(1);
  assert.is(replica.machine.keyCount, KEYS / 4);
  checkWaste(replica);
  replica.run('flushall');
  assert.is(replica.machine.byteSize, 0);
  assert.ok(taken(replica) < 4096);
});

memory.run();
