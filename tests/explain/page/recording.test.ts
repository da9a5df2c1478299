/** Tests that a recording shows any moment of a trace exactly, forwards and backwards, although some states in between are not stored. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ScriptTrace } from '../../../src/cli/run/script-trace.ts';
import { runScript } from '../../../src/cluster/chaos/script/run-script.ts';
import { parseScript } from '../../../src/cluster/chaos/script/script.ts';
import { PERFECT_LINK } from '../../../src/contract/link-faults.ts';
import { PlaybackRecorder } from '../../../src/explain/page/recorder/recorder.ts';
import { arrowsOf } from '../../../src/explain/page/recording/arrows.ts';
import { Moments } from '../../../src/explain/page/recording/moments.ts';
import type { View } from '../../../src/explain/page/recording/view.ts';
import { activityAt, captionAt, linkLines } from '../../../src/explain/page/recording/words.ts';
import { recordTrace } from '../../../src/explain/replay/trace-recording.ts';
import { termIn } from '../../../src/explain/view/log-columns.ts';
import { statusOf } from '../../tui/fixtures.ts';
import { FIGURE_8 } from './figure-8.ts';

const test = suite('films');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-film-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

async function filmOf(trace: string) {
  const path = join(folder, 'trace.jsonl');
  writeFileSync(path, trace);
  const { recorder, ...rest } = await recordTrace(path);
  const { recording, leftOut } = recorder.recording();
  return { ...rest, leftOut, moments: new Moments(JSON.parse(JSON.stringify(recording))) };
}

const logOf = ({ nodes }: View, id: number): string => {
  const node = nodes.find(other => other.node === id);
  if (node === undefined) return 'not there';
  const terms = Array.from({ length: node.last }, (_, at) => termIn(node, at + 1));
  return `${node.role} ${node.term}: ${terms.join('')} ${node.commit}`;
};

test('figure 8 of the Raft paper: each of its pictures is there, on the way on and on the way back', async () => {
  const { moments, verdict } = await filmOf(FIGURE_8);
  const pictures = () =>
    [1_400, 2_400, 3_450, 4_350].map(atMs => {
      const at = moments.before(atMs);
      return [
        captionAt(moments, at).slice(0, 3),
        ...[0, 1, 2, 3, 4].map(node => logOf(moments.at(at), node)),
      ];
    });
  // The trace has the format of 0.14.0, which says only who leads.
  const expected = [
    ['(a)', 'leader 2: 12 1', 'serving 2: 12 1', 'serving 2: 1 1', 'serving 1: 1 1', 'serving 1: 1 1'],
    ['(b)', 'down 2: 12 1', 'serving 2: 12 1', 'serving 3: 1 1', 'serving 3: 1 1', 'leader 3: 13 1'],
    ['(c)', 'leader 4: 124 1', 'serving 4: 12 1', 'serving 4: 12 1', 'serving 3: 1 1', 'down 3: 13 1'],
    ['(d)', 'down 4: 124 1', 'serving 5: 13 2', 'serving 5: 13 2', 'serving 5: 13 2', 'leader 5: 13 2'],
  ];
  assert.equal(pictures(), expected);
  moments.at(moments.last);
  assert.equal([...pictures()].reverse(), [...expected].reverse());
  const captions = moments.times
    .flatMap((_, at) => moments.notesAt(at))
    .filter(([kind]) => kind === 'caption');
  assert.is(captions.length, 4, 'each is told once');
  assert.equal(verdict, { ok: true, text: 'nobody was told that entry 2 was safe' });
});

test('an old trace tells the votes that were cast, and neither counts nor draws them as received', async () => {
  const { moments, notes } = await filmOf(FIGURE_8);
  assert.match(notes.join(), 'does not say who is a candidate');
  assert.ok(moments.times.every((_, at) => moments.at(at).nodes.every(({ voteCount }) => voteCount === 0)));
  const from = moments.before(2_005);
  const told: string[] = [];
  for (let at = moments.stepFrom(from, 1); told.length < 3; at = moments.stepFrom(at, 1)) {
    const arrows = arrowsOf(moments, at, []);
    told.push(
      [activityAt(moments, at), ...arrows.map(({ from, to, text }) => `${from}>${to} ${text}`)].join(' | '),
    );
  }
  assert.equal(told, [
    'n2, n3 and n4 vote for n4 in term 3. | 4>2 vote for me | 4>3 vote for me',
    'n4 leads in term 3.',
    'n4 writes up to entry 2 into its log',
  ]);
  assert.is(moments.stepFrom(0, -1), 0);
  assert.is(moments.stepFrom(moments.last, 1), moments.last);
});

test('messages that the trace tells are under way, arrive or are lost', async () => {
  const at = (ms: number, node: number, ev: string, fields: object) =>
    JSON.stringify({ t: ms * 1e6, node, ev, ...fields });
  const { moments } = await filmOf(
    [
      ...[0, 1].map(node => at(0, node, 'start', { term: 0, vote: 0, last: 0, snap: 0 })),
      at(10, 0, 'message', { id: 1, to: 1, kind: 'RequestVote', fields: { term: 1 } }),
      at(10, 1, 'message', { id: 2, to: 0, kind: 'PreVote', fields: { term: 1 } }),
      at(20, 0, 'vote', { term: 1, for: 1 }),
      at(30, 1, 'deliver', { id: 1 }),
      at(60, 1, 'vote', { term: 1, for: 1 }),
    ].join('\n'),
  );
  const arrowsAt = (atMs: number) => {
    const place = moments.before(atMs);
    const arrows = arrowsOf(moments, place);
    return arrows.map(({ from, to, text, isLost, end }) => [
      from,
      to,
      text.split(':')[0],
      isLost ? 'lost' : end,
    ]);
  };
  assert.equal(arrowsAt(20), [
    [0, 1, 'RequestVote', 0.5],
    [1, 0, 'PreVote', 'lost'],
  ]);
  assert.equal(arrowsAt(60), [[0, 1, 'RequestVote', 1]]);
});

test('a session under load is thinned out: its events all stay, and its logs end where they did', async () => {
  const recorder = new PlaybackRecorder();
  const calm = [0, 1, 2, 3, 4].map(leader => statusOf({ leader, term: 7 + leader }));
  const status = (entries: number, leader: number) => {
    const { nodes, ...rest } = calm[leader] ?? statusOf();
    const log = { lastIndex: entries, commit: entries, tailTerms: [7 + leader] };
    return { ...rest, nodes: nodes.map(node => ({ ...node, raft: node.raft && { ...node.raft, ...log } })) };
  };
  const seconds = 600;
  const perSecond = 33;
  for (let at = 0; at < seconds * perSecond; at++) {
    const isElection = at % (10 * perSecond) === 0;
    const leader = Math.floor(at / (10 * perSecond)) % 5;
    const note = [['leader', leader, `leads, says ${at}`]] as const;
    recorder.add((at * 1_000) / perSecond, status(2_000 + at * 7, leader), isElection ? note : []);
  }
  const { recording, leftOut } = recorder.recording();
  assert.ok(JSON.stringify(recording).length < 3e6);
  assert.match(leftOut.join(), /^While only logs grow, there is one picture every \d+ ms\.$/);
  const moments = new Moments(recording);
  assert.ok(moments.times.length > 2_000, 'several a second');
  assert.is(recording.moments.flatMap(([, , notes = []]) => notes).length, seconds / 10);
  const end = moments.at(moments.last);
  assert.is(end.commit, 2_000 + (seconds * perSecond - 1) * 7);
  assert.ok(
    Math.abs(end.atMs - (seconds * 1_000 - 1_000 / perSecond)) < 1,
    'errors of rounding do not add up',
  );
});

test('faulty links are told in the shortest words', () => {
  const lines = (drops: readonly (readonly [number, number, number])[]): readonly string[] => {
    const recorder = new PlaybackRecorder();
    recorder.add(0, statusOf({ nodes: 4, drops }));
    return linkLines(new Moments(recorder.recording().recording).at(0));
  };
  const all = [0, 1, 2, 3].flatMap(from =>
    [0, 1, 2, 3].filter(to => to !== from).map(to => [from, to] as const),
  );
  const cut = (isIt: (from: number, to: number) => boolean) =>
    lines(all.filter(([from, to]) => isIt(from, to)).map(([from, to]) => [from, to, 1] as const));
  assert.equal(lines([]), []);
  assert.equal(
    cut(() => true),
    ['all links: cut'],
  );
  assert.equal(
    cut((from, to) => from === 1 || to === 1),
    ['split: n0, n2, n3 | n1'],
  );
  assert.equal(
    cut(from => from === 2),
    ['n2 → all: cut'],
  );
  assert.equal(
    lines([
      [0, 1, 1],
      [1, 0, 1],
      [2, 3, 0.3],
    ]),
    ['n0 ↔ n1: cut', 'n2 → n3: 30 % lost'],
  );
  const filtered = { ...PERFECT_LINK, filtered: ['PreVote' as const], delayMs: 20, jitterMs: 5 };
  const recorder = new PlaybackRecorder();
  const status = statusOf({ nodes: 2 });
  recorder.add(0, { ...status, links: status.links.map(link => ({ ...link, faults: filtered })) });
  assert.equal(linkLines(new Moments(recorder.recording().recording).at(0)), [
    'all links: 20–25 ms late, no PreVote',
  ]);
});

test('long stretches in which nothing happens are cut out, and the cluster goes on as it was', () => {
  const recorder = new PlaybackRecorder();
  const at = (atMs: number, notes: readonly (readonly [string, number, string])[] = []): void =>
    // Only the timers change.
    recorder.add(atMs, statusOf({ raft: { 0: { electionElapsedMs: (atMs / 100) % 400 } } }), notes);
  at(0, [['caption', -1, 'begins']]);
  for (let ms = 1_000; ms < 60_000; ms += 1_000) at(ms);
  at(60_000, [['fault', 2, 'killed']]);
  at(62_000, [['caption', -1, 'ends']]);
  const { recording, leftOut } = recorder.recording();
  const moments = new Moments(recording);
  assert.is(moments.endMs, 4_000);
  assert.equal(leftOut, ['58 seconds without events were cut out.']);
  assert.is(logOf(moments.at(moments.last), 2).slice(0, 8), 'leader 7');
});

test('the introduction stands apart, a conclusion ends the film, and what only prepares is not told', async () => {
  const script = '# All there is to know.\nput a 1 # a remark\nsay "one is written"\nput a 2\n# So it is.\n';
  const path = join(folder, 'said.jsonl');
  rmSync(path, { force: true });
  writeFileSync(path, FIGURE_8.split('\n').slice(0, 20).join('\n').concat('\n'));
  const trace = new ScriptTrace(path, parseScript(script));
  await runScript(parseScript(script), {
    execute: async () => ({ kind: 'done', text: '' }),
    sleep: async () => {},
    now: () => 0,
    ...trace.listeners,
  });
  trace.end({
    verdict: 'PASS',
    unreached: [],
    ok: true,
    expectations: 0,
    failure: null,
    steps: 3,
    elapsedMs: 1,
  });
  const film = await filmOf(readFileSync(path, 'utf8'));
  const told = film.moments.times.flatMap((_, at) => film.moments.notesAt(at));
  const said = told.filter(([kind]) => kind === 'caption').map(([, , text]) => text);
  assert.is(film.introduction, 'All there is to know.');
  assert.equal(
    said.filter(text => !text.startsWith('(')),
    ['one is written', 'So it is.'],
    'whoever says something means nothing else',
  );
});

test.run();
