/**
 * Tests how an older version handles the log of a newer one, and what a newer version writes while older ones are in the cluster.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { encodeTimeTick, levelOf } from '../../../src/store/kv/batch/batch.ts';
import { BatchBuilder } from '../../../src/store/kv/batch/batch-builder.ts';
import { COMMANDS, commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { KvError } from '../../../src/store/kv/kv-error.ts';
import { FIRST_LEVEL, levelOfOpcode, levelRefusal, NEWEST_LEVEL } from '../../../src/store/kv/level.ts';
import { error, OK } from '../../../src/store/kv/replies/reply.ts';
import { levelOfSnapshot } from '../../../src/store/kv/snapshot/snapshot-format.ts';
import { Restorer } from '../../../src/store/kv/snapshot/snapshot-restorer.ts';
import { Replica, takeChunks } from './replica.ts';

const opcodeOf = (name: string): number => commandNamed(name)?.opcode ?? Number.NaN;

const says = (code: string, text: RegExp) => (error: unknown) =>
  error instanceof KvError && error.code === code && text.test(error.message);

test('an entry of a later level ends the replica: it is never left out', () => {
  const replica = new Replica();
  replica.run('set', 'k', 'v');
  const later = encodeTimeTick(replica.nowMs, NEWEST_LEVEL + 1);
  assert.throws(
    () => replica.apply(later),
    says('batch-format', /^entry 2 is of format level \d+, .* a newer one wrote it/),
  );
});

test('so does a command that nobody here knows', () => {
  const replica = new Replica();
  replica.builder.append(9999, ['x']);
  assert.throws(() => replica.applyBuilt(), says('batch-format', /^entry 1 holds command number 9999, /));
});

test('a snapshot of a later level is refused by its first bytes', () => {
  const [chunk = new Uint8Array()] = takeChunks(new Replica().machine, 1_000_000);
  new DataView(chunk.buffer, chunk.byteOffset).setUint32(4, NEWEST_LEVEL + 1, true);
  assert.throws(() => new Restorer().push(chunk), says('snapshot-format', /a newer one wrote it/));
});

test('the level of a command follows from its opcode', () => {
  const levels = {
    get: 1,
    scard: 1,
    'raft.session': 1,
    'raft.version': 1,
    zadd: 2,
    'raft.unmove': 2,
    hexpire: 3,
    xackdel: 3,
    increx: 4,
  };
  for (const [name, level] of Object.entries(levels)) assert.is(levelOfOpcode(opcodeOf(name)), level, name);
  for (const { name, opcode } of COMMANDS)
    assert.ok(
      levelOfOpcode(opcode) <= NEWEST_LEVEL,
      `${name} needs the next format level: see docs/releases.md`,
    );
});

test('below its level a command is refused, and the word says what is missing', () => {
  const store = { level: () => FIRST_LEVEL };
  const set = commandNamed('set');
  assert.ok(set !== undefined && levelRefusal(set, store) === null);
  const refusal = levelRefusal({ name: 'later', opcode: opcodeOf('zadd') }, store);
  assert.match(
    refusal?.text ?? '',
    /^ERR 'later' needs level 2 and this cluster is at level 1 until all its hosts/,
  );
  const second = { level: () => 2 };
  assert.is(levelRefusal({ name: 'later', opcode: opcodeOf('zadd') }, second), null);
  assert.match(
    levelRefusal({ name: 'latest', opcode: opcodeOf('hexpire') }, second)?.text ?? '',
    /^ERR 'latest' needs level 3 and this cluster is at level 2 /,
  );
});

test('a replica rises with the first batch of a level, by the log, and writes its snapshots at it', () => {
  const replica = new Replica(undefined, FIRST_LEVEL);
  const early = new BatchBuilder().finish(1, 1, 1, FIRST_LEVEL);
  replica.apply(early);
  assert.is(levelOf(early), FIRST_LEVEL);
  assert.is(replica.machine.level, FIRST_LEVEL);
  assert.is(levelOfSnapshot(takeChunks(replica.machine, 100)[0] ?? new Uint8Array(8)), FIRST_LEVEL);
  replica.apply(encodeTimeTick(replica.nowMs, NEWEST_LEVEL));
  assert.is(replica.machine.level, NEWEST_LEVEL);
  assert.is(levelOfSnapshot(takeChunks(replica.machine, 100)[0] ?? new Uint8Array(8)), NEWEST_LEVEL);
});

test('from level 3 on XSETID does not go back behind a deleted entry', () => {
  for (const [level, expected] of [
    [2, OK],
    [3, error('ERR The ID specified in XSETID is smaller than current max_deleted_entry_id')],
  ] as const) {
    const replica = new Replica(undefined, level);
    for (const id of ['1-1', '1-2', '1-3']) replica.run('XADD', 's', id, 'f', 'v');
    replica.run('XDEL', 's', '1-2', '1-3');
    assert.equal(replica.run('XSETID', 's', '1-2'), expected);
  }
});

test.run();
