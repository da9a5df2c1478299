/**
 * Tests that a client without an `error` listener is a finding, and hides no other finding of its test.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { inLongForm } from '../../../helpers/long-form.ts';
import { hasRunners } from '../../../helpers/packed-project.ts';
import { inProject } from './project.ts';

const FILES = {
  'queue.cjs': `exports.open = async () => {
  const redis = await require('redis').createClient({ url: process.env.REDIS_URL }).connect();
  const push = id => redis.lPush('jobs', id).catch(() => redis.lPush('jobs', id));
  return { push, close: () => redis.isOpen && redis.destroy() };
};`,
  'queue.test.cjs': `require('node:test').test('queues a job', async t => {
  const queue = await require('./queue.cjs').open();
  t.after(queue.close);
  await queue.push('a');
});`,
};

(hasRunners() ? test : test.skip)('the test goes on as with a listener, and shows its second bug', () =>
  inProject(FILES, async project => {
    const { findings } = await project.try('--nodes 1 --faults reply', '"$NODE" --test queue.test.cjs');
    const failures = findings.filter(({ status }) => status === 'fail');
    assert.equal(
      failures.map(({ kind, calls, aim }) => `${kind} ${(calls[0] ?? aim)?.source}`),
      ['process-died queue.cjs:2', 'sent-twice queue.cjs:3'],
    );
  }),
);

(hasRunners() ? test : test.skip)('a listener that throws is one finding, like a missing one', () => {
  const queue = FILES['queue.cjs'].replace(
    '.connect()',
    ".on('error', error => { throw new Error(error); }).connect()",
  );
  return inProject({ ...FILES, 'queue.cjs': queue }, async project => {
    const { findings } = await project.try(
      '--nodes 1 --faults reply --runs 1',
      '"$NODE" --test queue.test.cjs',
    );
    assert.equal(
      findings.flatMap(({ status, harm }) => (status === 'fail' ? harm : [])),
      ["the client has an 'error' listener that throws", 'jobs contains a twice'],
    );
  });
});

inLongForm(hasRunners() ? test : test.skip)(
  'a listener that a test has added does not accuse the program',
  () => {
    const files = {
      'queue.cjs': FILES['queue.cjs']
        .replace('.connect()', ".on('error', () => {}).connect()")
        .replace('{ push,', '{ redis, push,'),
      'queue.test.cjs': FILES['queue.test.cjs'].replace(
        't.after(',
        "queue.redis.on('error', error => { throw error; });\n  t.after(",
      ),
    };
    return inProject(files, async project => {
      const { findings } = await project.try(
        '--nodes 1 --faults reply --runs 1',
        '"$NODE" --test queue.test.cjs',
      );
      assert.equal(
        findings.flatMap(({ kind, status }) => (kind === 'process-died' ? status : [])),
        ['risk'],
      );
    });
  },
);

const QUIET_CLIENT = `const net = require('node:net');
const connect = () => net.connect(process.env.REDIS_PORT).on('error', error => require('node:fs').appendFileSync('errors', error.code));
exports.read = () => new Promise(done => {
  const socket = connect().on('data', () => socket.removeAllListeners('close').end(done));
  socket.on('close', () => { setTimeout(() => connect().resume().unref(), 100); done(); }).write('GET a\\r\\n');
});`;

test('a long outage resets the connection of a client that tries again after its test has ended', () => {
  const tests = "require('node:test').test('reads', () => require('./client.cjs').read());";
  return inProject({ 'client.cjs': QUIET_CLIENT, 'client.test.cjs': tests }, async project => {
    await project.try('--nodes 1 --faults outage', '"$NODE" --test client.test.cjs');
    assert.match(project.read('errors'), 'ECONNRESET');
  });
});

test.run();
