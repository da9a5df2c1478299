/**
 * Sequences of faults that rarely occur by chance: a node becomes the leader and is overthrown immediately.
 *
 * This creates old leaders with entries of their own, delayed messages from past terms, and logs that diverge. The rules of Raft matter in these
 * situations, but independent random faults rarely reach them.
 *
 * @module
 */

import { pick, type Random, sample } from '../random.ts';
import type { Fault } from './plan.ts';

export interface SequenceContext {
  readonly nodes: number;
  readonly safetyMs: number;
}

const SEQUENCES = [
  'cut-off',
  'late-words',
  'late-answers',
  'late-echo',
  'late-loyalty',
  'late-acknowledgements',
  'crash',
  'return',
  'flapping',
] as const;

/** Draws the sequences: on average one every 1.5 to 5 seconds, starting after the first second. */
export function drawFaultSequences(random: Random, { nodes, safetyMs }: SequenceContext): Fault[] {
  const faults: Fault[] = [];
  const everyMs = 1500 + random.below(3500);
  for (let atMs = 1000; atMs < safetyMs; atMs += everyMs * (0.5 + random.unit())) {
    faults.push(...drawFaultSequence(random, Math.round(atMs), nodes));
  }
  return faults.filter(fault => fault.atMs < safetyMs);
}

function drawFaultSequence(random: Random, atMs: number, nodes: number): Fault[] {
  const all = Array.from({ length: nodes }, (_, node) => node);
  const leader = random.below(nodes);
  const others = all.filter(node => node !== leader);
  const beginMs = atMs + 150 + random.below(500);
  const forMs = 500 + random.below(2500);
  const throne: Fault = { atMs, forMs: 0, kind: 'transfer', node: leader };
  // The leader keeps less than a quorum, and possibly no follower at all.
  const loyal = sample(random, others, random.below(Math.ceil(nodes / 2)));
  const minority = [leader, ...loyal];
  const groups = [minority, all.filter(node => !minority.includes(node))];
  const cut: Fault = { atMs: beginMs, forMs, kind: 'partition', groups };
  switch (pick(random, SEQUENCES)) {
    case 'cut-off':
      return [throne, cut];
    case 'late-words':
      return [throne, { atMs: beginMs, forMs, kind: 'clog', from: [leader], to: others }];
    case 'late-answers':
      return [throne, { atMs: beginMs, forMs, kind: 'clog', from: others, to: [leader] }];
    case 'late-echo':
      // The leader is paused while the others elect a new one. When it resumes, it is alone, and receives only messages that were sent before the
      // pause.
      return [
        throne,
        { atMs: beginMs, forMs: forMs + 200, kind: 'clog', from: others, to: [leader] },
        { atMs: beginMs + 60, forMs: forMs + 600, kind: 'partition', groups: [[leader], others] },
        { atMs: beginMs + 60, forMs, kind: 'pause', nodes: [leader] },
      ];
    case 'late-loyalty':
      // The replies of the followers that stayed with the old leader arrive late: it then leads again, in another term and with another log.
      return [
        throne,
        { ...cut, forMs: 1200 },
        { atMs: beginMs + 50, forMs: forMs + 1500, kind: 'clog', from: loyal, to: all },
        { atMs: beginMs + 1200 + random.below(800), forMs: 0, kind: 'transfer', node: leader },
      ];
    case 'late-acknowledgements':
      return nodes < 5
        ? [throne, cut]
        : [throne, ...drawLateAcknowledgements(random, beginMs, leader, others)];
    case 'crash':
      return [throne, cut, { atMs: beginMs + random.below(300), forMs, kind: 'crash', nodes: [leader] }];
    case 'flapping':
      return [throne, ...drawFlapping(random, beginMs, leader, all)];
    case 'return':
      // The leader is cut off with entries of its own, and becomes the leader again soon afterwards.
      return [
        throne,
        cut,
        { atMs: beginMs + forMs + random.below(400), forMs: 0, kind: 'transfer', node: leader },
      ];
  }
}

/** One node after the other can receive but not send, each for about one election. Their logs diverge, as in figure 8 of the Raft paper. */
function drawFlapping(random: Random, beginMs: number, leader: number, all: readonly number[]): Fault[] {
  const forMs = 400 + random.below(500);
  return [0, 1, 2, 3].map(round => ({
    atMs: beginMs + round * forMs,
    forMs,
    kind: 'one-way',
    from: [(leader + round) % all.length],
    to: all,
  }));
}

/**
 * A leader can replicate to only one follower, whose acknowledgements are delayed in the network. The other nodes elect a new leader and continue.
 * The old leader rejoins them and becomes the leader again. Only then does it receive the delayed acknowledgements, for entries that no longer exist.
 */
function drawLateAcknowledgements(
  random: Random,
  beginMs: number,
  leader: number,
  others: readonly number[],
): Fault[] {
  const [loyal = leader, ...rest] = sample(random, others, others.length);
  const rejoinMs = beginMs + 1000 + random.below(500);
  const againMs = rejoinMs + 50 + random.below(300);
  const heardMs = againMs + 300 + random.below(1000);
  const clogMs = beginMs + 20;
  return [
    { atMs: beginMs, forMs: rejoinMs - beginMs, kind: 'partition', groups: [[leader, loyal], rest] },
    { atMs: clogMs, forMs: heardMs - clogMs, kind: 'clog', from: [loyal], to: [leader, ...others] },
    { atMs: againMs, forMs: 0, kind: 'transfer', node: leader },
  ];
}
