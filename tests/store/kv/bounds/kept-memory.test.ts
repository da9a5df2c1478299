/**
 * Tests that data and replies keep no more memory alive than the limits count. The commands run in a thread whose heap is smaller than the strings
 * and tables that they create on the way.
 *
 * @module
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Words } from '../replica.ts';

/** Returns the beginning of the last reply. All commands are one entry, except those that a full entry defers. */
async function lastReply(commands: readonly Words[], heapMb = 40): Promise<string> {
  const source = `
    const { Replica } = await import(${JSON.stringify(new URL('../replica.ts', import.meta.url).href)});
    const { parentPort, workerData } = await import('node:worker_threads');
    const replica = new Replica();
    const runRest = commands => {
      const replies = replica.runAll(commands);
      const done = replies.findIndex(reply => reply?.text?.startsWith('BUSY'));
      return done < 0 ? JSON.stringify(replies.at(-1)).slice(0, 200) : commands.slice(done);
    };
    let rest = workerData;
    while (typeof rest !== 'string') rest = runRest(rest);
    parentPort.postMessage(rest);`;
  const worker = new Worker(new URL(`data:text/javascript,${encodeURIComponent(source)}`), {
    workerData: commands,
    resourceLimits: { maxOldGenerationSizeMb: heapMb },
  });
  const [reply] = (await once(worker, 'message')) as [string];
  return reply;
}

const each = (make: (at: number) => readonly Words[], count = 14): Words[] =>
  Array.from({ length: count }, (_, at) => make(at)).flat();
/** `part` is a short part of a string of 4 MiB. */
const PART = "local s = 'x' for i = 1, 22 do s = s .. s end local part = s:sub(1, 20) ";
const TEXT = 'x'.repeat(20);

test('a stored part of a long string, and a part in a reply or an error, need only their own memory', async () => {
  const uses = ["redis.call('rpush', 'l', part)", 'return {{part}}', 'error(part)', 'return {ok = part}'];
  const commands = uses.flatMap(use => each(() => [['eval', PART + use, '0']]));
  assert.is(await lastReply([...commands, ['lindex', 'l', '-1']]), `"${TEXT}"`);
});

test('a key that is a part of a long string does not keep that string', async () => {
  const script = (at: number): string => `${PART}local key = s:sub(1, ${20 + at}) `;
  const reads = each(at => [['eval', `${script(at)}redis.call('exists', key)`, '0']], 28);
  const expiring = "redis.call('hset', key, 'f', 'v') redis.call('hexpire', key, 100, 'fields', 1, 'f')";
  const writes = each(at => [['eval', script(at) + expiring, '0']]);
  assert.is(await lastReply([...reads, ...writes, ['dbsize']]), '14');
});

test('a function that was translated keeps neither an evicted script nor the text of `loadstring`', async () => {
  const callOften = 'for i = 1, 200 do f() end';
  const loading = `${PART}local f = loadstring("return '${TEXT}' --" .. s) ${callOften}`;
  assert.is(await lastReply([...each(() => [['eval', loading, '0']]), ['dbsize']]), '0');
  // The cache of compiled scripts holds about six of these.
  const long = (at: number): string =>
    `local function f() end ${callOften} local x = ${at} ${'x = x + 1 '.repeat(4000)}`;
  assert.is(await lastReply([...each(at => [['eval', long(at), '0']], 60), ['dbsize']], 64), '0');
});

test('the reply of GETRANGE does not keep a replaced value', async () => {
  const commands = each(
    () => [
      ['eval', `${PART}redis.call('set', 'k', s:sub(1, 9e5))`, '0'],
      ['getrange', 'k', '0', '19'],
    ],
    50,
  );
  assert.is(await lastReply(commands), `"${TEXT}"`);
});

test('a field that stays of a restored hash does not keep the whole dump', async () => {
  // A dump would compress a repeated text.
  const large = randomBytes(900_000).toString('latin1');
  const restore =
    "redis.call('restore', KEYS[1], 0, redis.call('dump', 'h')) redis.call('hdel', KEYS[1], 'large')";
  const copies = each(at => [['eval', restore, '1', `copy${at}`]], 60);
  const commands = [['hset', 'h', 'small', TEXT, 'large', large], ...copies, ['hget', 'copy59', 'small']];
  assert.is(await lastReply(commands), `"${TEXT}"`);
});

test('bitmaps that a command has read whole, or has copied, take their size once', async () => {
  const fill = "for at = 0, 16e6, 16384 do redis.call('setbit', KEYS[1], at, 1) end";
  const commands = each(
    at => [
      ['eval', fill, '1', `b${at}`],
      at % 2 === 0 ? ['copy', `b${at}`, 'copy', 'replace'] : ['bitop', 'not', 'copy', `b${at}`],
    ],
    24,
  );
  assert.is(await lastReply([...commands, ['bitcount', 'b0']], 80), '977');
});

test('libraries keep none of their variables, also while FUNCTION LIST runs their code', async () => {
  const library = (at: number): string =>
    `#!lua name=l${at}\n${PART}redis.register_function(s:sub(1, 20 + ${at}), function() return s end)`;
  const commands = each(at => [['function', 'load', library(at)]]);
  assert.match(await lastReply([...commands, ['function', 'list']]), TEXT);
});

test('an entry does not hold all replies of many short lists', async () => {
  const script = 'local t = {} for i = 1, 17 do t = {t, t} end return t';
  assert.match(
    await lastReply(
      each(() => [['eval', script, '0']], 8),
      128,
    ),
    '[[[[',
  );
});

test.run();
