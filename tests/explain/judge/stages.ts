/**
 * Judges one stage of a slow replay.
 *
 * @module
 */
import type { RecordedElection } from '../../../src/cluster/common/actions/recorded-election.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { type ElectionStage, electionStages } from '../../../src/explain/view/election-stages.ts';
import { outlineOf, termAt } from '../../../src/explain/view/log-terms.ts';
import { claim } from './claim.ts';
import { judgeFact } from './facts.ts';
import { judgeReportedLog, judgeRole } from './nodes.ts';
import type { Span, Truth } from './truth.ts';

/** A running node reports a change within this time. */
export const STALE_MS = 600;

/** The last round of a record ends within this time. */
const ROUND_MS = 1_000;

/** Returns the time that a stage may be about. A stage also has the like steps of other nodes, which may come later in the record. */
export function spanOfStage(record: RecordedElection, { excerpt }: ElectionStage): Span {
  const atMs = excerpt?.atMs ?? 0;
  const round = record.episodes.find(
    one => one.kind === 'round' && one.campaigns.some(({ atWin }) => atWin?.atMs === atMs),
  );
  const lastMs = electionStages(record).at(-1)?.excerpt?.atMs ?? 0;
  return [(round?.before?.atMs ?? atMs) - STALE_MS, Math.max(atMs, lastMs) + ROUND_MS];
}

export function judgeStage(truth: Truth, stage: ElectionStage, shown: ClusterStatus, span: Span): void {
  for (const fact of stage.facts) judgeFact(truth, fact, span);
  for (const { node, state, raft } of shown.nodes) {
    if (raft === null || state === 'removed') continue;
    judgeReportedLog(truth, node, outlineOf(raft), [0, span[1]]);
    if (state !== 'up' || stage.nodes.get(node)?.isUp !== true) continue;
    const part = stage.parts.get(node);
    const votes = part?.kind === 'candidate' || part?.kind === 'pre-candidate' ? part.votes : null;
    judgeRole(truth, { node, role: raft.role, term: raft.term, votes }, span);
  }
  for (const { from, to, purpose, fate } of [...stage.travelling, ...stage.arrived]) {
    const type = { 'vote-request': 'RequestVote', 'pre-vote-request': 'PreVote', no: 'Reply', yes: 'Reply' }[
      purpose as string
    ];
    if (type === undefined || fate !== 'arrived' || shown.nodes[to]?.state !== 'up') continue;
    const hasArrived = truth
      .handledBy(to, [span[0], Number.POSITIVE_INFINITY])
      .some(one => one.from === from && one.message.type.endsWith(type));
    claim('arrival', hasArrived, () => ({ from, to, purpose, span }));
  }
  judgeAgreement(stage, shown);
}

/** The logs in the picture are those of which the sentence speaks. */
function judgeAgreement({ facts }: ElectionStage, { nodes }: ClusterStatus): void {
  for (const fact of facts) {
    for (const own of 'nodes' in fact ? fact.nodes.flatMap(node => nodes[node] ?? []) : []) {
      const { raft } = own;
      if (raft === null) continue;
      const evidence = () => ({ fact, raft });
      if (fact.kind === 'caught-up') claim('picture of a fact', raft.lastIndex === fact.index, evidence);
      if (fact.kind === 'deleted')
        claim('picture of a fact', termAt(own, fact.last.index) === fact.last.term, evidence);
      if (fact.kind === 'append-rejected')
        claim('picture of a fact', termAt(own, fact.previous.index) === fact.ownTerm, evidence);
      if (fact.kind === 'vote-refused' && fact.reason.why === 'log-behind')
        claim('picture of a fact', raft.lastIndex === fact.reason.own.index, evidence);
      if (fact.kind === 'campaigns' || fact.kind === 'vote-granted')
        claim('picture of a fact', raft.lastTerm < fact.term, evidence);
    }
  }
}
