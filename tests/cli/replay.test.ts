/** Tests that `raftkv replay` converts any trace to a page, and reports a file that is not a trace in one line. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Recording } from '../../src/explain/page/recording/page-recording.ts';
import { FIGURE_8 } from '../explain/page/figure-8.ts';
import { raftkv } from '../helpers/serve.ts';

const OLD_PAGE =
  '<!doctype html><link rel="icon" href="data:,"><style>:root{--paper: #f4f6f9; --card: #ffffff; --ink: #17202b;}</style>old';
const test = suite('replay');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-replay-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const page = join(folder, 'page.html');
const write = (name: string, content: string | Buffer): string => {
  const path = join(folder, name);
  writeFileSync(path, content);
  return path;
};
const filmIn = (html: string): Recording => {
  const [, json = ''] = /id="film">(.*?)<\/script>/s.exec(html) ?? [];
  return JSON.parse(json);
};

const GOOD: Readonly<Record<string, string | Buffer>> = {
  'plain.jsonl': FIGURE_8,
  'packed.jsonl.gz': gzipSync(FIGURE_8),
  'windows.jsonl': `\ufeff${FIGURE_8.replaceAll('\n', '\r\n')}`,
  'cut.jsonl': FIGURE_8.slice(0, -9),
  'newer.jsonl': `${FIGURE_8}{"t":5004400000001,"node":0,"ev":"dreams"}\n`,
};

for (const [name, content] of Object.entries(GOOD)) {
  test(`${name} becomes a page, in place of what was there`, () => {
    writeFileSync(page, OLD_PAGE);
    const { code, stdout, stderr } = raftkv('replay', write(name, content), '--html', page);
    assert.equal([code, stderr], [0, '']);
    assert.match(stdout, /page\.html: 5 nodes, 4\.\d s, \d+ kB/);
    assert.is(stdout.includes('incomplete and was ignored'), name === 'cut.jsonl');
    assert.is(stdout.includes('Ignored events of a newer version: dreams'), name === 'newer.jsonl');
    const html = readFileSync(page, 'utf8');
    assert.is(filmIn(html).nodes, 5);
    assert.match(html, /<title>(plain|packed|windows|cut|newer)<\/title>/);
  });
}

const BAD: Readonly<Record<string, readonly [string | Buffer, string]>> = {
  empty: ['', 'there are no events in this file'],
  'a page': ['<!doctype html>', 'line 1 is not JSON'],
  'a history': ['{"op":"get"}\n{"op":"get"}\n', 'line 1 has no t, node and ev'],
  'damaged in its middle': [FIGURE_8.replace('"ev":"vote"', '"ev":"vo'), 'is not JSON'],
  'a cut archive': [gzipSync(FIGURE_8).subarray(0, 200), 'packed by gzip, and damaged or cut'],
  'a picture': [Buffer.from([0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a]), 'line 1'],
};

for (const [name, [content, said]] of Object.entries(BAD)) {
  test(`${name}: one line, and the page that was there stays`, () => {
    writeFileSync(page, OLD_PAGE);
    const { code, stdout, stderr } = raftkv('replay', write('bad', content), '--html', page);
    assert.equal([code, stdout], [2, '']);
    assert.match(stderr, said);
    assert.is(stderr.trim().split('\n').length, 1);
    assert.is(readFileSync(page, 'utf8'), OLD_PAGE);
  });
}

test('what cannot be read or written is told', () => {
  const trace = write('plain.jsonl', FIGURE_8);
  const isNot = (said: string, ...words: readonly string[]) =>
    assert.match(raftkv('replay', ...words).stderr, said);
  isNot('no such file', join(folder, 'none'), '--html', page);
  isNot('is not a page', trace, '--html', trace);
  assert.is(readFileSync(trace, 'utf8'), FIGURE_8);
  mkdirSync(join(folder, 'directory'));
  isNot('found a folder', trace, '--html', join(folder, 'directory'));
  isNot('--title needs --html', trace, '--title', 'x');
});

test('without a page the trace opens in the terminal program', () => {
  const { code, stdout } = raftkv('replay', write('plain.jsonl', FIGURE_8));
  assert.is(code, 0);
  assert.match(stdout, 'leader');
});

test('a script becomes a page with its comments and its verdict', () => {
  const script = write(
    'small.chaos',
    '# One <b>write</b>.\nnodes 3\nwait until converged\nput a 1   # it is written\nexpect value of a is 1\n',
  );
  const { code, stdout } = raftkv('run', script, '--html', page);
  assert.is(code, 0, stdout);
  const html = readFileSync(page, 'utf8');
  assert.match(html, '1 expectation held');
  const notes = filmIn(html).moments.flatMap(([, , told = []]) => told);
  const captions = notes.filter(([kind]) => kind === 'caption').map(([, , text]) => text);
  assert.equal(captions, ['it is written', ''], 'a comment beside a command ends with it');
  assert.not.ok(
    notes.some(([, , text]) => text === 'stopped'),
    'the end of the program is none of its story',
  );
  const failing = write('failing.chaos', 'nodes 3\nwait until converged\nexpect value of a is 2\n');
  assert.is(raftkv('run', failing, '--html', page).code, 1);
  assert.match(readFileSync(page, 'utf8'), /class="verdict fail"/);
  assert.is(raftkv('run', script, failing, '--html', page).code, 2);
  assert.ok(existsSync(page));
});

test.run();
