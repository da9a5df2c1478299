/** Tests that a link can contain a complete run, and that the error for a damaged link names the problem. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { drawPlan } from '../../../src/sim/plan/draw-plan.ts';
import { codeOf, LinkError, momentOf } from '../../../tools/lab/experiment/link.ts';
import { experimentOf } from './sessions.ts';

const test = suite('lab link');

const ACTS = [
  { atMs: 1_500.3, line: 'kill leader' },
  { atMs: 2_400, line: 'put "größe" "<b>&"' },
];

const refusal = async (code: string): Promise<string> => {
  try {
    await momentOf(code);
  } catch (error) {
    assert.instance(error, LinkError);
    return (error as Error).message;
  }
  return 'it was taken';
};

/** Encodes any content like a link. */
async function packed(content: unknown): Promise<string> {
  const stream = new Blob([JSON.stringify(content)])
    .stream()
    .pipeThrough(new CompressionStream('deflate-raw'));
  return Buffer.from(await new Response(stream).arrayBuffer()).toString('base64url');
}

test('what goes in comes out: seed, nodes, rule, acts, moment, plans and scripts', async () => {
  const experiments = [
    experimentOf({ seed: 99, nodes: 3, rule: 'ack-before-sync', acts: ACTS }),
    experimentOf({ seed: 5, plan: { drawn: { allFaults: true, nodes: 5, faults: ['crash', 'drop'] } } }),
    experimentOf({ seed: 6, plan: drawPlan(6, { safetyMs: 3_000 }) }),
    experimentOf({ script: 'nodes 3\nput x 1 # ünïcode\n' }),
    experimentOf({ scene: 'old-term' }),
    experimentOf({ plan: { directed: { sendsSingleEntries: true } } }),
  ];
  for (const experiment of experiments) {
    const moment = { experiment, atMs: 2_500.25 };
    const code = await codeOf(moment);
    assert.match(code, /^[\w-]+$/);
    assert.equal(await momentOf(code), moment);
  }
});

test('a link that was cut, made up or is too much says so', async () => {
  const code = await codeOf({ experiment: experimentOf({ acts: ACTS }), atMs: 0 });
  assert.match(await refusal(code.slice(0, -9)), /damaged/);
  assert.match(await refusal(`${code}<script>`), /damaged/);
  assert.match(await refusal(await packed([1, 2])), /cannot be used/);
  assert.match(await refusal(await packed({ v: 5, s: 1, n: 5, t: 0 })), /newer version/);
  assert.match(await refusal(await packed({ v: 1, s: 1, n: 400, t: 0 })), /nodes/);
  assert.match(await refusal(await packed({ v: 1, s: 1, n: 5, t: 1e12 })), /moment/);
  assert.match(
    await refusal(
      await packed({
        v: 1,
        s: 1,
        n: 5,
        t: 0,
        a: [
          [5, 'x'],
          [1, 'y'],
        ],
      }),
    ),
    /order/,
  );
  assert.match(await refusal(await packed({ v: 1, s: 1, n: 5, t: 0, p: '{"nodes":3}' })), /cannot be used/);
  assert.match(await refusal(await packed({ v: 1, s: 1, n: 5, t: 0, c: 'x'.repeat(3_000_000) })), /too much/);
});

test('a link keeps its exact time, and says which version made it', async () => {
  const origin = { version: '1.2.3', fingerprint: '5044f18c-794-12-ok' };
  const moment = { experiment: experimentOf(), atMs: 1_171.662_200_000_3, origin };
  assert.equal(await momentOf(await codeOf(moment)), moment);
  assert.match(await refusal(await packed({ v: 1, s: 1, n: 5, t: 0, o: 7 })), /which version/);
});

test('a link to a story keeps its name, and a link to a directed scene of an earlier version keeps its plan', async () => {
  for (const plan of [{ story: 'commit' }, { directed: { sendsSingleEntries: true } }]) {
    const target = { experiment: experimentOf({ nodes: 3, plan }), atMs: 120 };
    assert.equal(await momentOf(await codeOf(target)), target);
  }
});

test.run();
