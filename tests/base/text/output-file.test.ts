/** Tests output files. No other file is lost, and an unwritable file is reported before the work starts. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { type OutputKind, outputFile, reportFolder } from '../../../src/base/text/output-file.ts';
import { raftkv } from '../../helpers/serve.ts';

const test = suite('files to write');

const folder = mkdtempSync(join(tmpdir(), 'raftkv-output-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const SAMPLES: Readonly<Record<OutputKind, string>> = {
  page: '<!doctype html><html lang="en"><head><link rel="icon" href="data:,"><style>:root{--paper: #fff}',
  trace: '{"t":12,"node":-1,"ev":"caption","text":"x"}\n',
  history: '{"client":3,"op":"get"}\n',
  calls: '{"kind":"opened","atMs":1799122178974,"node":0}',
  ready: 'ready: 3 nodes on ports 5001 to 5003',
  plan: '{\n  "version": 2,\n  "mutant": null\n}\n',
  schedule: '# raftkv try --script x -- node y\nnodes 3\n',
  failure: '# raftkv run x --node y\nnodes 3\n',
  summary: '{\n  "script": "x",\n  "ok": true\n}\n',
  junit: '<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="raftkv try" tests="1">\n',
  recording: 'nodes 3\nseed 7\nput a 1\n',
  screen: '{"version":2,"width":80}\n',
};
const KINDS = Object.keys(SAMPLES) as readonly OutputKind[];

test('a file is only written over by one of its kind, or when it is empty', () => {
  const path = join(folder, 'there');
  const isTaken = (kind: OutputKind): boolean => {
    try {
      return outputFile(path, kind) === path;
    } catch {
      return false;
    }
  };
  for (const there of KINDS) {
    writeFileSync(path, SAMPLES[there]);
    assert.equal(KINDS.filter(isTaken), [there]);
  }
  for (const other of [
    'nodes 3\nput a 1\n',
    'port_start: 7000\n',
    '{"my":"notes"}',
    '<!doctype html><title>mine</title>',
    '\0\x01',
  ]) {
    writeFileSync(path, other);
    assert.equal(KINDS.filter(isTaken), [], JSON.stringify(other));
  }
  writeFileSync(path, '');
  assert.equal(KINDS.filter(isTaken), KINDS);
  assert.is(outputFile('/dev/null', 'trace'), '/dev/null');
});

test('a folder that is missing, or stands where the file shall be, is named', () => {
  assert.throws(() => outputFile(join(folder, 'no', 'page.html'), 'page'), /there is no folder .*no$/);
  assert.throws(() => outputFile(folder, 'page'), /found a folder/);
  assert.is(reportFolder(join(folder, 'new', 'report')), join(folder, 'new', 'report'));
});

test('a report takes the place of an older one, but of no summary.json of somebody else', () => {
  const report = join(folder, 'report');
  mkdirSync(report);
  writeFileSync(join(report, 'summary.json'), SAMPLES.summary);
  assert.is(reportFolder(report), report);
  writeFileSync(join(report, 'summary.json'), '{"name":"thesis"}');
  assert.throws(() => reportFolder(report), /summary\.json: this file is there already/);
});

test('every command that writes refuses before it begins, and leaves the file as it was', () => {
  const script = join(folder, 'mine.chaos');
  const text = '# by hand\nnodes 3\nput a 1\n';
  writeFileSync(script, text);
  for (const words of [
    ['run', '--html', script, script],
    ['run', '--trace', script, script],
    ['run', '--report', script, script],
    ['test', 'static', '--history', script],
    ['sim', '--seed', '1', '--save', script],
    ['sim', '--seed', '1', '--trace', script],
    ['serve', '--memory', '--trace', script],
    ['try', '--save', script, '--', 'true'],
    ['replay', script, '--html', script],
    ['lab', '--out', script],
  ]) {
    const { code, stderr } = raftkv(...words);
    assert.is(code, 2, words.join(' '));
    assert.match(stderr, /mine\.chaos: (this file is there already|expected a folder)/, words.join(' '));
    assert.is(readFileSync(script, 'utf8'), text);
  }
});

test('a script that records does not write over another file', () => {
  const script = join(folder, 'record.chaos');
  writeFileSync(script, 'nodes 1\nrecord kept.csv\nput a 1\nrecord stop\n');
  const kept = join(folder, 'kept.csv');
  writeFileSync(kept, 'a,b\n');
  const refused = raftkv('run', script);
  assert.match(
    refused.stdout + refused.stderr,
    /kept\.csv: this file is there already and is not a recorded script/,
  );
  assert.is(readFileSync(kept, 'utf8'), 'a,b\n');
  rmSync(kept);
  for (const time of ['first', 'second']) assert.is(raftkv('run', script).code, 0, time);
  for (const file of [kept, `${kept}-2`])
    assert.match(readFileSync(file, 'utf8'), /^nodes 1\n[\s\S]*\nput a 1\n/);
});

test.run();
