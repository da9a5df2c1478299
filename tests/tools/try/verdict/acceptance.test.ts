/**
 * Tests findings that the user has accepted, by kind, command and key.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Finding } from '../../../../src/contract/calls/finding.ts';
import {
  acceptanceFor,
  acceptanceOf,
  acceptanceText,
  accepts as isAccepted,
} from '../../../../tools/try/verdict/acceptance.ts';

const finding = (names: readonly string[], ...keys: readonly string[]): Finding => ({
  kind: 'sent-twice',
  level: 'wrong',
  text: '',
  remedy: '',
  atMs: 0,
  calls: [
    {
      line: 1,
      atMs: 0,
      node: 0,
      connection: 1,
      clientName: '',
      command: '',
      names,
      keys,
      outcome: 'done',
      reply: null,
      told: null,
    },
  ],
});

const accepts = (text: string, found: Finding): boolean => {
  const acceptance = acceptanceOf(text);
  return acceptance !== null && isAccepted(acceptance, found);
};

test('a finding is accepted everywhere, for a command, or for a command and a key', () => {
  const found = finding(['xadd'], 'events:eu');
  assert.ok(accepts('sent-twice', found));
  assert.ok(accepts('sent-twice:XADD', found));
  assert.ok(accepts('sent-twice:xadd:events:eu', found));
  assert.ok(accepts('sent-twice:xadd:events:*', found));
  assert.ok(accepts('sent-twice:*:events:*', found));
  assert.not.ok(accepts('sent-twice:xadd:payments', found));
  assert.not.ok(accepts('sent-twice:lpush:events:eu', found));
  assert.not.ok(accepts('given-up', found));
  assert.ok(accepts('sent-twice:incr:Zähler', finding(['set', 'incr'], 'a', 'Zähler')));
});

test('an accepted double write covers each result of a retry on its line, but an accepted reply covers no double write', () => {
  const found = finding(['eval'], 'balance');
  const calls = found.calls.map(call => ({ ...call, source: 'pay.js:3' }));
  const codeAt = (): string => 'redis.eval(CHARGE)';
  const kinds = ['sent-twice', 'other-answer'] as const;
  const covered = kinds.map(entry =>
    kinds.filter(kind =>
      isAccepted(
        acceptanceFor({ ...found, kind: entry, calls }, null, codeAt),
        { ...found, kind, calls },
        codeAt,
      ),
    ),
  );
  assert.equal(covered, [kinds, ['other-answer']]);
});

test('the acceptance of a finding survives a moved line, another id and the other form of a script, but not another file', () => {
  const at = (source: string, name: string, key: string): Finding => {
    const found = finding([name], key);
    return { ...found, calls: found.calls.map(call => ({ ...call, source })) };
  };
  const acceptance = acceptanceFor(at('lib/a.js:3', 'evalsha', 'my jobs:17'));
  assert.equal([acceptanceText(acceptance), acceptance.file], ['sent-twice:eval:my?jobs:*', 'lib/a.js']);
  assert.ok(isAccepted(acceptance, at('lib/a.js:40', 'eval', 'my jobs:18')));
  assert.not.ok(isAccepted(acceptance, at('lib/b.js:3', 'evalsha', 'my jobs:17')));
});

test('a text that names no finding is no acceptance', () => {
  for (const text of ['', 'twice', 'sent-twice:', 'sent-twice:xadd:', ':xadd'])
    assert.is(acceptanceOf(text), null, text);
});

test.run();
