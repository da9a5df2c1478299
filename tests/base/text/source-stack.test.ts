/** Tests that frames of every kind of built file lead to the right source line. The source text is the truth. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../../src/base/config/load-config.ts';
import { bugError } from '../../../src/base/text/bug-log.ts';
import { sourceStack } from '../../../src/base/text/source-stack.ts';
import { sourceLineOf } from '../../helpers/source-line.ts';

const test = suite('stacks with source lines');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-stack-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const filesIn = (built: string, name: RegExp): readonly string[] =>
  readdirSync(shippedFile(built))
    .filter(file => name.test(file))
    .map(file => shippedFile(join(built, file)));
const [NODE = ''] = filesIn('dist/threads', /^node-.*\.js$/);

/** Returns a frame at each match in a built file. The match is the name of the frame's function. */
function framesAt(file: string, pattern: RegExp): readonly string[] {
  const { href } = pathToFileURL(file);
  return readFileSync(file, 'utf8')
    .split('\n')
    .flatMap((text, line) =>
      Array.from(text.matchAll(pattern), call => `    at ${call[0]} (${href}:${line + 1}:${call.index + 1})`),
    );
}

/** Only the texts of Lua scripts have local functions. */
const FUNCTIONS = /(?<=(?<!local )\bfunction )[a-z]\w+(?=\()/g;
const BUILT = {
  'the programs': [filesIn('dist/program', /\.js$/), FUNCTIONS],
  'the thread of a runtime': [filesIn('dist/threads', /^runtime-.*\.js$/), FUNCTIONS],
  'the thread of a test store': [filesIn('dist/threads', /^test-store-.*\.js$/), FUNCTIONS],
  'the thread of a node': [[NODE], FUNCTIONS],
  'the starters of threads': [filesIn('dist/threads', /\.cjs$/), FUNCTIONS],
  'the entry for tests': [
    filesIn('dist/commonjs/tools/try/test-store/entry', /\.js$/),
    /(?<=\bfunction )[a-z]+[A-Z]\D+?(?=\()/g,
  ],
} as const;

for (const [kind, [files, pattern]] of Object.entries(BUILT)) {
  test(`each name in ${kind} stands in the line that its frame names`, () => {
    const frames = files
      .flatMap(file => framesAt(file, pattern))
      .map(sourceStack)
      .filter(frame => !frame.includes('(node_modules/'));
    assert.ok(frames.length > 10);
    for (const frame of frames) {
      const name = frame.trim().split(' ')[1] ?? '';
      assert.ok(sourceLineOf(frame).includes(name), frame);
    }
  });
}

test('a stack of the source keeps its message and names the files of the clone, and a second pass changes nothing', () => {
  const { stack = '' } = bugError({ message: 'at /app/dist/main.js:1:1', stack: '', atMs: 0 });
  const [message, first = ''] = sourceStack(stack).split('\n');
  assert.is(message, 'Error: raftkv has a bug: at /app/dist/main.js:1:1');
  assert.match(first, '(src/base/text/bug-log.ts:');
  assert.match(sourceLineOf(first), 'new Error(');
  assert.is(sourceStack(sourceStack(stack)), sourceStack(stack));
});

test('every form of a frame keeps its form', () => {
  const [frame = ''] = framesAt(NODE, /(?<=function )stepMessage/g);
  const [built, source] = [frame, sourceStack(frame)].map(text => /\((.*)\)/.exec(text)?.[1] ?? '');
  assert.match(source ?? '', /^src\/store\/raft\/step\.ts:\d+:\d+$/);
  for (const form of ['@', 'async @', 'async run (@)', 'new Log (@)', 'Object.get [as size] (@) {']) {
    const at = (place = ''): string => `Error\n    at ${form.replace('@', place)}\n    at <anonymous>`;
    assert.is(sourceStack(at(built)), at(source));
  }
});

test('a class has the name of the source', () => {
  const [frame = ''] = framesAt(NODE, /(?<=function )stepMessage/g);
  assert.match(sourceStack(frame.replace('at ', 'at _OrderedMap.')), 'at OrderedMap.stepMessage (src/');
});

/** Returns a frame of a package whose one file has this map. */
function frameOfPackage(place: string, name: string, map: string): string {
  const root = join(folder, place);
  mkdirSync(join(root, 'dist'), { recursive: true });
  writeFileSync(join(root, 'package.json'), JSON.stringify({ name }));
  writeFileSync(join(root, 'dist', 'main.js.map'), map);
  return `    at run (${join(root, 'dist', 'main.js')}:1:1)`;
}
const MAP = JSON.stringify({ version: 3, sources: ['../src/main.ts'], names: [], mappings: 'AACA' });

test('an installation may lie in any folder', () => {
  const frame = frameOfPackage(join('dist', 'Program Files (x86)', 'é'), 'raftkv-tui', MAP);
  assert.is(sourceStack(frame), '    at run (src/main.ts:2:1)');
  assert.is(sourceStack(frame.replace(/run \((.*)\)/, '$1')), '    at src/main.ts:2:1');
});

test("frames of a user's package, and frames with a missing or damaged map, stay as they are", () => {
  const stack = [
    frameOfPackage('user', 'shop', MAP),
    frameOfPackage('cut', 'raftkv-tui', MAP.slice(0, 20)),
    frameOfPackage('empty', 'raftkv-tui', MAP.replace('AACA', '')),
    `    at run (${shippedFile('dist/program/chunk-GONE.js')}:1:1)`,
    '    at run (file:///%/dist/main.js:1:1)',
    '    at listOnTimeout (node:internal/timers:581:17)',
  ].join('\n');
  assert.is(sourceStack(stack), stack);
});

test.run();
