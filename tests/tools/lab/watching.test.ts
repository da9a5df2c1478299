/** Tests that watching never changes a run: random commands, looks, speeds and jumps in time give the run that its link gives. */
import { deepStrictEqual } from 'node:assert';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { pick, type Random, randomFor } from '../../../src/sim/random.ts';
import { CHAPTERS, experimentOfChapter } from '../../../tools/lab/essay/chapters.ts';
import type { Experiment } from '../../../tools/lab/experiment/experiment.ts';
import { codeOf, momentOf } from '../../../tools/lab/experiment/link.ts';
import type { Request } from '../../../tools/lab/session/stage.ts';
import { casesOf } from '../../helpers/long-form.ts';
import { experimentOf, play } from './sessions.ts';
import { type Shown, Tab } from './tab.ts';

const test = suite('watching a run of the lab');

const REQUESTS = 70;
/** Virtual time of one frame at some of the page's speeds. */
const FRAMES_MS = [0.16, 1.6, 16, 64, 256, 800];
/** Each `N` becomes a node. */
const LINES =
  `kill N|kill N|kill leader|kill all|revive N|revive all|revive all|pause N|resume N|isolate N|isolate leader|partition minority|heal|heal
edit * * 0.3|cut N N|delay N N 200ms|timeout N|try transfer N|snapshot N|disk N full|disk N ok|clock N 60s|clock N 0|disk N eio|disk N corrupt|add 5|remove N
random kill,partition every 300ms for 2s|SET price N|nN> SET price N|GET price|INCR count|SET lease N PX 300|GET lease|LPUSH jobs N|INFO stats|RANDOMKEY
put a N|get a|status|mistake`.split(/[|\n]/);

function requestOf(random: Random, { frame }: Shown): Request {
  const { nodes, atMs } = frame.view;
  const node = (): number => pick(random, nodes).node;
  const kind = random.unit();
  if (kind < 0.35)
    return {
      kind: 'act',
      line: pick(random, LINES).replace(/(?<![A-Z])N/g, () => `${node()}`),
      node: node(),
    };
  if (kind < 0.8) return { kind: 'advance', byMs: pick(random, FRAMES_MS) };
  return pick<Request>(random, [
    { kind: 'explain-node', node: node() },
    { kind: 'explain-node', node: node() },
    { kind: 'explain-message', id: frame.flights.at(-1)?.id ?? 1 },
    { kind: 'complete', line: 'kill ' },
    { kind: 'back', to: 'message' },
    { kind: 'go', atMs: atMs * (0.8 + 0.4 * random.unit()) },
  ]);
}

/** Everything that a page shows of the run since its last start. */
function seenIn({ frames }: Tab) {
  const run = frames.slice(frames.findLastIndex(({ isNew }) => isNew)).map(({ frame }) => frame);
  const { fingerprint, broken, view } = run.at(-1) ?? {};
  const replies = run.flatMap(({ lines }) => lines).filter(({ kind }) => /answer|refusal|resent/.test(kind));
  return {
    fingerprint,
    broken,
    view,
    lanes: run.flatMap(({ lanes }) => lanes.changes),
    replies: replies.map(({ atMs, text }) => `${atMs} ${text}`).sort(),
  };
}

function startOf(seed: number, random: Random): Experiment {
  if (seed % 6 === 3) return experimentOfChapter(pick(random, CHAPTERS), random.chance(0.5));
  if (seed % 6 === 4) return experimentOf({ seed, scene: 'election' });
  if (seed % 6 === 5) return experimentOf({ seed, script: 'put a 1\nkill leader\nwait 1s\nrevive all' });
  return experimentOf({ seed, nodes: pick(random, [3, 5]) });
}

const SEEDS = Array.from({ length: 18 }, (_, at) => at);

for (const seed of casesOf(SEEDS, 4)) {
  test(`seed ${seed}: the link shows what the user saw, and with every rule on nothing is broken`, async () => {
    const random = randomFor(seed, 'clients');
    const user = new Tab();
    let last = await user.ask({ kind: 'open', experiment: startOf(seed, random), atMs: 900 });
    for (let left = REQUESTS; left > 0; left--) last = await user.ask(requestOf(random, last));
    const seen = seenIn(user);
    await user.close();
    const { experiment, frame } = last;
    const acts = experiment.acts.map(({ atMs, line }) => `${atMs} ${line}`).join('; ');
    if (experiment.rule === null) assert.is(frame.broken, null, `${user.card} after ${acts}`);

    const reader = new Tab();
    await reader.ask({
      kind: 'open',
      ...(await momentOf(await codeOf({ experiment, atMs: frame.view.atMs }))),
    });
    const read = seenIn(reader);
    await reader.close();
    deepStrictEqual(read, seen);

    const unwatched = await play(experiment, frame.view.atMs);
    unwatched.end();
    assert.equal([unwatched.simulation.traceHash, unwatched.broken], [frame.traceHash, frame.broken], acts);
  });
}

test('a crash with every rule on is a bug, and damage that the user asks for is none', async () => {
  const acts = ['kill 0', 'disk 0 corrupt', 'revive 0'].map((line, at) => ({ atMs: 1_500 + 100 * at, line }));
  const damaged = await play({ acts }, 4_000);
  assert.is(damaged.broken, null);
  const session = await play({}, 1_000);
  session.machine.fail('crashed', 'n0: TypeError');
  assert.is(session.broken, 'bug');
});

test.run();
