/**
 * Checks that only the command table says what commands do. A list of command names elsewhere goes wrong with the next new command.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'uvu';
import { COMMANDS } from '../src/store/kv/commands/all-commands.ts';

const ROOT = new URL('..', import.meta.url);
/** A read-only variant is a second spelling of its command, and the names with a dot are raftkv's own. */
const NAMES: ReadonlySet<string> = new Set(
  COMMANDS.map(({ name }) => name).filter(name => !/_ro$|\./.test(name)),
);
/** The table, its generated lists, the results of released format levels, and the harness, whose models must stay independent. */
const EXEMPT = /^src\/(store\/kv\/(commands|old-levels)\/|base\/command-names\.ts|harness\/)/;

/** The lists that no row could replace: the file, the names (`*`: any), and the reason. */
const ALLOWED: readonly (readonly [file: string, names: string, reason: string])[] = [
  ['src/cli/remote/printed-reply.ts', '*', 'how Redis 7 prints the replies of RESP3'],
  ['src/cluster/chaos/language/commands/kv.ts', 'del scan', 'verbs of the chaos language'],
  ['src/cluster/chaos/export/recorded-lines.ts', 'xautoclaim xclaim xreadgroup', 'words of printed lines'],
  ['src/cluster/chaos/export/recorded-replies.ts', 'memory object', 'replies about the server'],
  ['src/cluster/gateway/batching/segment.ts', 'script select', 'what Redis counts as data'],
  ['src/cluster/gateway/commands/key-specifications.ts', 'get set', 'the option GET of SET'],
  ['src/explain/view/short-command.ts', 'append incr set', 'short forms for the cells of a log'],
  ['src/store/engine/etcd/supported-commands.ts', 'fcall function', 'what the etcd engine lacks'],
  ['src/store/kv/key-event-names.ts', 'expire set', 'names of events'],
  ['tools/lab/page/picture/commands.ts', '*', "short forms of the lab's own calls"],
  ['tools/try/hooks/calls.cjs', 'eval evalsha', "runs in the user's program, without the store"],
  [
    'tools/try/proxy/shared/write-effect.ts',
    'copy flushall flushdb function move script swapdb',
    'reads their arguments for another server',
  ],
];

const namesAmong = (words: Iterable<string>): string[] =>
  [...words].map(word => word.toLowerCase()).filter(word => NAMES.has(word));
const captures = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, first = '']) => first);

/** A pattern counts only if it spells a part of a name, unlike `\w+`. */
function namesMatching(literal: string): string[] {
  const [, source = '', flags = ''] = /^\/(.*)\/(\w*)$/.exec(literal) ?? [];
  const pattern = new RegExp(source, flags.replace(/[gy]/g, ''));
  const words = source.toLowerCase().match(/[a-z]{3,}/g) ?? [];
  const isMatch = (name: string) => [name, name.toUpperCase()].some(text => text.search(pattern) === 0);
  const names = [...NAMES].filter(isMatch);
  return names.length < NAMES.size / 2 && names.some(name => words.some(word => name.includes(word)))
    ? names
    : [];
}

/** Returns the lists in a source text, each as its sorted names. */
function listsIn(source: string): string[] {
  const code = source.replace(/^\s*(\/\/|\/?\*).*$/gm, '');
  const arrays = captures(code, /\[((?:\s*'[\w.|-]+',?)+)\s*\]/g).map(list => captures(list, /'(.+?)'/g));
  const unions = captures(code, /((?:'\w+'\s*\|\s*)+'\w+')/g).map(list => captures(list, /'(.+?)'/g));
  const texts = captures(code, /['`]\s*((?:\w+[\s,|]+){2,}\w+)\s*['`]/g).map(text => text.split(/\W+/));
  const comparisons = code
    .split(/[;{}]/)
    .map(statement => captures(statement, /(?<!(?:kind|op|type) )[=!]== '(\w+)'/g));
  const cases = code
    .split(/\bswitch \(/)
    .filter(part => !/^.*(kind|op|type)\) \{/.test(part))
    .map(part => captures(part, /\bcase '(\w+)':/g));
  const objects = captures(code, /\{([^{}]*)\}/g).map(body => captures(body, /(?:^|,)\s*(\w+): /g));
  const areMostlyNames = (words: readonly string[]): boolean =>
    namesAmong(words).length > (2 / 3) * words.length;
  const lists = [
    ...[...arrays, ...unions, ...texts, ...objects].filter(areMostlyNames),
    ...comparisons,
    ...cases,
    ...captures(code, /[\s(!](\/(?![/*\s])(?:\\.|\[(?:\\.|[^\]\n])*\]|[^/\\\n[])+\/[gimsuvy]*)[.;,)]/g).map(
      namesMatching,
    ),
  ];
  return lists
    .map(words => [...new Set(namesAmong(words))].sort())
    .filter(names => names.length > 1)
    .map(names => names.join(' '));
}

test('each usual way to list commands is found', () => {
  for (const code of [
    "const REMOVALS = new Set(['hdel', 'srem']);",
    "const REMOVALS = [\n  'HDEL',\n  'SREM',\n];",
    'const isRemoval = /^(?:hdel|s(rem))$/i.test(name);',
    "const isRemoval =\n  name === 'hdel' ||\n  name === 'srem';",
    "const REMOVALS = 'hdel srem srem'.split(' ');",
    "switch (name) { case 'hdel': case 'srem': return true; }",
    'const REMOVES = { hdel: true, srem: true };',
  ])
    assert.deepEqual(listsIn(code), ['hdel srem'], code);
  assert.deepEqual(listsIn("send(['SET', 'key', 'value', 'GET']); const isWord = /^\\w+$/.test(name);"), []);
});

test('no list of command names stands outside the command table', () => {
  const found = globSync('{src,tools,tui,workers}/**/*.{ts,tsx,js,cjs,mjs}', {
    cwd: ROOT,
    exclude: ['**/node_modules'],
  })
    .map(file => file.replaceAll('\\', '/'))
    .filter(file => !EXEMPT.test(file))
    .flatMap(file => listsIn(readFileSync(new URL(file, ROOT), 'utf8')).map(names => [file, names]))
    .filter(([file, names]) => !ALLOWED.some(row => row[0] === file && (row[1] === '*' || row[1] === names)));
  const advice =
    'put the fact into the rows (src/store/kv/execution/usage.ts), or ask src/store/kv/dry-run.ts';
  if (found.length > 0) throw new Error([advice, ...found.map(each => each.join(': '))].join('\n'));
});

test.run();
