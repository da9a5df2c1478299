/**
 * The rules of Raft that the challenge can name as the cause of a failure.
 *
 * @module
 */

export interface Rule {
  /** Names the mistake in a few words, for the head of a column. */
  readonly title: string;
  readonly text: string;
  /** Place in Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm" (extended version). */
  readonly section: string;
  /** Anchor of the rule's chapter in the essay of the lab, or null. */
  readonly chapter: string | null;
}

const rule = (title: string, section: string, chapter: string | null, text: string): Rule => ({
  ...{ title, text, section, chapter },
});

export const RULES = {
  'state-machine': rule(
    'wrong state machine',
    '§5.3',
    'chapter=log',
    'a node executes each command when it applies the entry, with exactly the values that the client sent',
  ),
  'large-values': rule(
    'fails with large values',
    '§5.3',
    null,
    'a node keeps each value exactly as the client sent it, also a number of nine digits',
  ),
  'apply-in-order': rule(
    'applies out of order',
    'figure 2',
    'chapter=commit',
    'a node applies each committed entry once, in the order of the log',
  ),
  'apply-everywhere': rule(
    'does not apply',
    'figure 2',
    'chapter=commit',
    'each node applies the committed entries: a follower raises its commitIndex to the leaderCommit of AppendEntries',
  ),
  'start-result': rule(
    'wrong result of Start',
    '§5.3',
    'chapter=log',
    'Start returns the current term, and the index at which applyCh delivers the command if it is committed',
  ),
  'no-race': rule(
    'data race',
    'figure 2',
    null,
    'goroutines read and write the state of a node only while they hold its lock',
  ),
  'no-deadlock': rule('deadlock', 'figure 2', null, 'a running node keeps answering calls and messages'),
  'start-election': rule(
    'holds no elections',
    '§5.2',
    'chapter=election',
    'a follower that hears no leader within its election timeout asks the other nodes for their votes',
  ),
  'one-vote': rule(
    'votes twice',
    '§5.2',
    'rule=two-votes-in-a-term',
    'a node votes for at most one candidate in a term, and a candidate votes for itself',
  ),
  'vote-again': rule(
    'keeps an old vote',
    '§5.2',
    'chapter=election',
    'a node forgets its vote when its term rises, so it can vote again in each new term',
  ),
  'majority-of-votes': rule(
    'miscounts votes',
    '§5.2',
    'chapter=election',
    'a candidate needs the votes of a majority in its current term, and counts each voter once',
  ),
  heartbeats: rule(
    'silent winner',
    '§5.2',
    'chapter=election',
    'the winner of an election sends heartbeats at once, and again while it leads',
  ),
  'step-down': rule(
    'ignores a higher term',
    '§5.1',
    'chapter=election',
    'a leader that sees a higher term in any message becomes a follower',
  ),
  'reject-old-term': rule(
    'accepts an old term',
    '§5.1',
    'chapter=election',
    'a node rejects a message of an older term',
  ),
  'up-to-date': rule(
    'votes for an incomplete log',
    '§5.4.1',
    'rule=vote-ignores-log-length',
    'a voter refuses a candidate whose log is behind its own: it compares the terms of the last entries first, then the lengths, also if a snapshot has replaced the last entry',
  ),
  'commit-majority': rule(
    'acknowledges without a majority',
    '§5.3',
    'rule=commit-without-quorum',
    'a leader treats an entry as committed only after a majority has confirmed that very entry in the current term',
  ),
  'confirm-matching': rule(
    'confirms too much',
    '§5.3',
    'rule=commit-without-quorum',
    'a follower counts only for the entries that match those of the leader, not for the rest of its log',
  ),
  'commit-own-term': rule(
    'commits an old term',
    '§5.4.2',
    'rule=commit-old-term',
    'a leader commits by counting replicas only entries of its own term',
  ),
  'check-previous': rule(
    'skips the check of the log',
    '§5.3',
    'rule=ignore-prev-log-term',
    'a follower refuses AppendEntries, even an empty one, unless it has the previous entry with the same term',
  ),
  'keep-entries': rule(
    'mishandles a late AppendEntries',
    '§5.3',
    'rule=truncate-on-any-append',
    'a follower deletes entries only if they conflict with new ones, and appends only entries that it lacks',
  ),
  'replace-conflicts': rule(
    'keeps conflicting entries',
    '§5.3',
    'rule=ignore-prev-log-term',
    'a follower deletes an entry that conflicts with a new one, and all entries after it',
  ),
  'apply-committed': rule(
    'applies an uncommitted entry',
    'figure 2',
    'rule=commit-on-append',
    'a node applies only committed entries: a follower commits no further than the last entry that the leader has matched',
  ),
  'repair-log': rule(
    'never repairs a log',
    '§5.3',
    'rule=ignore-prev-log-term',
    'after a refusal, a leader goes back in its log until it matches that of the follower',
  ),
  'confirm-reads': rule(
    'reads from its own memory',
    '§8',
    'rule=read-without-quorum',
    'a node answers a read only after a majority has confirmed the leader',
  ),
  'read-after-commit': rule(
    'reads too early in a term',
    '§8',
    'rule=read-without-quorum',
    'a new leader answers reads only after it has committed an entry of its own term',
  ),
  'execute-once': rule(
    'executes a request twice',
    '§8',
    'rule=duplicates-executed',
    'a request that arrives twice takes effect once: each node records the executed requests, also in its snapshot',
  ),
  'refuse-safely': rule(
    'refuses a write that takes effect',
    '§8',
    'chapter=commit',
    'an entry in a log may still be committed by a later leader, so a node must not answer it with a definite error',
  ),
  'store-state': rule(
    'stores nothing',
    'figure 2',
    'rule=vote-not-stored',
    'a node stores its term, its vote and its log on disk before it replies',
  ),
  'store-vote': rule(
    'forgets its term or vote',
    'figure 2',
    'rule=vote-not-stored',
    'a node stores its term and its vote on disk before it replies',
  ),
  'store-log': rule(
    'forgets its log',
    'figure 2',
    'rule=ack-before-sync',
    'a node stores an entry on disk before it confirms the entry, and a leader before it counts its own copy',
  ),
  'restore-state': rule(
    'loses its state at a restart',
    '§7',
    'rule=no-snapshot-for-the-slow',
    'a restarted node rebuilds its state: it loads its stored snapshot, and applies the committed entries after it',
  ),
  'keep-snapshot': rule(
    'erases its stored snapshot',
    '§7',
    'rule=no-snapshot-for-the-slow',
    'a node keeps its stored snapshot until a newer one replaces it, so each Save must pass the current snapshot too',
  ),
  'install-snapshot': rule(
    'installs an incomplete snapshot',
    '§7',
    'rule=no-snapshot-for-the-slow',
    'a follower that installs a snapshot gets the effects of all entries that the snapshot replaces',
  ),
  'late-snapshot': rule(
    'goes back to an old snapshot',
    'figure 13',
    'rule=no-snapshot-for-the-slow',
    'a follower that receives an old snapshot keeps its newer entries and its newer state',
  ),
} as const satisfies Record<string, Rule>;

export type RuleId = keyof typeof RULES;
