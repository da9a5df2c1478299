/**
 * Tests the undo of every write command in the table of commands. A new row is tested with its sample in `bench/loads/command-samples.ts`.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SAMPLES, sampleData, sampleWords } from '../../../../bench/loads/command-samples.ts';
import { COMMANDS } from '../../../../src/store/kv/commands/all-commands.ts';
import { DEFAULT_LIMITS } from '../../../../src/store/kv/limits.ts';
import { isLimitError } from '../../../../src/store/kv/replies/limit-errors.ts';
import { isErrorReply } from '../../../../src/store/kv/replies/reply.ts';
import { sha1 } from '../../../../src/store/kv/scripts/sha1.ts';
import { appendWords, Replica, takeChunks, type Words } from '../replica.ts';

const LIMITS = { ...DEFAULT_LIMITS, script: { steps: 10_000, bytes: 2 ** 20 } };
const ENDLESS = 'while true do end';
const WRITING = "return(redis.call('lpop',KEYS[1]))";
const LIBRARY =
  "#!lua name=writing\nredis.register_function('pop', function(keys) return redis.call('lpop', keys[1]) end)";

const DATA: readonly Words[] = [
  ...sampleData(130),
  ['script', 'load', ENDLESS],
  ['script', 'load', WRITING],
  ['function', 'load', LIBRARY],
  ...sampleWords(
    'set expiring v ex 100;hexpire hash 100 fields 1 m9;zadd names 0 a 0 b;copy string3 other db 1',
    0,
  ),
];

/** Samples for the commands whose sample of the benchmark changes nothing. */
const CHANGING: Readonly<Record<string, string>> = {
  setnx: 'setnx new v',
  msetnx: 'msetnx a 1 b 2',
  setbit: 'setbit string3 0 1',
  getex: 'getex string ex 100',
  delex: 'delex string3 ifeq abc',
  delifeq: 'delifeq string3 abc',
  pfadd: 'pfadd hll new',
  renamenx: 'renamenx list new',
  persist: 'persist expiring',
  hsetnx: 'hsetnx hash new 1',
  hpersist: 'hpersist hash fields 1 m9',
  hgetex: 'hgetex hash ex 100 fields 1 m1',
  xtrim: 'xtrim stream maxlen 10',
  xgroup: 'xgroup createconsumer stream g new',
  xack: 'xack stream g 1-0',
  xackdel: 'xackdel stream g ids 1 1-0',
  zincrby: 'zincrby zset 5 m1',
  sdiffstore: 'sdiffstore copy set set3',
  zdiffstore: 'zdiffstore copy 2 zset zset3',
  zadd: 'zadd zset 7 m0 8 new',
  zremrangebylex: 'zremrangebylex names - +',
  geoadd: 'geoadd geo 1 1 m1',
  georadius: 'georadius geo 0 0 1 km store copy',
  georadiusbymember: 'georadiusbymember geo m1 1 km store copy',
  eval: `eval ${WRITING} 1 list`,
  evalsha: `evalsha ${sha1(WRITING)} 1 list`,
  fcall: 'fcall pop 1 list',
  script: 'script flush',
  function: 'function delete writing',
  'raft.unmove': 'raft.unmove new list left left m0',
};

/** `raft.once` wraps another record, and `select` changes only its connection. `raft.unread` only counts entries. */
const WITHOUT_OWN_CHANGE = ['raft.once', 'select', 'raft.unread'];

const prepared = new Replica(LIMITS);
for (const words of DATA) prepared.run(...words);
const SNAPSHOT = takeChunks(prepared.machine, 2 ** 22);

/** Runs a transaction on the prepared data. Returns its reply, and every byte of the state after it. */
function afterTransaction(commands: readonly Words[]) {
  const replica = new Replica(LIMITS);
  replica.restore(SNAPSHOT);
  const { builder, machine } = replica;
  builder.openGroup([]);
  for (const words of commands) appendWords(builder, words);
  builder.closeGroup();
  const [reply = null] = replica.apply(builder.finish(2, 1, 1)).replies;
  return { reply, bytes: Buffer.concat(takeChunks(machine, 2 ** 22)), size: machine.byteSize };
}

const untouched = afterTransaction([['exists', 'string']]);

for (const { name } of COMMANDS.filter(
  ({ access, name }) => access === 'write' && !WITHOUT_OWN_CHANGE.includes(name),
)) {
  test(`a stopped transaction undoes ${name}`, () => {
    const sample = CHANGING[name] ?? SAMPLES[name];
    assert.ok(sample, `add a sample of ${name} to bench/loads/command-samples.ts`);
    const all = sampleWords(sample, 1);
    // The later commands of a sample would take its change back.
    const commands = all.slice(0, all.findIndex(([first]) => first === name) + 1);
    const whole = afterTransaction(commands);
    assert.ok(Array.isArray(whole.reply) && !whole.reply.some(isErrorReply), `the sample of ${name} fails`);
    assert.not.ok(
      whole.bytes.equals(untouched.bytes),
      `the sample of ${name} changes nothing: add one to CHANGING`,
    );
    const stopped = afterTransaction([...commands, ['eval', ENDLESS, '0']]);
    assert.ok(isLimitError(stopped.reply));
    assert.ok(stopped.bytes.equals(untouched.bytes), `a change of ${name} has stayed`);
    assert.is(stopped.size, untouched.size);
  });
}

test('XCLAIM claims nothing if its reply would be too large', () => {
  const replica = new Replica();
  replica.run('xadd', 'jobs', '1-0', 'data', 'x'.repeat(2 ** 20));
  replica.run('xgroup', 'create', 'jobs', 'workers', '0');
  replica.run('xreadgroup', 'group', 'workers', 'first', 'streams', 'jobs', '>');
  const before = replica.read('xpending', 'jobs', 'workers');
  assert.ok(isLimitError(replica.run('xclaim', 'jobs', 'workers', 'second', '0', ...Array(200).fill('1-0'))));
  assert.equal(replica.read('xpending', 'jobs', 'workers'), before);
});

test.run();
