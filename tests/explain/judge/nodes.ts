/**
 * Judges what a picture shows of the nodes: roles, terms, votes, logs, and the distances between the logs.
 *
 * @module
 */
import type { ClusterStatus, NodeStatus } from '../../../src/contract/status/status.ts';
import type { NodeView } from '../../../src/explain/page/recording/view.ts';
import { type LogOutline, termIn } from '../../../src/explain/view/log-columns.ts';
import { distanceOf, outlineOf } from '../../../src/explain/view/log-terms.ts';
import { claim } from './claim.ts';
import type { Span, TrueState, Truth } from './truth.ts';

/** Whether the log has the shown terms. */
function hasTerms(state: TrueState, log: LogOutline): boolean {
  const starts = log.shape.filter((_, at) => at % 2 === 0);
  return [log.last, ...starts, ...starts.map(index => index - 1)].every(index =>
    [null, state.termOf(index)].includes(termIn(log, index)),
  );
}

const isLog = (state: TrueState, log: LogOutline): boolean => state.last === log.last && hasTerms(state, log);

/** A picture that is drawn from the status has only logs that a node has had, each with its own commit index. */
export function judgeReportedLog(truth: Truth, node: number, log: LogOutline, span: Span): void {
  const states = truth.statesOf(node, span);
  const isTrue = states.some(state => isLog(state, log) && state.commit === log.commit);
  claim('log', isTrue, () => ({ node, log, span, states: states.slice(-5) }));
}

/** A trace has one line for each entry, so its picture may show a log within the turn that changes it. */
export function judgeTracedLog(truth: Truth, node: number, log: LogOutline, span: Span): void {
  const states = truth.statesOf(node, span);
  // The trace has the entries after a snapshot only when the snapshot is stored.
  if (states.some(({ isStoringSnapshot }) => isStoringSnapshot)) return;
  const isTrue = states.some(
    state => isLog(state, log) || (states.length > 1 && state.last > log.last && hasTerms(state, log)),
  );
  const isCommitted = log.commit === 0 || (truth.commits.get(log.commit)?.atMs ?? Number.NaN) <= span[1];
  claim('traced log', isTrue && isCommitted, () => ({ node, log, span, states: states.slice(-5) }));
}

/** @param votes null if the picture shows none */
export function judgeRole(
  truth: Truth,
  shown: Pick<NodeView, 'node' | 'term'> & { readonly role: string; readonly votes: number | null },
  span: Span,
): void {
  const states = truth.statesOf(shown.node, span);
  const isTrue = states.some(
    ({ role, term, votes }) => role === shown.role && term === shown.term && votes === (shown.votes ?? votes),
  );
  claim(shown.role, isTrue, () => ({ shown, span, states: states.slice(-5) }));
}

/** Judges a node of the page or of the lab. */
export function judgeNodeView(
  truth: Truth,
  view: NodeView,
  span: Span,
  judgeLog: typeof judgeTracedLog,
): void {
  const { node, role, term, voteCount = 0 } = view;
  if (['down', 'paused', 'starting', 'faulty'].includes(role)) return;
  judgeRole(truth, { node, role: role === 'learner' ? 'follower' : role, term, votes: voteCount }, span);
  judgeLog(truth, node, view, span);
}

export interface TrueDistance {
  readonly wrong: number;
  readonly behind: number;
  readonly isRepairable: boolean;
}

/** Compares the whole logs of which the picture shows the ends. Returns null if the picture has no leader to compare with. */
function trueDistance(
  truth: Truth,
  { node, raft }: NodeStatus,
  status: ClusterStatus,
  toMs: number,
): TrueDistance | null {
  const leaders = status.nodes[status.leader ?? -1]?.raft;
  if (raft === null || leaders == null || status.leader === null) return null;
  const own = truth.statesOf(node, [0, toMs]).findLast(state => isLog(state, outlineOf(raft)));
  const theirs = truth.statesOf(status.leader, [0, toMs]).findLast(state => isLog(state, outlineOf(leaders)));
  // The node may follow a leader of which the picture does not know yet.
  if (own === undefined || theirs === undefined || own.lastTerm > leaders.term) return null;
  // The leader may have written entries since its report.
  if (own.lastTerm === leaders.term && own.last > theirs.last)
    return { wrong: 0, behind: 0, isRepairable: true };
  let common = Math.min(own.last, theirs.last);
  while (common > 0 && own.termOf(common) !== theirs.termOf(common)) common--;
  return { wrong: own.last - common, behind: theirs.last - common, isRepairable: raft.commit <= common };
}

/** @param judgeMore gets each distance that the picture can know exactly */
export function judgeDistances(
  truth: Truth,
  status: ClusterStatus,
  toMs: number,
  judgeMore?: (node: NodeStatus, distance: TrueDistance) => void,
): void {
  for (const node of status.nodes) {
    const [shown, real] = [distanceOf(node, status), trueDistance(truth, node, status, toMs)];
    if (shown === null || real === null || node.node === status.leader) continue;
    const evidence = () => ({
      node: node.node,
      shown,
      real,
      own: node.raft,
      leaders: status.nodes[status.leader ?? -1]?.raft,
    });
    if (shown.wrong > 0)
      claim(
        shown.isRepairable ? 'promise of a repair' : 'no promise',
        shown.isRepairable === real.isRepairable,
        evidence,
      );
    if (!shown.isExact)
      claim('least distance', shown.wrong <= real.wrong && shown.behind <= real.behind, evidence);
    else {
      claim(
        real.wrong > 0 ? 'wrong entries' : 'distance',
        shown.wrong === real.wrong && shown.behind === real.behind,
        evidence,
      );
      judgeMore?.(node, real);
    }
  }
}
