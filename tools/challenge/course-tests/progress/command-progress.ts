/**
 * Tells how far a command got on which the nodes did not agree: started, sent, accepted, committed or applied, and on which nodes.
 *
 * @module
 */
import { count } from '../../../../src/base/text/count.ts';
import { idOf } from '../../protocol/message.ts';
import { listed, without } from '../../scenes/node-names.ts';
import { valuesIn } from '../../traffic/values.ts';
import type { Rpc, StartCall } from '../test-events.ts';
import { electionProgress } from './election-progress.ts';
import { highestTerm, type RecordedRun } from './recorded-run.ts';

/** The tester tries a command for 10 s, and waits 2 s after its last `Start`. It may have used the same command before. */
const ATTEMPTS_MS = 12_500;

interface Attempt {
  readonly start: StartCall;
  /** Undefined if no node has sent a request in the term that `Start` returned. */
  readonly leader: string | undefined;
  /** The requests of all leaders since the start. */
  readonly requests: readonly Rpc[];
  /** Those that contain the command. */
  readonly carriers: readonly Rpc[];
}

const receiversOf = (rpcs: readonly Rpc[]): readonly string[] => [...new Set(rpcs.map(({ to }) => to))];

const withHandling = (rpcs: readonly Rpc[], wanted: Rpc['handling']): readonly Rpc[] =>
  rpcs.filter(({ handling }) => handling === wanted);

function attemptOf(start: StartCall, { events, leaderRequests, voteRequests }: RecordedRun): Attempt {
  const values = events.flatMap(event =>
    event.kind === 'entry' && event.command === start.command ? [event.value] : [],
  );
  const requests = leaderRequests.filter(({ atMs }) => atMs >= start.atMs);
  const isOfTerm = ({ term }: Rpc): boolean => term === start.term;
  const winner = withHandling(voteRequests, 'agreed').findLast(isOfTerm);
  const carriers = requests.filter(({ body }) => {
    const carried = valuesIn(JSON.stringify(body));
    return values.some(value => carried.has(value));
  });
  return { start, leader: (leaderRequests.find(isOfTerm) ?? winner)?.from, requests, carriers };
}

function sentText({ leader, requests, carriers }: Attempt, nodes: readonly string[]): string {
  const receivers = receiversOf(carriers);
  const others = without(nodes, leader ?? '', ...receivers).map(node => {
    const own = requests.filter(({ to }) => to === node);
    if (own.length === 0) return `No request was sent to ${node}`;
    const refused = withHandling(own, 'refused').length;
    const refusals = refused === 0 ? '' : `, and ${node} refused ${refused} of them`;
    return `The command was in none of the ${count(own.length, 'request')} to ${node}${refusals}`;
  });
  const sender = (carriers[0] ?? requests[0])?.sender;
  return [
    receivers.length === 0 ? 'to no node' : `to ${listed(receivers)}`,
    ...others,
    ...(sender === undefined ? [] : [`The requests come from ${sender}`]),
  ].join('. ');
}

function acceptedText({ carriers }: Attempt): string {
  const accepting = receiversOf(withHandling(carriers, 'agreed'));
  const others = without(receiversOf(carriers), ...accepting)
    .toSorted()
    .map(node => {
      const own = carriers.filter(({ to }) => to === node);
      const refused = withHandling(own, 'refused').length;
      if (refused > 0) return `${node} refused ${count(refused, 'request')} with the command`;
      if (withHandling(own, 'answered').length > 0) return `The replies of ${node} show neither yes nor no`;
      if (withHandling(own, 'running').length > 0) return `The handler of ${node} did not return`;
      return `The network did not deliver the command to ${node}`;
    });
  return [accepting.length === 0 ? 'by no follower' : `by ${listed(accepting)}`, ...others].join('. ');
}

function commitIndexOf({ fields }: Rpc): number | null {
  for (const [name, value] of fields) if (name.includes('commit') && typeof value === 'number') return value;
  return null;
}

/** The commit index of a later leader may cover another entry, so only the term of the start counts. */
function committedText({ start, leader = 'the leader', requests }: Attempt): string {
  const own = requests.filter(request => request.term === start.term && commitIndexOf(request) !== null);
  if (own.length === 0) return `not seen. No request of ${leader} showed a commit index`;
  const announcing = own.filter(request => (commitIndexOf(request) ?? 0) >= start.index);
  if (announcing.length === 0) {
    const highest = own.reduce((most, request) => Math.max(most, commitIndexOf(request) ?? 0), -Infinity);
    return `not seen. The highest commit index that ${leader} sent is ${highest}`;
  }
  const told = receiversOf(withHandling(announcing, 'agreed'));
  return `on ${leader}. ${told.length === 0 ? 'No follower' : listed(told)} accepted a request with that commit index`;
}

function appliedText(starts: readonly StartCall[], start: StartCall, { events, nodes }: RecordedRun): string {
  if (!events.some(({ kind }) => kind === 'listens')) return 'not on enough nodes, as the test says';
  const messages = events.flatMap(event =>
    event.kind === 'applied' && event.command === start.command && event.atMs >= start.atMs ? [event] : [],
  );
  if (messages.length === 0) return 'on no node. No ApplyMsg with the command arrived on applyCh';
  const applied = messages.filter(({ isIgnored }) => !isIgnored);
  const applying = [...new Set(applied.map(({ from }) => idOf(from)))];
  const ignored = without([...new Set(messages.map(({ from }) => idOf(from)))], ...applying);
  const invalid =
    ignored.length === 0
      ? ''
      : `. The tester ignored the ApplyMsg of ${listed(ignored)}, because CommandValid was false`;
  const [first] = applied;
  if (first === undefined) return `on no node${invalid}`;
  const others = without(nodes, ...applying);
  const lastMs = applied.findLast(({ index }) => index === first.index)?.atMs ?? first.atMs;
  const where =
    others.length === 0 ? `${listed(applying)}` : `${listed(applying)}, but not on ${listed(others)}`;
  const when = `The last of them applied it ${Math.round(lastMs - start.atMs)} ms after Start`;
  return starts.some(({ index }) => index === first.index)
    ? `on ${where}. ${when}${invalid}`
    : `on ${where}. Its CommandIndex is ${first.index}, but Start returned index ${start.index}${invalid}`;
}

/** @param command as the events show it */
export function commandProgress(command: string, run: RecordedRun): readonly string[] {
  const calls = run.events.flatMap(event =>
    event.kind === 'start' && event.command === command && event.atMs >= run.endMs - ATTEMPTS_MS
      ? [event]
      : [],
  );
  if (calls.length === 0) return [];
  const title = `How far command ${command} got:`;
  const starts = calls.filter(({ isLeader }) => isLeader);
  // A leader that gets the command again and again has had the most time for the first copy.
  const start = starts.find(({ term }) => term === starts.at(-1)?.term);
  if (start === undefined) {
    const refusals = `  started: on no node. Start returned false in ${count(calls.length, 'call')}.`;
    return [title, refusals, ...electionProgress(run)];
  }
  const attempt = attemptOf(start, run);
  const laterTerm = highestTerm([...run.voteRequests, ...attempt.requests]);
  const elections = laterTerm > start.term ? `. Later elections reached term ${laterTerm}` : '';
  return [
    title,
    `  started: on ${attempt.leader ?? 'a node'}, at index ${start.index} in term ${start.term}${elections}.`,
    `  sent: ${sentText(attempt, run.nodes)}.`,
    `  accepted: ${acceptedText(attempt)}.`,
    `  committed: ${committedText(attempt)}.`,
    `  applied: ${appliedText(starts, start, run)}.`,
    ...(calls.at(-1)?.isLeader === false ? electionProgress(run) : []),
  ];
}
