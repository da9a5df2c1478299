/** Tests the figure of a thread's memory against the resident memory that the operating system reports. */
import { execFileSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { HANG_MS } from '../../../helpers/hang-limit.ts';

const test = suite('the memory of a thread');
const MIB = 2 ** 20;
const moduleAt = (path: string): string => JSON.stringify(new URL(path, import.meta.url).href);

/** Each command adds about 2 KiB. */
const COMMANDS = {
  string: "['set', 'k' + at, text]",
  'long key': "['set', text, 'v']",
  list: "['rpush', 'k' + (at >> 4), text]",
  hash: "['hset', 'k' + (at >> 4), 'f' + at, text]",
  set: "['sadd', 'k' + (at >> 4), text]",
  'sorted set': "['zadd', 'k' + (at >> 4), String(at), text]",
  stream: "['xadd', 'k' + (at >> 4), '*', 'f', text]",
};

/** Fills a store in a new process, whose heap has no free pages from other tests. */
function measure(command: string): { figure: number; resident: number; afterFlush: number } {
  const program = `
    import { setImmediate as nextTurn } from 'node:timers/promises';
    import { threadMemory } from ${moduleAt('../../../../src/cluster/common/threads/thread-memory.ts')};
    import { Replica } from ${moduleAt('../../../store/kv/replica.ts')};
    const replica = new Replica();
    let at = 0;
    async function after(commands) {
      for (const end = at + commands; at < end; at++) {
        const text = String(at).padStart(2000, 'x');
        replica.runAll([${command}]);
      }
      for (let round = 0; round < 3; round++) await nextTurn(gc());
      return [threadMemory().usedBytes, process.memoryUsage.rss()];
    }
    const [before, full] = [await after(5_000), await after(50_000)];
    replica.runAll([['flushall']]);
    const [empty] = await after(0);
    const [figure, resident] = full.map((bytes, at) => bytes - before[at]);
    console.log(JSON.stringify({ figure, resident, afterFlush: empty - before[0] }));`;
  const flags = ['--expose-gc', '--max-semi-space-size=1', '--input-type=module'];
  return JSON.parse(
    execFileSync(process.execPath, [...flags, '-e', program], { timeout: HANG_MS }).toString(),
  );
}

for (const [type, command] of Object.entries(COMMANDS)) {
  test(`the figure grows like the resident memory, and falls after FLUSHALL: ${type}`, () => {
    const { figure, resident, afterFlush } = measure(command);
    const found = JSON.stringify({ figure, resident, afterFlush });
    assert.ok(resident > 80 * MIB, found);
    assert.ok(figure > 0.7 * resident && figure < 1.2 * resident, found);
    assert.ok(afterFlush < 0, found);
  });
}

test.run();
