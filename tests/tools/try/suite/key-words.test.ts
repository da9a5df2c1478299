/**
 * Tests that neither random ids nor the data of a loop split one line of a program into several call sites.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../../../src/base/random.ts';
import { callsIn } from '../../../../tools/try/search/calls.ts';
import { Sites, widePattern } from '../../../../tools/try/search/sites.ts';
import { keyFormOf } from '../../../../tools/try/verdict/findings/text-form.ts';
import { Recording } from '../verdict/findings/recording.ts';

/** Returns a GET of each key, all from one line. A key that begins with `+` is in the pipeline of the call before it. */
function getsOf(...keys: readonly string[]) {
  const recording = new Recording();
  for (const key of keys) recording.call(0, `get ${key.replace(/^\+/, '')}`);
  return callsIn(
    recording.events.map((event, at) => ({
      ...event,
      source: 'shop.js:1',
      origin: { process: '1', id: `1.${at}`, after: [], joinsBatch: keys[at]?.startsWith('+') === true },
    })),
  );
}

/** Returns the labels of the sites after these runs. */
function labelsAfter(isSuite: boolean, ...runs: readonly (readonly string[])[]): readonly string[] {
  const sites = new Sites(isSuite);
  for (const keys of runs) sites.of(getsOf(...keys));
  return sites.all.map(({ label }) => label);
}

test('nearly all ids of ten letters or digits count as ids', () => {
  const random = new Random(1);
  const alphabet = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789';
  const ids = Array.from({ length: 1000 }, () =>
    Array.from({ length: 10 }, () => alphabet[random.below(alphabet.length)]).join(''),
  );
  assert.ok(ids.filter(id => widePattern(id) !== '*').length < 30);
  assert.equal([widePattern('job:dGbzQehXPj'), keyFormOf('job:dGbzQehXPj')], ['job:*', 'job:#']);
});

test('names in camel case are no ids', () => {
  const key = 'userID:HTTPCache:myAPIKey:getUserById:iOS:jobA:EG-user:OAuthToken:rateLimitTTL';
  assert.equal([widePattern(key), keyFormOf(key)], [key, key]);
});

test('an id without a digit is no namespace', () => {
  assert.equal(labelsAfter(false, ['app:ISPtzRuN:name', 'app:K6Dy2COS:name']), ['GET app:*:name']);
});

test('a word that differs in each run of a test is an id, and the site of its first run is dropped', () => {
  const runs = ['apple', 'pear', 'plum'].map(word => [`shop:${word}:stock`]);
  assert.equal(labelsAfter(true, ...runs), ['GET shop:*:stock']);
});

test('a word that stays keeps its site, and so does a new key of another form', () => {
  const runs = [['user:admin:name'], ['user:admin:name', 'user:pear:name', 'dead:letters']];
  assert.equal(labelsAfter(true, ...runs), ['GET user:admin:name', 'GET user:*:name', 'GET dead:letters']);
});

test('namespaces of one line are one site only if a pipeline mixes them', () => {
  assert.equal(labelsAfter(true, ['app:user:1', 'app:cart:1']), ['GET app:user:*', 'GET app:cart:*']);
  assert.equal(labelsAfter(true, ['tag:red:1', '+tag:blue:1', '+key:1', 'tag:green:1']), [
    'GET tag:*',
    'GET key:*',
  ]);
});

test.run();
