/**
 * Tests what `raftkv try` does with tests that cannot be repeated, that hang, or whose client does not survive a fault.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { TryResult } from '../../../../tools/try/session/try-result.ts';
import { inLongForm } from '../../../helpers/long-form.ts';
import { hasRunners, programFile } from '../../../helpers/packed-project.ts';
import { inProject } from './project.ts';

const test = suite('single tests');
const REPLIES = '--nodes 1 --faults reply';
/** Makes the client forget its unanswered calls when it reconnects, as ioredis 6.0 does without `autoResendUnfulfilledCommands`. */
const LOSES_CALLS = "redis.on('connect', () => { redis.prevCommandQueue = null; });\n";
const COMMAND = '"$NODE" shop.test.js';

const projectWith = (library: string, tests: string, options = '{}'): Readonly<Record<string, string>> => ({
  'shop.js': library,
  'shop.test.js': `const assert = require('node:assert/strict');
const { test, after, beforeEach } = require('node:test');
const shop = require('./shop.js');
const redis = new (require('ioredis'))(process.env.REDIS_URL, ${options}).on('error', () => {});
after(() => redis.disconnect());
require('node:fs').appendFileSync('loads', '.');
${tests}`,
});

const openFindings = ({ findings }: TryResult): readonly string[] =>
  findings.flatMap(({ status, kind, test: name }) => (status === 'risk' ? [] : `${status} ${kind} ${name}`));

/** A short timeout of a test must not include the time that its client needs to connect. */
const CONNECTS_FIRST = `beforeEach(() => redis.status === 'ready' || require('node:events').once(redis, 'ready'));\n`;

const TWO_WRITES = `exports.mark = redis => redis.set('mark', 1);
exports.add = redis => redis.rpush('jobs', 'a');`;

test('tests that pass only once in a process share the runs of the command', () => {
  const names = ['a', 'b', 'c', 'd', 'e', 'f'];
  const library = names.map(name => `exports.${name} = redis => redis.set('${name}', 1);`).join('\n');
  const tests = `const seen = new Set();
for (const name of ${JSON.stringify(names)})
  test(name, async () => { assert.ok(!seen.has(name)); seen.add(name); await shop[name](redis); });`;
  return inProject(projectWith(library, tests), async project => {
    const { verdict, coverage, suite: about } = await project.try(REPLIES, COMMAND);
    assert.equal(
      [verdict, coverage?.faults, about?.leftOut],
      ['pass', { planned: 6, tried: 6, missed: 0 }, []],
    );
    // Alone, each of the six tests would need four processes.
    assert.ok(project.read('loads').length <= 12, project.read('loads'));
  });
});

inLongForm(test)(
  'a call that the program makes only once in a process gets its fault in a new process',
  () => {
    const library =
      "let isKnown; exports.add = async redis => { isKnown ??= await redis.rpush('jobs', 'a'); };";
    return inProject(projectWith(library, "test('adds', () => shop.add(redis));"), async project => {
      assert.equal(openFindings(await project.try(REPLIES, COMMAND)), [
        'fail sent-twice shop.test.js > adds',
      ]);
    });
  },
);

inLongForm(test)('a dropped call is named, however many calls come after it', () => {
  const tests = `const other = redis.duplicate();
after(() => other.disconnect());
test('marks', { timeout: 3000 }, () => Promise.all([shop.mark(redis), ...Array.from({ length: 100 }, () => other.ping())]));`;
  return inProject(projectWith(TWO_WRITES, LOSES_CALLS + tests), async project => {
    const [first] = (await project.try(`${REPLIES} --runs 1`, COMMAND)).findings;
    assert.equal([first?.kind, first?.isDroppedCall], ['hang', true]);
  });
});

inLongForm(test)('the body of a test that has timed out cannot fail a later run', () => {
  const library = `exports.mark = async redis => {
  if (await redis.set('mark', 1).catch(() => null)) return;
  await new Promise(done => setTimeout(done, 6000));
  require('node:fs').appendFileSync('loads', 'late');
};`;
  const tests = `${CONNECTS_FIRST}test('marks', { timeout: 1000 }, () => shop.mark(redis));`;
  return inProject(projectWith(library, tests, '{ maxRetriesPerRequest: 0 }'), async project => {
    const { verdict, findings } = await project.try(`${REPLIES} --runs 1`, COMMAND);
    assert.equal([verdict, findings[0]?.rule], ['pass', 'test-failed']);
    assert.not.match(project.read('loads'), 'late');
  });
});

inLongForm(test)('the calls of a broken handshake are not taken for dropped calls', () => {
  const library = `exports.mark = async redis => {
  await redis.set('mark', 1);
  if (redis.hasBroken) await new Promise(done => setTimeout(done, 2500));
};`;
  const tests = `redis.on('close', () => { redis.hasBroken = true; });
test('marks', { timeout: 2000 }, () => shop.mark(redis));`;
  const files = { ...projectWith(library, tests), 'a.chaos': 'nodes 1\nclients cause outage at next set\n' };
  return inProject(files, async project => {
    const { findings } = await project.try('--script a.chaos --test marks', COMMAND);
    assert.equal([findings[0]?.rule, findings[0]?.isDroppedCall], ['test-failed', undefined]);
  });
});

test('a client that gives up after a fault does not fail the later tests', () => {
  const tests = "test('marks', () => shop.mark(redis)); test('adds', () => shop.add(redis));";
  return inProject(projectWith(TWO_WRITES, tests, '{ retryStrategy: null }'), async project => {
    const { verdict, coverage, failedSites, suite: about } = await project.try(REPLIES, COMMAND);
    assert.equal([verdict, coverage?.faults.tried, about?.leftOut], ['pass', 2, []]);
    assert.equal(
      failedSites.map(({ site, symptom }) => `${site} ${symptom}`),
      ['SET mark error', 'RPUSH jobs error'],
    );
  });
});

test('a test that hangs ends at its own timeout', () => {
  const tests = `${CONNECTS_FIRST}test('marks', { timeout: 1500 }, () => shop.mark(redis));`;
  return inProject(projectWith(TWO_WRITES, LOSES_CALLS + tests), async project => {
    const result = await project.try(REPLIES, COMMAND);
    assert.equal(openFindings(result), ['fail hang shop.test.js > marks']);
    assert.match(result.output, 'timed out after 1500ms');
  });
});

(hasRunners() ? test : test.skip)(
  'a test that hangs is abandoned inside its runner before a long timeout',
  () => {
    const files = projectWith(TWO_WRITES, `${LOSES_CALLS}it('marks', () => shop.mark(redis));`);
    const own = files['shop.test.js']?.replace(/.*node:test.*/, '') ?? '';
    return inProject({ ...files, 'shop.test.js': own }, async project => {
      const mocha = `"$NODE" ${programFile('mocha/bin/mocha.js')} --timeout 600000 shop.test.js`;
      const result = await project.try(REPLIES, mocha);
      assert.equal(openFindings(result), ['fail hang shop.test.js > marks']);
      assert.match(result.output, 'it made no further call');
      assert.is(project.read('loads'), '..');
    });
  },
);

inLongForm(test)(
  'after one call was stuck for good, the next stuck call ends its test before the timeout',
  () => {
    // The pause is no stuck call. It also makes the test so slow that silence alone would not end it before its timeout.
    const tests = `${CONNECTS_FIRST}test('marks', { timeout: 1000 }, () => shop.mark(redis));
test('adds', { timeout: 5900 }, async () => { await new Promise(done => setTimeout(done, 600)); await shop.add(redis); });`;
    return inProject(projectWith(TWO_WRITES, LOSES_CALLS + tests), async project => {
      const result = await project.try(REPLIES, COMMAND);
      assert.equal(openFindings(result), ['fail hang shop.test.js > marks', 'fail hang shop.test.js > adds']);
      assert.match(result.findings[1]?.text ?? '', /^RPUSH jobs.*it made no further call/);
    });
  },
);

test('a program whose own timeout ends a stuck call does not hang', () => {
  const library =
    "exports.mark = redis => Promise.race([redis.set('mark', 1), new Promise(done => setTimeout(done, 1000).unref())]);";
  return inProject(
    projectWith(library, `${LOSES_CALLS}test('marks', () => shop.mark(redis));`),
    async project => {
      assert.equal(openFindings(await project.try(REPLIES, COMMAND)), []);
    },
  );
});

const GIVES_UP = '{ maxRetriesPerRequest: 0 }';
const READS = `${CONNECTS_FIRST}test('reads', () => { require('node:fs').appendFileSync('runs', '.'); return shop.read(redis); });`;

test('an error that the process has survived once needs no further run without faults', () => {
  const keys = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
  const library = `exports.read = async redis => {\n${keys.map(key => `await redis.get('${key}');\n`).join('')}};`;
  return inProject(projectWith(library, READS, GIVES_UP), async project => {
    const { failedSites } = await project.try(REPLIES, COMMAND);
    assert.is(failedSites.length, keys.length);
    assert.ok(project.read('runs').length < 2 * keys.length, project.read('runs'));
  });
});

inLongForm(test)(
  'the error of a socket that reaches a test was passed on, also if the client has sent the call again',
  () => {
    const library = `exports.read = async redis => {
  const { stream } = redis;
  await redis.get('a');
  if (stream !== redis.stream) throw Object.assign(new Error('write EPIPE'), { code: 'EPIPE' });
};`;
    return inProject(projectWith(library, READS), async project => {
      const { verdict, failedSites } = await project.try(REPLIES, COMMAND);
      assert.equal([verdict, failedSites.map(({ symptom }) => symptom)], ['pass', ['error']]);
    });
  },
);

inLongForm(test)('what a failed run leaves behind does not count against the next fault', () => {
  // The failed run spoils the second run after it. The first is the one without faults.
  const library = `let runsLeft = -1;
exports.read = async redis => {
  if (runsLeft-- === 0) throw new Error('left over');
  await redis.get('a').catch(error => { runsLeft = 1; throw error; });
  await redis.get('b');
};`;
  return inProject(projectWith(library, READS, GIVES_UP), async project => {
    const { verdict, coverage } = await project.try(REPLIES, COMMAND);
    assert.equal([verdict, coverage?.faults], ['pass', { planned: 2, tried: 2, missed: 0 }]);
  });
});

inLongForm(test)(
  'a test that sends the text of a script only in its first run is repeated in its process',
  () => {
    const library = `const text = "return redis.call('get', KEYS[1])";
const hash = require('node:crypto').createHash('sha1').update(text).digest('hex');
exports.read = redis => redis.evalsha(hash, 1, 'a').catch(() =>
  redis.eval(text, 1, 'a'));`;
    return inProject(projectWith(library, READS), async project => {
      const { verdict } = await project.try('--nodes 1 --faults reply,connect --runs 2', COMMAND);
      assert.equal([verdict, project.read('loads')], ['pass', '..']);
    });
  },
);

test('a command that is no suite gets the cost of its search before the first run under faults', () => {
  // The second run interrupts the search.
  const program = `const fs = require('node:fs');
if (fs.existsSync('ran')) process.kill(process.ppid, 'SIGINT');
fs.writeFileSync('ran', '');
const redis = new (require('ioredis'))(process.env.REDIS_URL);
(async () => {
${"await redis.set('mark', 1);\n".repeat(100)}setTimeout(process.exit, 1500);
})();`;
  return inProject({ 'long.js': program }, async project => {
    const output = await project.shell(
      'raftkv try --nodes 1 --faults reply,connect,delay -- "$NODE" long.js 2>&1',
    );
    assert.match(
      output,
      /whole command: 301 runs of [\d.]+ s, about \d+ minutes; it stops after 5 minutes, or --search-time\n {2}to narrow it, .* 0 of 301 faults/s,
    );
  });
});

inLongForm(test)('a slow test that alone reaches many sites is named before the search', () => {
  const library = `exports.mark = async redis => {\n${"await redis.set('mark', 1);\n".repeat(100)}};`;
  const tests = `test('marks', async () => {
  if (require('node:fs').readFileSync('loads').length > 1) process.kill(process.ppid, 'SIGINT');
  await shop.mark(redis);
  await new Promise(done => setTimeout(done, 1300));
});`;
  return inProject(projectWith(library, tests), async project => {
    const output = await project.shell(`raftkv try ${REPLIES} -- ${COMMAND} 2>&1`);
    assert.match(output, /shop.test.js > marks needs 100 runs of [\d.]+ s, about \d+ minutes/);
  });
});

test('a test with a costly search waits for the later tests of its file', () => {
  const library = `exports.mark = async redis => {\n${"await redis.set('mark', 1);\n".repeat(100)}};
exports.read = redis => redis.get('mark');`;
  // The fourth run of the quick test has its fault. The slow test then interrupts the search.
  const tests = `const fs = require('node:fs');
fs.appendFileSync('runs', '');
test('marks', async () => {
  if (fs.readFileSync('runs').length >= 4) process.kill(process.ppid, 'SIGINT');
  await shop.mark(redis);
  await new Promise(done => setTimeout(done, 700));
});
test('reads', () => { fs.appendFileSync('runs', '.'); return shop.read(redis); });`;
  return inProject(projectWith(library, tests), async project => {
    const { coverage } = await project.try(REPLIES, COMMAND);
    assert.equal(coverage?.faults, { planned: 101, tried: 1, missed: 0 });
  });
});

const THREE_TESTS = `test('adds more', async () => { await new Promise(done => setTimeout(done, 500)); await shop.add(redis); });
test('marks', () => shop.mark(redis)); test('adds', () => shop.add(redis));`;

test('the command of a finding repeats only its test', () =>
  inProject(projectWith(TWO_WRITES, THREE_TESTS), async project => {
    const { repeat } = await project.try(REPLIES, COMMAND);
    assert.match(repeat, "--test 'shop.test.js > adds' ");
    const again = JSON.parse(await project.shell(repeat.replace('try', 'try --json'))) as TryResult;
    assert.equal([openFindings(again), again.runs], [['fail sent-twice shop.test.js > adds'], 1]);
  }));

inLongForm(test)(
  'an accepted finding of a test no longer fails, and an unknown name of a test is refused',
  () =>
    inProject(projectWith(TWO_WRITES, THREE_TESTS), async project => {
      await project.try(`${REPLIES} --accept-all`, COMMAND);
      assert.is((await project.try(REPLIES, COMMAND)).verdict, 'pass');
      assert.match(
        await project.shell(`raftkv try --test refunds -- ${COMMAND}`),
        'no test has refunds in its name',
      );
    }),
);

inLongForm(hasRunners() ? test : test.skip)(
  'repeats in Jest neither write snapshots nor count them, and load no other file',
  () => {
    const files = {
      'shop.js': TWO_WRITES,
      'shop.test.js': `const redis = new (require('ioredis'))(process.env.REDIS_URL).on('error', () => {});
afterAll(() => redis.disconnect());
test('marks', async () => expect(await require('./shop.js').mark(redis)).toMatchSnapshot());`,
      'other.test.js':
        "require('node:fs').appendFileSync('loads', '.'); test('adds', () => expect(1 + 1).toMatchSnapshot());",
    };
    return inProject(files, async project => {
      const { verdict } = await project.try(
        REPLIES,
        `"$NODE" ${programFile('jest/bin/jest.js')} --ci=false --transform {}`,
      );
      assert.is(verdict, 'pass');
      assert.equal(project.read('__snapshots__/shop.test.js.snap').match(/marks \d+/g), ['marks 1']);
      assert.match(project.read('__snapshots__/other.test.js.snap'), 'adds 1');
      assert.is(project.read('loads'), '.');
    });
  },
);

test.run();
