/**
 * Tests that a released version and this version apply a batch of the same level in the same way. Both are replicas of one cluster during
 * an upgrade. Their replies must be equal too, because sessions store them.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { checkCommand } from '../../../src/store/kv/admission.ts';
import { stampTime } from '../../../src/store/kv/batch/batch.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { levelOfOpcode } from '../../../src/store/kv/level.ts';
import { DEFAULT_LIMITS } from '../../../src/store/kv/limits.ts';
import type { StateMachine } from '../../../src/store/kv/state-machine.ts';
import { triesOf } from '../../helpers/long-form.ts';
import { releasedBuild } from '../../helpers/released-build.ts';
import { releasesToTry } from '../../helpers/releases.ts';
import { RandomProgram } from '../lua/random-program.ts';
import { seededDraw } from './random/random.ts';
import { randomCommands } from './random/random-commands.ts';
import { Replica, START_MS, type Words } from './replica.ts';

const SEED = 7;
const COMMANDS = triesOf(40_000);

const bytesOf = (hex: string): string => Buffer.from(hex, 'hex').toString('latin1');
/** Dumps of a set, and of a hash with an expiring field. */
const SET_OF_REDIS_8 = '140f0f00000003008161028162020c01ff0e00c8ed263dd35299fe';
const FIELDS_OF_REDIS_8 =
  '19f6314fa5a20100001d1d00000006008161020101f4f6314fa5a20100000981620202010001ff0e00cf6e0aea79bb1fea';

/** Commands with errors that depend on the order of the checks, and commands that some releases do not support. */
const FORMS: readonly Words[] = [
  ['bitcount', 'none', 'x', 'y'],
  ['bitcount', 'none', '-1', '-2', 'x'],
  ['set', 'text', 'abc'],
  ['bitcount', 'text', '-1', '-2', 'x'],
  ['rpush', 'list', 'a'],
  ['bitcount', 'list', 'x', 'y'],
  ['bitcount', 'list', '-1', '-2'],
  ['bitcount', 'list', '1'],
  ['scan', ''],
  ['incrbyfloat', 'wide', '1e300'],
  ['incrbyfloat', 'wide', '1'],
  ['incrbyfloat', 'wider', `1${'0'.repeat(300)}`],
  ['copy', 'text', 'other', 'db', '99999999999'],
  ['copy', 'text', 'other', 'db', '1'],
  ['copy', 'text', 'other', 'db', 'x'],
  ['copy', 'text', 'other', 'db', '0'],
  ['set', 'text', 'x', 'ifne', 'y'],
  ['set', 'text', 'x', 'ifeq', 'y', 'get'],
  ['xadd', 'entries', '1-1', 'f', 'v'],
  ['xtrim', 'entries', 'maxlen', '0', 'acked'],
  ['xadd', 'entries', 'delref', '2-1', 'f', 'v'],
  ['restore', 'later', '0', bytesOf(SET_OF_REDIS_8)],
  ['restore', 'later-fields', '0', bytesOf(FIELDS_OF_REDIS_8)],
  ['eval', "return redis.pcall('hexpire', 'h', '10', 'fields', '1', 'f')", '0'],
];

/** Scripts whose results depend on exact steps and bytes, or on state that earlier scripts have left, and changes of a long string. */
function scriptsAndLongStrings(): Words[] {
  const draw = seededDraw(SEED);
  const random = Array.from(
    { length: 150 },
    () => `local function print() end ${new RandomProgram(draw).text()} return tostring(a) .. tostring(b)`,
  );
  const endless = [
    `local x = i${'+i'.repeat(100)}`,
    'local f = function() return i end',
    'local x = ARGV[1]:rep(200) == ARGV[1]:rep(200)',
    "redis.call('setbit', 'bits', 200000 + i, 1)",
  ];
  const scripts = [
    ...random,
    ...endless.map(
      body => `for i = 1, 1e9 do ${body} if i % 50 == 0 then redis.call('set', 'reached', i) end end`,
    ),
    'return tostring(redis.call) .. tostring({})',
    'return coroutine.wrap(function() return ARGV[1] end)()',
  ];
  return [
    ...scripts.flatMap(script => ['one', 'two'].map(word => ['eval', script, '0', word])),
    ['setrange', 'long', '40000', 'abc'],
    ['bitfield', 'long', 'set', 'u8', '#40000', '97'],
    ['bitfield', 'long', 'overflow', 'fail', 'incrby', 'u2', '400000', '7', 'get', 'u16', '#20000'],
    ['append', 'long', 'def'],
    ['setbit', 'long', '16383', '1'],
    ['bitpos', 'long', '1'],
    ['get', 'long'],
  ];
}

type Release = Pick<StateMachine, 'apply' | 'hash'>;

for (const { commit, level } of releasesToTry(1)) {
  const released = releasedBuild(commit);
  const withHistory = released === null ? test.skip : test;
  if (released === null) process.stdout.write(`the history does not reach back to ${commit}: not tried\n`);

  withHistory(`a batch of level ${level} leaves the same state in a replica of ${commit}`, async () => {
    const file = ['kv', 'store/kv']
      .map(folder => join(dirname(released ?? ''), '..', folder, 'state-machine.js'))
      .find(path => existsSync(path));
    assert.ok(file !== undefined);
    const { StateMachine: Released } = (await import(pathToFileURL(file).href)) as {
      readonly StateMachine: new () => Release;
    };
    const old = new Released();
    const replica = new Replica({ ...DEFAULT_LIMITS, script: { steps: 50_000, bytes: 2 ** 20 } }, level);
    const { builder, machine } = replica;
    let sequence = 0;
    const apply = (what: string): void => {
      sequence += 1;
      const data = builder.finish(1, 1, sequence, level);
      stampTime(data, START_MS + 40 * sequence);
      const { replies } = old.apply(sequence, 1, data.slice());
      assert.equal(replica.apply(data).replies, replies, what);
      assert.is(machine.hash(), old.hash(), what);
    };
    builder.append(commandNamed('raft.session')?.opcode ?? 0, []);
    apply('a session');
    for (const words of [
      ...FORMS,
      ...(level >= 4 ? scriptsAndLongStrings() : []),
      ...randomCommands(SEED, COMMANDS),
    ]) {
      const [name = '', ...args] = words;
      const command = commandNamed(name);
      if (command === undefined || levelOfOpcode(command.opcode) > level) continue;
      if (checkCommand(command, args) !== null) continue;
      builder.once(1, sequence);
      builder.append(command.opcode, args);
      apply(words.join(' '));
    }
    assert.ok(sequence > COMMANDS / 10, `${sequence} commands`);
  });
}

test.run();
