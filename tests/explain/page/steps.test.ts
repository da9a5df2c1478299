/** Tests the messages and the steps of the pages of simulated scripts. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runOnNewCluster } from '../../../src/cli/run/script-run.ts';
import { scriptOfText } from '../../../src/cluster/chaos/script/script-of-text.ts';
import { LOCAL_CONFIG } from '../../../src/cluster/library/local-config.ts';
import { arrowsOf } from '../../../src/explain/page/recording/arrows.ts';
import { Moments } from '../../../src/explain/page/recording/moments.ts';
import { activityAt, captionAt, skippedText } from '../../../src/explain/page/recording/words.ts';
import { recordTrace } from '../../../src/explain/replay/trace-recording.ts';

const folder = mkdtempSync(join(tmpdir(), 'raftkv-steps-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

async function pageOf(text: string): Promise<Moments> {
  const trace = join(folder, 'trace.jsonl');
  rmSync(trace, { force: true });
  const file = scriptOfText('steps', text, { config: LOCAL_CONFIG });
  const { outcome } = await runOnNewCluster(file, { seed: 1, simulated: true, trace, keeps: 'report' });
  assert.is(outcome.verdict, 'PASS', JSON.stringify(outcome.failure));
  return new Moments((await recordTrace(trace)).recorder.recording().recording);
}

const momentOf = (moments: Moments, text: RegExp): number =>
  moments.steps.find(at => text.test(activityAt(moments, at))) ?? assert.unreachable(String(text)) ?? 0;

const SNAPSHOT = readFileSync(
  new URL('../../../examples/leader-dies-during-snapshot.chaos', import.meta.url),
  'utf8',
);

test('a chunk arrives although the next one is under way, and its reply is lost only after the kill', async () => {
  const moments = await pageOf(SNAPSHOT);
  const received = momentOf(moments, /n2 has received .* of the snapshot of n0/);
  const shown = (at: number): readonly string[] =>
    arrowsOf(moments, at).map(
      ({ label, isLost, end }) => `${label} ${isLost ? 'lost' : end === 1 ? 'arrives' : 'under way'}`,
    );
  assert.equal(shown(received), ['snapshot arrives', 'snapshot under way', 'received under way']);
  const lost = [...moments.times.keys()].find(at => shown(at).includes('received lost')) ?? 0;
  assert.ok(lost > momentOf(moments, /n0 killed/));
});

test('each message ends once, and the router or a kill has ended each lost one', async () => {
  const moments = await pageOf(
    'nodes 3\ntry transfer 0\ndelay * * 30ms\nedit 0 1 0.5\nrepeat 5\nput a 1\nend\nheal\npause 2\nput b 1\nwait 6s\nkill 2\nwait 1s',
  );
  const arrows = [...moments.times.keys()].flatMap(at =>
    arrowsOf(moments, at).map(arrow => ({ ...arrow, at })),
  );
  const { flights } = moments.recording;
  assert.is(arrows.filter(({ end }) => end === 1).length, flights.filter(([, tookMs]) => tookMs >= 0).length);
  const lost = arrows.filter(({ isLost }) => isLost);
  assert.is(lost.length, flights.filter(([, tookMs]) => tookMs < 0).length);
  assert.ok(lost.some(({ to }) => to === 1));
  const atPaused = lost.filter(({ to }) => to === 2);
  assert.ok(atPaused.length > 0 && atPaused.every(({ at }) => at >= momentOf(moments, /kill 2/)));
});

test('calls that differ only in their digits are steps', async () => {
  const calls = ['put', 'get'].flatMap(verb =>
    [1, 2, 3, 4, 5, 6, 7].map(key => (verb === 'put' ? `put k${key} ${key * 100}` : `get k${key}`)),
  );
  const moments = await pageOf(`nodes 3\n${calls.join('\n')}`);
  for (const call of calls) momentOf(moments, new RegExp(`${call}  ✓`));
});

test('a step counts each event that it skips, forwards and backwards', async () => {
  const moments = await pageOf('nodes 3\nrepeat 20\nincr counter\nend\nlet old = leader\nkill leader');
  const gaps = moments.steps.map(at => moments.skippedBetween(at, moments.stepFrom(at, 1)));
  assert.equal(
    moments.steps.slice(1).map(at => moments.skippedBetween(at, moments.stepFrom(at, -1))),
    gaps.slice(0, -1),
  );
  const told = moments.steps.flatMap(at => moments.notesAt(at)).filter(([kind]) => kind === 'kv');
  const skipped = gaps.reduce((sum, { repetitions }) => sum + repetitions, 0);
  assert.is(told.length + skipped, 40);
  assert.match(gaps.map(skippedText).join(), `Skipped: ${skipped} events of repeated calls`);
  assert.match(gaps.map(skippedText).join(), '1 line without effect');
});

test('a comment beside a command ends with it, and a comment above one stays', async () => {
  const moments = await pageOf('nodes 3\nkill leader # beside\nput a 1\n# above\nput b 1\nput c 1');
  assert.equal(
    [/killed/, /put a/, /put b/, /put c/].map(text => captionAt(moments, momentOf(moments, text))),
    ['beside', '', 'above', 'above'],
  );
  assert.ok(moments.steps.every(at => activityAt(moments, at) + captionAt(moments, at) !== ''));
});

test('the page has no command that the runner has added', async () => {
  const moments = await pageOf('nodes 3\nworkload register rate 20\nwait 100ms\nworkload stop');
  const texts = moments.times
    .flatMap((_, at) => moments.notesAt(at))
    .map(([, , text]) => text)
    .join('\n');
  assert.not.match(texts, /wait until|no workload is running/);
  assert.is(texts.match(/workload stop/g)?.length, 1);
});

test.run();
