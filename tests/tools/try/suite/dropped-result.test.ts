import { createRequire } from 'node:module';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../../../src/base/config/load-config.ts';

const { isResultDropped } = createRequire(import.meta.url)(shippedFile('tools/try/hooks/dropped-result.cjs'));

/** V8 names the place that `@` marks. */
const CALLS = [
  '@save(key)',
  'redis.@set(key, 1)',
  '@this.redis.set(key, 1)',
  'this.#redis!.multi().set(keys[0], ")").@exec()',
  'redis?.@set(key)',
  "redis\n  .get('a;') // {\n  .then(value => {\n    return use(value);\n  })\n  .@then(() => true)",
  "['a'].@forEach(key => redis.set(key))",
  '(await open()).@set(key)',
];
const BEFORE = [
  '',
  'count++;\n',
  'function f() {\n',
  'const a = b;\n// return\n',
  'if (a) { b() }\n',
  '/* = */ ',
];
const DROPS = ['', 'void ', 'isOn && ', 'if (a) b(); else '];
const USES = [
  'return ',
  'await ',
  'const p = ',
  'const p =\n  ',
  'all.push(',
  'f(a,\n',
  'key => ',
  'a ? ',
  'return a && ',
  '[',
];

function isDropped(marked: string): boolean {
  const lines = marked.slice(0, marked.indexOf('@')).split('\n');
  return isResultDropped(marked.replace('@', ''), lines.length, (lines.at(-1)?.length ?? 0) + 1);
}

test('a result is dropped exactly if its call is a statement', () => {
  for (const before of BEFORE)
    for (const call of CALLS)
      for (const context of [...DROPS, ...USES]) {
        const code = before + context + call;
        assert.is(isDropped(code), DROPS.includes(context), code);
      }
});

test('a statement needs no semicolon before it, and the head of a function is no call', () => {
  const codes = [
    'const a = b\nredis.@set(a)',
    'f(a)\n@save(a)',
    'if (a) redis.@set(a)',
    '}\n@async save(a) {',
    '}\nasync @save(a) {',
  ];
  assert.equal(codes.map(isDropped), [true, true, true, false, false]);
});

test.run();
