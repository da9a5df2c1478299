/**
 * Tests the empty script cache with clients that do not resend a call after a broken connection.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { casesOf } from '../../../helpers/long-form.ts';
import { inProject } from './project.ts';

const PYTHON = '/usr/bin/python3';
const withPytest = spawnSync(PYTHON, ['-c', 'import pytest, redis']).status === 0 ? test : test.skip;

const hasFindings = (files: Readonly<Record<string, string>>, command: string, expected: readonly string[]) =>
  inProject(files, async project => {
    const { findings } = await project.try('--nodes 1 --faults noscript', command);
    const listed = findings.filter(({ evidence }) => evidence !== 'observation');
    assert.equal(
      listed.map(({ evidence, kind }) => `${evidence} ${kind}`),
      expected,
    );
  });

const PROOF = ['proof never-reloaded'];

const python = (handler: string): string => `import os, redis
client = redis.from_url(os.environ['REDIS_URL'])
shas = [client.script_load('return 7')]
def price():
    if not shas: shas.append(client.script_load('return 7'))
    try: return client.evalsha(shas[0], 0)
    ${handler}
`;

const HANDLERS = [
  ['never loads its script again', 'finally: pass', PROOF],
  [
    'sends its script after NOSCRIPT',
    "except redis.exceptions.NoScriptError: return client.eval('return 7', 0)",
    [],
  ],
  [
    'loads its script with the next use after NOSCRIPT',
    'except redis.exceptions.NoScriptError: shas.clear(); raise',
    [],
  ],
  [
    'fails its test after it has done without its script',
    'except redis.exceptions.NoScriptError: return client.get("price")',
    [],
  ],
  [
    'loads its script with the next use after a break',
    'except redis.ConnectionError: shas.clear(); raise',
    [],
  ],
] as const;

for (const [name, handler, expected] of casesOf(HANDLERS, 1))
  withPytest(`a program with redis-py ${name}`, () => {
    const files = {
      'shop.py': python(handler),
      'test_shop.py': 'import shop\ndef test_price():\n    assert shop.price()\n',
    };
    return hasFindings(files, `${PYTHON} -m pytest -q`, expected);
  });

const node = (
  event: string,
): string => `const redis = require('redis').createClient({ url: process.env.REDIS_URL }).on('error', () => {});
let sha;
redis.${event}('ready', () => { sha = redis.scriptLoad('return 7'); sha.catch(() => {}); });
exports.redis = redis;
exports.price = async () => redis.evalSha(await sha);`;

const NODE_TESTS = `const { test, before, after } = require('node:test'), { redis, price } = require('./shop.js');
before(async () => { await redis.connect(); await redis.ping(); });
after(() => redis.disconnect());
test('price', async () => require('node:assert').equal(await price(), 7));`;

for (const [name, event, expected] of [
  ['loads its script only at its first connect', 'once', PROOF],
  ['loads its script at each connect', 'on', []],
] as const)
  test(`a program with node-redis ${name}`, () =>
    hasFindings({ 'shop.js': node(event), 'a.test.js': NODE_TESTS }, '"$NODE" a.test.js', expected));

test.run();
