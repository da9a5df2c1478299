/** Tests the page of a run. It contains everything that students must hand in, and texts from programs cannot become markup. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { tagsOfBody, tagsOfLine } from '../../../tools/challenge/report/lamport.ts';
import { RAFTKV } from '../../helpers/serve.ts';

const test = suite('results page');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-results-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const HOSTILE = '</script><img src=x onerror=alert(1)>';
/** A program that forwards each message to its neighbour only once, so that a partition loses some messages. */
const PROGRAM = `import { createInterface } from 'node:readline';
const known = [];
let others = [];
createInterface({ input: process.stdin }).on('line', line => {
  const { src, dest, body } = JSON.parse(line);
  const send = (to, fields) => console.log(JSON.stringify({ src: dest, dest: to, body: fields }));
  const answer = fields => send(src, { type: body.type + '_ok', in_reply_to: body.msg_id, ...fields });
  if (body.type === 'init') others = body.node_ids.filter(id => id !== dest);
  if (body.type === 'tell') return void known.push(body.message);
  if (body.type === 'broadcast') {
    known.push(body.message);
    console.error('told ${HOSTILE}');
    for (const other of others) send(other, { type: 'tell', message: body.message, text: '${HOSTILE}' });
  }
  answer(body.type === 'read' ? { messages: known } : {});
});
`;

/** A message of an earlier run in the same trace file. */
const EARLIER = { t: 1, node: 0, ev: 'message', id: 1, src: 'n0', dest: 'n1', body: { type: 'earlier' } };

test('it has verdict, charts, calls, figures, messages and logs, and a page that plays the run', () => {
  writeFileSync(join(folder, 'node.mjs'), PROGRAM);
  writeFileSync(join(folder, 'runs.jsonl'), `${JSON.stringify(EARLIER)}\n`);
  const words = [
    'test',
    '-w',
    'broadcast',
    '--bin',
    'node',
    'node.mjs',
    '--node-count',
    '3',
    '--time-limit',
    '3',
  ];
  const more = [
    '--rate',
    '40',
    '--nemesis',
    'partition',
    '--nemesis-interval',
    '1',
    '--seed',
    '3',
    '--start-timeout',
    '60',
    '--report',
    'out',
    '--trace',
    'runs.jsonl',
  ];
  const { status, stdout, stderr } = spawnSync('node', [RAFTKV, ...words, ...more], {
    cwd: folder,
    encoding: 'utf8',
  });
  assert.is(status, 1, stdout + stderr);
  assert.match(stdout, /FAIL: not-converged.*page: out\/report\.html/s);
  const page = readFileSync(join(folder, 'out', 'report.html'), 'utf8');
  const titles = [...page.matchAll(/<h2 id="[^"]*">([^<]*)</g)].map(([, title]) => title);
  assert.equal(titles, [
    'Verdict',
    'Over time',
    'Calls of clients',
    'Figures',
    'Messages and logs',
    'Logs of the nodes',
    'How to repeat',
    'Settings',
  ]);
  assert.match(page, /not-converged.*still lacks \d+/s);
  assert.match(page, /<title>client \d+ at n\d, .*: broadcast \d+: acknowledged<\/title>/);
  assert.not.ok(page.includes(HOSTILE));
  const data = /<script type="text\/plain" id="lamport-data">(.*?)<\/script>/s.exec(page)?.[1] ?? '';
  const { messages, lines } = JSON.parse(gunzipSync(Buffer.from(data, 'base64')).toString()) as {
    readonly messages: readonly (readonly [number, number | null, number, number, string, string])[];
    readonly lines: readonly (readonly [number, number, string, number])[];
  };
  assert.not.ok(messages.some(([, , , , type]) => type === EARLIER.body.type));
  const told = messages.filter(([, , , , type]) => type === 'tell');
  assert.ok(
    told.some(([, arrived]) => arrived === null),
    'a partition loses messages',
  );
  assert.ok(told.some(([sent, arrived]) => arrived !== null && arrived >= sent));
  assert.ok(lines.some(([, , line, isState]) => line === `told ${HOSTILE}` && isState === 0));
  assert.ok(lines.some(([, , line, isState]) => line === 'started' && isState === 1));
  assert.match(readFileSync(join(folder, 'out', 'replay.html'), 'utf8'), /<html/);
});

/** Each node counts for itself, so two nodes give the same id. The verdict on ids waits for no final reads, which keeps each attempt short. */
const COUNTS_ALONE = `import { createInterface } from 'node:readline';
let count = 0;
createInterface({ input: process.stdin }).on('line', line => {
  const { src, dest, body } = JSON.parse(line);
  const reply = { type: body.type + '_ok', in_reply_to: body.msg_id, id: count++ };
  console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
});
`;

test('a failure becomes a small script, which fails as well', () => {
  writeFileSync(join(folder, 'counts.mjs'), COUNTS_ALONE);
  const run = (...words: readonly string[]) =>
    spawnSync('node', [RAFTKV, ...words], { cwd: folder, encoding: 'utf8' });
  const line =
    'test -w unique-ids --bin node counts.mjs --start-timeout 60 --seed 1 --node-count 3 --concurrency 3 --time-limit 2 --rate 30 --nemesis partition --shrink small.chaos';
  const { stderr } = run(...line.split(' '));
  const script = readFileSync(join(folder, 'small.chaos'), 'utf8');
  assert.match(
    script,
    /^# raftkv run small\.chaos .*\n# given-twice\nnodes 2\nseed \d+\nworkload unique-ids clients 2 rate 30\n/,
    stderr,
  );
  assert.not.match(script, /partition|isolate|ring|bridge/);
  const again = run('run', 'small.chaos', '--node', 'node counts.mjs');
  assert.is(again.status, 1);
  assert.match(again.stdout, /wrong by the rules of unique-ids/);
  writeFileSync(join(folder, 'notes.txt'), 'my notes');
  assert.match(
    run(...line.replace('small.chaos', 'notes.txt').split(' ')).stderr,
    /notes\.txt.*there already/,
  );
});

test('messages and lines of logs are found by their term and their key', () => {
  const entries = [{ term: 2, command: { key: 'x' } }];
  assert.equal(tagsOfBody({ type: 'append', term: 3, entries }), ['term:3', 'term:2', 'key:x']);
  assert.equal(tagsOfBody({ type: 'txn', txn: [['r', 7, null]] }), ['key:7']);
  assert.equal(tagsOfBody({ type: 'poll', offsets: { k1: 0 } }), ['key:k1']);
  assert.equal(tagsOfBody('text'), []);
  assert.equal(tagsOfLine('became leader at term 4, key="x", determined 9'), ['term:4', 'key:x']);
});

test.run();
