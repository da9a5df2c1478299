/**
 * Turns the facts of the history into lines of a list of events, for the replay page and the lab.
 *
 * @module
 */
import { type Fact, isRepair } from '../../cluster/common/reasons/fact.ts';
import { factText } from '../../cluster/common/reasons/step-text.ts';
import type { LoggedEvent } from '../../contract/status/event-detail.ts';
import type { ClusterEventKind } from '../../contract/status/status.ts';

const KINDS: Partial<Record<Fact['kind'], ClusterEventKind>> = {
  'pre-vote-granted': 'vote',
  'vote-granted': 'vote',
  'vote-refused': 'vote',
  leads: 'leader',
  'stepped-down': 'step-down',
  compacted: 'snapshot',
  'snapshot-sent': 'snapshot',
  'snapshot-part': 'snapshot',
  'snapshot-accepted': 'snapshot',
  'learner-added': 'membership',
  promoted: 'membership',
  demoted: 'membership',
};

const TOLD_AS_FACTS: ReadonlySet<string | undefined> = new Set([
  'campaign',
  'vote',
  'leader',
  'step-down',
  'voters',
  'snapshot-sent',
  'snapshot-installed',
  'entries-deleted',
  'caught-up',
]);

/** Whether a fact says the same as this line of the event log. */
export const isToldAsFact = ({ detail }: LoggedEvent): boolean => TOLD_AS_FACTS.has(detail?.code);

/** @param voters number of voters in the cluster */
export const factLine = (
  fact: Fact,
  voters: number,
): { readonly kind: ClusterEventKind; readonly text: string } => ({
  kind: KINDS[fact.kind] ?? (isRepair(fact) ? 'repair' : 'election'),
  text: factText(fact, voters),
});

export const isAboutPreVote = (fact: Fact): boolean =>
  fact.kind === 'timed-out' || fact.kind === 'pre-vote-granted' || ('isPreVote' in fact && fact.isPreVote);
