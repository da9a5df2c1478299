import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { scriptOf } from '../../../tui/prompt/command-lines.ts';
import { mistakeIn } from '../../../tui/prompt/mistakes.ts';

const test = suite('mistakes in a typed line');

test('the column counts in the line as it was typed', () => {
  for (const line of ['put q "open', 'set q "open', 'LPUSH q "open', 'n1> get "a', '  n12>get "a'])
    assert.is(mistakeIn(line)?.column, line.length + 1, line);
  assert.throws(() => scriptOf(null, 'get a; set q "open'), /line 2, column 12:/);
});

test('a misspelled name suggests commands of the cluster, of Redis and of the terminal', () => {
  const suggested = (line: string) => mistakeIn(line)?.expected.split('perhaps ')[1]?.split(' or ') ?? [];
  assert.is(suggested('sett a 1')[0], 'set');
  assert.is(suggested('SETT a 1')[0], 'set');
  assert.is(suggested('tset')[0], 'test');
  assert.equal(suggested('hgetal h'), ['hgetall']);
  assert.equal(suggested('them dark'), ['theme']);
  assert.equal(suggested('stop 1'), ['kill']);
  assert.equal(suggested('frobnicate'), []);
});

test.run();
