/** Tests output files. No other file is lost, and an unwritable file is reported before the work starts. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { outputFile, reportFolder } from '../../../src/base/text/output-file.ts';
import { type OutputKind, sealed } from '../../../src/base/text/output-kinds.ts';
import { PALETTE_CSS } from '../../../src/harness/report/palette.ts';
import { raftkv } from '../../helpers/serve.ts';

const test = suite('files to write');

const folder = mkdtempSync(join(tmpdir(), 'raftkv-output-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const SAMPLES: Readonly<Record<OutputKind, string>> = {
  page: `<!doctype html><html lang="en"><head><link rel="icon" href="data:,"><style>${PALETTE_CSS}`,
  trace: '{"t":12,"node":-1,"ev":"caption","text":"x"}\n',
  history: '{"client":3,"op":"get","key":"a","call_ns":1}\n',
  calls: '{"kind":"opened","atMs":1799122178974,"node":0,"connection":1}',
  ready: 'ready: 3 nodes on ports 5001–5003, leader 0, term 1, seed 7, after 1.0 s\n',
  plan: '{\n  "version": 2,\n  "mutant": null,\n  "seed": 7\n}\n',
  schedule: sealed('# raftkv try --script x -- node y\nnodes 3\n'),
  failure: sealed('# raftkv run x --node y\nnodes 3\n'),
  summary: '{\n  "writtenBy": "raftkv",\n  "ok": true\n}\n',
  junit: '<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="raftkv try" tests="1">\n',
  recording: 'nodes 3\nseed 7\nput a 1\n',
  screen: '{"version":2,"width":80,"height":24,"timestamp":1,"title":"raftkv-tui"}\n',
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
    '<!doctype html><link rel="icon" href="data:,"><style>:root{--paper: #fff}</style>',
    '{"metrics":{"checks":{"thresholds":{"rate>0.9":{"ok":true}}}}}',
    '{\n  "ok": true,\n  "seed": 1,\n  "scripts": ["build"]\n}\n',
    '{"client":"acme","op":"invoice"}\n',
    '{"event":"click","atMs":12}\n',
    '{"version": 2, "width": 80, "height": 24, "title": "my talk"}\n',
    'ready: true\n',
    '# raftkv run mine.chaos --simulated\nnodes 3\n',
    '# raftkv try --script mine.chaos -- npm test\nkill leader\n',
    SAMPLES.failure.replace('nodes 3', 'nodes 5'),
    `${SAMPLES.schedule}kill leader\n`,
  ]) {
    writeFileSync(path, other);
    assert.equal(KINDS.filter(isTaken), [], JSON.stringify(other));
  }
  writeFileSync(path, '');
  assert.equal(KINDS.filter(isTaken), KINDS);
  assert.is(outputFile('/dev/null', 'trace'), '/dev/null');
});

test('the files of earlier releases, which have no mark or checksum, are recognised', () => {
  const path = join(folder, 'earlier');
  const summaryOf = (fields: string) =>
    JSON.stringify(Object.fromEntries(fields.split(' ').map(name => [name, 1])));
  const script = { script: 'a.chaos', ok: true, seed: 1, expectations: 1, steps: 2, report: 'a/report.html' };
  const earlier: readonly (readonly [OutputKind, string])[] = [
    ['summary', summaryOf('title command store nodes clients seed history circumstances ok')],
    ['summary', summaryOf('script ok verdict notes nodes seed simulated elapsedMs expectations steps')],
    ['summary', summaryOf('ok verdict doubt failure command nodes coverage calledOff unsteady')],
    ['summary', JSON.stringify({ ok: true, scripts: [script] })],
    ['failure', '# raftkv run a.shrunk.chaos --seed 7 --simulated\nnodes 3\n'],
    ['failure', '# raftkv run a --node b\n# lost\nnodes 3\nseed 7\nworkload g-set\nworkload stop\n'],
    ['failure', SAMPLES.failure.replaceAll('\n', '\r\n')],
    ['schedule', '# raftkv try --script a -- npm test\n# A reply was lost.\nnodes 1\nseed 7\n'],
  ];
  for (const [kind, text] of earlier) {
    writeFileSync(path, text);
    assert.is(outputFile(path, kind), path);
  }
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

test('a report replaces no numbered file of somebody else', () => {
  for (const name of ['calls-2.jsonl', 'history-cell-1-run-2.jsonl']) {
    const report = mkdtempSync(join(folder, 'numbered-'));
    writeFileSync(join(report, name), 'mine\n');
    assert.throws(() => reportFolder(report), /jsonl: this file is there already/);
  }
});

test('the logs of Maelstrom itself stay', () => {
  const logs = join(folder, 'maelstrom', 'node-logs');
  mkdirSync(logs, { recursive: true });
  writeFileSync(join(logs, 'n0.log'), 'mine\n');
  const { code, stderr } = raftkv('test', '-w', 'echo', '--bin', 'true', '--report', join(logs, '..'));
  assert.is(code, 2);
  assert.match(stderr, 'n0.log: this file is there already');
});

test('a script with a typo removes the earlier reports of all scripts, and no other file', () => {
  const report = join(folder, 'several');
  const scripts = ['a', 'b'].map(name => join(folder, `${name}.chaos`));
  const run = (text: string) => {
    for (const script of scripts) writeFileSync(script, text);
    return raftkv('run', ...scripts, '--simulated', '--report', report).code;
  };
  assert.is(run('nodes 1\nput a 1\n'), 0);
  writeFileSync(join(report, 'b', 'summary.json'), '{"test":{"ok":true}}');
  assert.is(run('nodes 1\nkil 0\n'), 2);
  const left = readdirSync(report, { recursive: true, encoding: 'utf8' }).filter(name => name.includes('.'));
  assert.equal(left.sort(), [join('b', 'summary.json'), 'junit.xml']);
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
