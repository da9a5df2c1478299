/**
 * Tells how far the elections got before a test found no leader: who asked whom, and which call was still open.
 *
 * @module
 */
import { count } from '../../../../src/base/text/count.ts';
import { idOf } from '../../protocol/message.ts';
import { listed, without } from '../../scenes/node-names.ts';
import type { Rpc } from '../test-events.ts';
import { highestTerm, type RecordedRun } from './recorded-run.ts';

/** The course's tests look for a leader for about this long. */
const WINDOW_S = 5;
/** A call that takes this long outlasts an election timeout. */
const LONG_CALL_MS = 1_000;

function voteText({ to, atMs, endedAtMs, handling, call, sender }: Rpc, endMs: number): string {
  const open = `the call at ${sender} was still open after ${Math.round(endMs - atMs)} ms`;
  if (handling === 'running') return `the handler of ${to} did not return, and ${open}`;
  if (handling === 'not delivered') {
    const waitedMs = Math.round((endedAtMs ?? atMs) - atMs);
    const blocked = waitedMs < LONG_CALL_MS ? '' : `, and the call at ${sender} blocked for ${waitedMs} ms`;
    return `the request did not reach ${to}${call === 'open' ? `, and ${open}` : blocked}`;
  }
  const answer = `${to} ${{ agreed: 'granted its vote', refused: 'refused', answered: 'replied' }[handling]}`;
  if (call === 'returned') return answer;
  return `${answer}, but ${call === 'open' ? open : 'the reply was lost'}`;
}

function campaignText(node: string, requests: readonly Rpc[], run: RecordedRun): string {
  const term = highestTerm(requests);
  // The campaign may have begun long before its last request.
  const ofTerm = run.voteRequests.filter(request => request.from === node && (request.term ?? 0) === term);
  const lastByPeer = new Map(ofTerm.map(request => [request.to, request]));
  const asked = [...lastByPeer.values()].sort((one, other) => one.to.localeCompare(other.to));
  const notAsked = without(run.nodes, node, ...lastByPeer.keys());
  const terms = new Set(requests.map(request => request.term)).size;
  return [
    `${node} asked for votes in ${count(terms, 'term')}.`,
    `In term ${term} it asked ${listed([...lastByPeer.keys()])}${notAsked.length === 0 ? '' : `, but not ${listed(notAsked)}`}:`,
    `${asked.map(request => voteText(request, run.endMs)).join('; ')}.`,
  ].join(' ');
}

function leadingText(requests: readonly Rpc[]): string {
  const last = requests.at(-1);
  if (last === undefined) return 'It sent no heartbeat.';
  const ofTerm = requests.filter(({ term }) => term === last.term);
  const reached = new Set(ofTerm.filter(({ handling }) => handling !== 'not delivered').map(({ to }) => to));
  const receivers = reached.size === 0 ? 'no node' : listed([...reached]);
  return `It sent ${last.method} in term ${last.term ?? 0}, which reached ${receivers}.`;
}

/** The tester stops all nodes at the end, so only an earlier crash counts. */
function isDown(node: string, { events }: RecordedRun, beforeMs: number): boolean {
  const own = events.filter(
    event => (event.kind === 'started' || event.kind === 'crashed') && idOf(event.from) === node,
  );
  const crash = own[own.findLastIndex(({ kind }) => kind === 'started') + 1];
  return crash !== undefined && crash.atMs < beforeMs;
}

export function electionProgress(run: RecordedRun): readonly string[] {
  const sinceMs = run.endMs - 1_000 * WINDOW_S;
  const nodeText = (node: string): string => {
    const isRecent = ({ from, atMs }: Rpc): boolean => from === node && atMs >= sinceMs;
    const requests = run.voteRequests.filter(isRecent);
    const leading = leadingText(run.leaderRequests.filter(isRecent));
    if (requests.length > 0) return `${campaignText(node, requests, run)} ${leading}`;
    if (isDown(node, run, run.endMs - 1_000)) return `${node} was down.`;
    const open = run.voteRequests.findLast(({ from, call }) => from === node && call === 'open');
    const earlier = open === undefined ? '' : ` Earlier, ${voteText(open, run.endMs)}.`;
    return `${node} asked for no vote. ${leading}${earlier}`;
  };
  return [`The elections of the last ${WINDOW_S} s:`, ...run.nodes.map(node => `  ${nodeText(node)}`)];
}
