/**
 * Tests the elections of a Raft that has no log yet. The scenes cannot, because they recognise a leader by the writes that it acknowledges.
 *
 * @module
 */
import { deriveSeed } from '../../../src/base/random.ts';
import { RaftRules } from '../checkers/raft-rules.ts';
import { idOf } from '../protocol/message.ts';
import { readMessage } from '../protocol/read-message.ts';
import type { SceneResult } from '../scenes/challenge-result.ts';
import type { OpenHost } from '../scenes/node-host.ts';
import { type ReportedState, readReportedState } from '../state/reported-state.ts';

const NODES = Array.from({ length: 5 }, (_, node) => idOf(node));
const PARTITIONS = 20;
/** The lab demands a new leader within this time. */
const ELECTION_MS = 5_000;

interface ElectionOptions {
  readonly seed: number;
  readonly isVirtual: boolean;
  readonly signal: AbortSignal;
}

export interface ElectionResult {
  readonly status: SceneResult['status'];
  readonly text: string;
}

/** Isolates the leader and one more node again and again. */
export async function testElections(openHost: OpenHost, options: ElectionOptions): Promise<ElectionResult> {
  const { seed, isVirtual, signal } = options;
  const rules = new RaftRules();
  const states = new Map<string, ReportedState>();
  const problems: string[] = [];
  let connected = NODES;
  let messages = 0;
  const host = openHost({
    ...{ nodes: NODES, level: 'network', seed },
    listener: {
      onOutput(node, line) {
        const read = readMessage(line);
        if (!read.ok || !NODES.includes(read.message.dest)) return;
        messages++;
        if (connected.includes(node) && connected.includes(read.message.dest))
          host.write(read.message.dest, line);
      },
      onLog(node, line) {
        const state = readReportedState(line, states.get(node) ?? null);
        if (state === null) return;
        states.set(node, state);
        problems.push(...rules.observe(node, state));
      },
      onExit: (node, text) => problems.push(`${node} exited: ${text}`),
      onGiveUp: reason => problems.push(reason),
      onEvidence: evidence => problems.push(...(evidence.kind === 'broken' ? [evidence.text] : [])),
    },
  });
  /** Returns the node that leads in a term that all connected nodes know. */
  const agreedLeader = (): string | undefined =>
    connected.find(node => {
      const own = states.get(node);
      const isKnown = (other: string): boolean => states.get(other)?.term === own?.term;
      return own?.role === 'leader' && connected.every(isKnown);
    });
  try {
    for (const node of NODES) {
      host.start(node);
      const body = { type: 'init', msg_id: 1, node_id: node, node_ids: NODES };
      host.write(node, JSON.stringify({ src: 'c0', dest: node, body }));
    }
    for (let round = 0; round <= PARTITIONS; round++) {
      for (let waitedMs = 0; agreedLeader() === undefined && problems.length === 0 && waitedMs < ELECTION_MS;)
        waitedMs += await host.sleep(host.pollMs);
      const leader = agreedLeader();
      if (signal.aborted)
        return { status: 'not reached', text: 'The test of its elections was interrupted.' };
      if (problems.length > 0) return { status: 'failed', text: `Its elections fail: ${problems[0]}.` };
      if (messages === 0)
        return {
          status: 'failed',
          text: `It holds no elections yet: the nodes sent no RPC in ${ELECTION_MS / 1_000} s.`,
        };
      if (leader === undefined && !isVirtual)
        return {
          status: 'not reached',
          text: `Its elections are undecided: ${connected.join(', ')} agreed on no leader in ${ELECTION_MS / 1_000} s, but in real time a lack of processor time can be the cause.`,
        };
      if (leader === undefined)
        return {
          status: 'failed',
          text: `Its elections fail: ${connected.join(', ')} are a connected majority, but agreed on no leader in ${ELECTION_MS / 1_000} s.`,
        };
      const followers = NODES.filter(node => node !== leader);
      connected = followers.toSpliced(deriveSeed(seed, round) % followers.length, 1);
    }
    return {
      status: 'passed',
      text: `Its elections work: it replaced ${PARTITIONS} isolated leaders, and no term had two.`,
    };
  } finally {
    await host.close();
  }
}
