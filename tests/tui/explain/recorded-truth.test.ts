/**
 * Tests that the explanations of recorded entries are true. The rest of the recording shows what happened to the entries.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Past } from '../../../src/explain/replay/past.ts';
import { parseTrace, type TracedEvent } from '../../../src/explain/replay/trace-events.ts';
import { drawPlan } from '../../../src/sim/plan/draw-plan.ts';
import { simulate } from '../../../src/sim/simulation.ts';
import { explainEntry } from '../../../tui/explain/explain-entry.ts';

const SEEDS = [3, 7, 11, 18];
/** Number of events between two checks of all logs. */
const STEP = 61;
const LOOKED_AT = 5;

async function record(seed: number): Promise<readonly TracedEvent[]> {
  const lines: string[] = [];
  await simulate(drawPlan(seed), { onTraceLine: line => lines.push(line) });
  return parseTrace(lines.join('\n'));
}

const said = new Set<string>();

for (const seed of SEEDS) {
  test(`seed ${seed}: what is called committed was applied, and what is called replaced was not`, async () => {
    const events = await record(seed);
    const past = new Past(Math.max(...events.map(({ node }) => node)) + 1);
    const applied = new Map(
      events.filter(({ kind }) => kind === 'apply').map(({ index, term }) => [index, term]),
    );
    const appliedSoFar = new Set<number>();
    for (const [at, event] of events.entries()) {
      past.apply(event);
      if (event.kind === 'apply') appliedSoFar.add(event.index);
      if (at % STEP !== 0) continue;
      const status = past.status(event.atMs);
      for (const { node, raft } of status.nodes) {
        const last = raft?.lastIndex ?? 0;
        for (let index = Math.max(1, last - LOOKED_AT); index <= last; index++) {
          const text = explainEntry({ node, index }, status, { kind: 'asking' })?.lines.at(2) ?? '';
          const term = raft?.tailTerms.at(index - last - 1);
          const what = `event ${at}, n${node}, entry ${index} of term ${term}: ${text}`;
          const [claim = ''] =
            /is committed:|contradicts the committed log|is not committed/.exec(text) ?? [];
          said.add(claim);
          if (claim === 'is committed:') assert.is(applied.get(index), term, what);
          if (claim === 'contradicts the committed log') assert.is.not(applied.get(index), term, what);
          if (claim === 'is not committed')
            assert.not.ok(appliedSoFar.has(index) && applied.get(index) === term, what);
        }
      }
    }
  });
}

test('each of these was claimed of some entry', () => {
  for (const claim of ['is committed:', 'contradicts the committed log', 'is not committed'])
    assert.ok(said.has(claim), claim);
});

test.run();
