/**
 * Explains messages and nodes with the texts of the terminal UI: what a message says and why it was sent, and what a node is doing.
 *
 * @module
 */

import { InvalidValue } from '../../../src/base/text/invalid-value.ts';
import type { SeenMessage } from '../../../src/cluster/router/message-tap.ts';
import { explainMessage } from '../../../src/explain/texts/explain-message.ts';
import { explainNode } from '../../../src/explain/texts/explain-node.ts';
import type { ExplainedStatus } from '../../../src/explain/texts/voting.ts';
import { PAPER_CONFIG } from '../../../src/sim/paper-raft.ts';
import type { LoggedFlight } from './logs/flight-log.ts';
import type { LabSession } from './session.ts';
import { hasTimers, storyOf } from './story/find-story.ts';

export interface Explained {
  readonly title: string;
  readonly lines: readonly string[];
}

const GONE: Explained = { title: 'A message', lines: ['It was too long ago to be told.'] };

/** A phone has no keys, so a text names the buttons of the node's card. */
const BUTTONS = { restart: 'Choose “Start”', resume: 'Choose “Go on”' };

/** The picture shows each node as it is now, so the texts must not use its last report. */
export function statusOf({ control, experiment, machine }: LabSession): ExplainedStatus {
  const switches = storyOf(experiment) === null ? machine.runtime.spec.config.switches : PAPER_CONFIG;
  const turnedOff = [
    ...(hasTimers(experiment) ? [] : (['timers'] as const)),
    ...(switches?.preVote === false ? (['pre-vote'] as const) : []),
    ...(switches?.checkQuorum === false ? (['check-quorum'] as const) : []),
  ];
  const status = control.status();
  const nodes = status.nodes.map(node => ({
    ...node,
    raft: machine.group.nodes[node.node]?.driver?.status().raft ?? node.raft,
  }));
  const commit = Math.max(
    0,
    ...nodes.map(({ state, raft }) => (state === 'removed' ? 0 : (raft?.commit ?? 0))),
  );
  return { ...status, nodes, commit, turnedOff };
}

/** Returns a message with all others between its two nodes; null if the log no longer has it. */
export function flightOf(
  { flights, nowMs }: LabSession,
  id: number,
): { readonly message: SeenMessage; readonly messages: readonly SeenMessage[] } | null {
  const found = flights.kept.find(flight => flight.id === id);
  if (found === undefined) return null;
  const between = flights.kept.filter(
    ({ from, to }) => (from === found.from && to === found.to) || (from === found.to && to === found.from),
  );
  return { message: seenAt(found, nowMs), messages: between.map(flight => seenAt(flight, nowMs)) };
}

export function explainFlight(session: LabSession, id: number): Explained {
  const found = flightOf(session, id);
  if (found === null) return GONE;
  const { message, messages } = found;
  const link = { from: message.from, to: message.to };
  const { title, lines } = explainMessage(
    message,
    { link, messages, epochMs: session.startedAtMs, problem: '' },
    statusOf(session),
  );
  return { title: title.replace(/, [\d:.]+$/, ''), lines };
}

function seenAt(
  { id, from, to, kind, fields, sentMs, arrivesMs, isLost }: LoggedFlight,
  nowMs: number,
): SeenMessage {
  const fate = isLost ? 'drop' : arrivesMs <= nowMs ? 'delivered' : 'held';
  return { sequence: id, from, to, kind, atMs: sentMs, fate, settledAtMs: arrivesMs, copies: 1, fields };
}

export function explainOne(session: LabSession, node: number): Explained {
  const status = statusOf(session);
  const found = status.nodes[node];
  if (found === undefined) throw new InvalidValue(`there is no node ${node}`);
  const { title, lines } = explainNode(found, status, BUTTONS);
  return { title, lines: lines.map(line => line.replace(PLACE, '')) };
}

/** Simulated nodes have no address, so this part is removed. */
const PLACE = / at [\d.]+:\d+/;
