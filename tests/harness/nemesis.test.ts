/** Tests which faults are possible for each cluster size, and how long the faults lasted. */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BASIC_FAULT_KINDS, possibleKinds } from '../../src/contract/faults/fault-kinds.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { inForceMs, Nemesis } from '../../src/harness/nemesis.ts';

/** Returns the faults that are drawn for this number of nodes in a thousand turns, without waiting for them. */
async function drawn(nodes: number): Promise<ReadonlySet<string>> {
  const lines = new Set<string>();
  let nowMs = 0;
  const nemesis = new Nemesis({
    controls: {
      execute: async line => {
        lines.add(line.split(' ').slice(0, 2).join(' '));
        nowMs += 1;
        return { ok: true, text: '' };
      },
      status: async () => null,
    },
    nodes,
    seed: 26,
    intervalMs: 0,
    convergeMs: 1,
    kinds: ['partition'],
    nowMs: () => nowMs,
  });
  await nemesis.run(1_000, new AbortController().signal);
  return lines;
}

test('partitions that so few nodes cannot have are not drawn', async () => {
  const [two, three, four] = await Promise.all([2, 3, 4].map(drawn));
  const has = (lines: ReadonlySet<string> | undefined, ...wanted: readonly string[]): readonly boolean[] =>
    wanted.map(line => lines?.has(line) ?? false);
  const sometimes = ['partition minority', 'partition majority', 'bridge', 'ring'];
  assert.equal(has(two, ...sometimes, 'partition random'), [false, false, false, false, true]);
  assert.equal(has(three, ...sometimes), [true, true, true, false]);
  assert.equal(has(four, ...sometimes), [true, true, true, true]);
});

test('where no node says that it leads, the one that sends the most messages is cut off', async () => {
  const lines: string[] = [];
  let nowMs = 0;
  let looks = 0;
  const nemesis = new Nemesis({
    controls: {
      execute: async line => {
        lines.push(line);
        nowMs += 10;
        return { ok: !/leader|minority/.test(line), text: '' };
      },
      status: async () => {
        looks++;
        // Node 1 has sent the most since the start, but node 2 sends the most at present.
        const links = [7, 9_000, 5 + 40 * looks].map((sent, from) => ({
          from,
          to: (from + 1) % 3,
          faults: { drop: 0 },
          counters: { sent },
        }));
        return { leader: null, links } as unknown as ClusterStatus;
      },
    },
    nodes: 3,
    seed: 4,
    intervalMs: 0,
    convergeMs: 1,
    kinds: ['partition', 'pause'],
    nowMs: () => nowMs,
  });
  await nemesis.run(150, new AbortController().signal);
  const [failed = ''] = lines.filter(line => /leader|minority/.test(line));
  assert.is(lines[lines.indexOf(failed) + 1], failed.startsWith('pause') ? 'pause 2' : 'isolate 2');
});

test('a program that reports no roles has its busiest node isolated, and a second fault overlaps the first', async () => {
  const lines: string[] = [];
  let nowMs = 0;
  let looks = 0;
  const nemesis = new Nemesis({
    controls: {
      execute: async line => {
        lines.push(line);
        nowMs += 10;
        return { ok: true, text: '' };
      },
      status: async () => {
        looks++;
        // Node 0 answers many clients, on its link to itself.
        const links = [
          { from: 0, to: 0, faults: { drop: 0 }, counters: { sent: 900 * looks } },
          { from: 2, to: 1, faults: { drop: 0 }, counters: { sent: 40 * looks } },
        ];
        return { leader: null, links } as unknown as ClusterStatus;
      },
    },
    nodes: 3,
    seed: 4,
    intervalMs: 0,
    convergeMs: 1,
    kinds: ['partition', 'duplicate', 'reorder'],
    overlaps: true,
    leaderWaitMs: 1_000,
    nowMs: () => nowMs,
  });
  await nemesis.run(100, new AbortController().signal);
  assert.is(nemesis.periods.find(({ kind }) => kind === 'partition')?.line, 'isolate 2');
  const sum = nemesis.periods.reduce((total, { fromMs, toMs }) => total + toMs - fromMs, 0);
  assert.ok(inForceMs(nemesis.periods) < sum, lines.join('; '));
});

test('a single node can only be killed and paused', () => {
  assert.equal(possibleKinds(BASIC_FAULT_KINDS, 1), ['kill', 'pause']);
  assert.equal(possibleKinds(['partition'], 1), []);
  assert.is(possibleKinds(BASIC_FAULT_KINDS, 2).length, BASIC_FAULT_KINDS.length);
});

test('time in which there were two faults counts once', () => {
  const period = (fromMs: number, toMs: number) => ({ kind: 'pause', line: 'pause 0', fromMs, toMs });
  assert.is(inForceMs([]), 0);
  assert.is(inForceMs([period(500, 700), period(0, 100), period(50, 150), period(60, 70)]), 350);
});

test.run();
