/**
 * Tests that a line which sends several scripts or commands is not the place of their findings.
 *
 * @module
 */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { inLongForm } from '../../../helpers/long-form.ts';
import { inProject } from './project.ts';

const BOTH = {
  'shop.js': `const run = (redis, script) => redis.eval(script, 0);
exports.charge = redis => run(redis, "redis.call('decrby', 'balance', 30)");
exports.mail = redis => run(redis, "redis.call('rpush', 'mails', 'hello')");`,
  'main.js': `const redis = new (require('ioredis'))(process.env.REDIS_URL).on('error', () => {});
const shop = require('./shop.js');
(async () => { await shop.charge(redis); await shop.mail(redis); redis.disconnect(); })();`,
};
const SCRIPT_FILE = `exports.charge = () => {};
exports.mail = redis => redis.eval(require('node:fs').readFileSync('mail.lua', 'utf8'), 0);`;
const FLAGS = '--nodes 1 --faults reply --runs 2';

test('each script of a wrapper has its own finding, and accepting one leaves the other open', () => {
  const accepted =
    "sent-twice:eval in shop.js at `exports.charge = redis => run(redis, 'redis.call('decrby', 'balance', 30)')`";
  return inProject({ ...BOTH, 'raftkv-accepted.txt': accepted }, async project => {
    const { findings } = await project.try(FLAGS, '"$NODE" main.js');
    assert.equal(
      findings.map(({ status, calls }) => `${status} ${calls[0]?.source}`),
      ['fail shop.js:3', 'accepted shop.js:2'],
    );
  });
});

inLongForm(test)('an entry that names the wrapper still accepts its findings', () => {
  const accepted = 'sent-twice:eval in shop.js at `const run = (redis, script) => redis.eval(script, 0)`';
  return inProject({ ...BOTH, 'raftkv-accepted.txt': accepted }, async project => {
    const { verdict, findings } = await project.try(FLAGS, '"$NODE" main.js');
    assert.equal([verdict, findings.length], ['pass', 2]);
  });
});

inLongForm(test)('an entry ends when its script changes, but not when a number in the script does', () =>
  inProject(
    { ...BOTH, 'mail.lua': "redis.call('rpush', 'mails', 1)", 'shop.js': SCRIPT_FILE },
    async project => {
      await project.try(`${FLAGS} --accept-all`, '"$NODE" main.js');
      const verdicts: string[] = [];
      for (const script of ["redis.call('rpush', 'mails', 2)", "redis.call('lpush', 'mails', 1)"]) {
        await project.shell(`echo "${script}" | tr -d '\\n' > mail.lua`);
        verdicts.push((await project.try(FLAGS, '"$NODE" main.js')).verdict);
      }
      assert.equal(verdicts, ['pass', 'fail']);
    },
  ),
);

const PROMISES = {
  'shop.js': `const call = (send, ...words) =>
  new Promise((resolve, reject) =>
    send(...words).then(resolve, reject)); // such as DECRBY
const store = (redis, ttl) => (ttl ? redis.incrby('a', ttl) : redis.incr('a'));
exports.charge = redis => call(redis.decrby.bind(redis), 'balance', 30);
exports.mail = redis => call(redis.rpush.bind(redis), 'mails', 'hello');

exports.once = redis => store(redis);
exports.twice = redis => store(redis, 2);`,
  'main.js': `const redis = new (require('ioredis'))(process.env.REDIS_URL).on('error', () => {});
(async () => { for (const work of Object.values(require('./shop.js'))) await work(redis); redis.disconnect(); })();`,
};

inLongForm(test)(
  'a function that sends any command is a wrapper, whatever its comment says, and a choice between two commands is not',
  () =>
    inProject(PROMISES, async project => {
      const { findings } = await project.try('--nodes 1 --faults reply --runs 4', '"$NODE" main.js');
      assert.equal(findings.map(({ calls }) => calls[0]?.source).toSorted(), [
        'shop.js:4',
        'shop.js:4',
        'shop.js:5',
        'shop.js:6',
      ]);
    }),
);

const TRANSACTIONS = {
  ...PROMISES,
  'shop.js': `const commit = multi => multi.exec();
exports.charge = redis => commit(redis.multi().decrby('balance', 30).set('paid', 1));
exports.mail = redis => commit(redis.multi().rpush('mails', 'hello'));
exports.read = redis => commit(redis.multi().get('notice'));`,
};

inLongForm(test)('a function that executes the transactions of its callers is a wrapper', () =>
  inProject(TRANSACTIONS, async project => {
    const { findings } = await project.try('--nodes 1 --faults reply --runs 6', '"$NODE" main.js');
    const open = findings.filter(({ status }) => status === 'fail');
    assert.equal(open.map(({ calls }) => calls[0]?.source).toSorted(), ['shop.js:2', 'shop.js:3']);
  }),
);

test.run();
