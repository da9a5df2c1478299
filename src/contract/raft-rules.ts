/**
 * The rules of Raft that `rule NAME off` turns off. The command, its help and completion, the manual and the lab all read this table.
 *
 * @module
 */

export interface RaftRule {
  /** The mutant of the simulator that breaks the rule. Null: the rule is a setting, and no reply is wrong without it. */
  readonly mutant: string | null;
  readonly group: 'Elections' | 'The log' | 'Reads' | 'The disk';
  readonly title: string;
  readonly text: string;
  /** What the nodes do while the rule is off. */
  readonly without: string;
  readonly why: string;
  /** The place in the Raft paper, or in the dissertation. */
  readonly paper: string;
}

export const RAFT_RULES = {
  'vote-once': {
    mutant: 'two-votes-in-a-term',
    group: 'Elections',
    title: 'Vote once per term',
    text: 'A node votes for at most one candidate in a term, and remembers that candidate in votedFor.',
    without: 'A node votes for every candidate that asks.',
    why: 'Two majorities have a node in common. As long as that node votes once, a term has one leader at most.',
    paper: 'section 5.2',
  },
  'vote-for-newer-log': {
    mutant: 'vote-ignores-log-length',
    group: 'Elections',
    title: 'Refuse candidates that are behind',
    text: 'A node votes only for a candidate whose log is at least as up-to-date as its own: the last entry has a later term, or it has the same term and the log is at least as long.',
    without: 'A voter ignores the length of the candidate’s log.',
    why: 'A committed entry is on a majority. So every majority of voters has a node with the entry, and this node refuses a candidate without it. So a new leader has every committed entry: Leader Completeness.',
    paper: 'section 5.4.1',
  },
  'store-vote': {
    mutant: 'vote-not-stored',
    group: 'Elections',
    title: 'Store the vote',
    text: 'A node keeps three things on its disk: its log, its current term, and votedFor.',
    without: 'A node forgets its vote when it crashes.',
    why: 'After a restart a node would vote again in the same term, and could elect a second leader.',
    paper: 'figure 2, persistent state',
  },
  'sync-before-vote': {
    mutant: 'vote-before-sync',
    group: 'Elections',
    title: 'Sync before voting',
    text: 'A node answers RequestVote only after fsync has made its vote durable.',
    without: 'The vote leaves while the disk is still writing it.',
    why: 'A write is durable only after fsync. If the power fails before that, the candidate counts a vote that its voter has forgotten.',
    paper: 'figure 2, “updated on stable storage before responding to RPCs”',
  },
  'commit-needs-majority': {
    mutant: 'commit-without-quorum',
    group: 'The log',
    title: 'Commit with a majority',
    text: 'The leader commits an entry of its own term when a majority has stored it. Only then does it answer the client.',
    without: 'The leader commits what it alone has stored.',
    why: 'A leader that is cut off would keep answering OK. The others elect a new leader, whose entries replace those writes.',
    paper: 'section 5.3',
  },
  'commit-own-term': {
    mutant: 'commit-old-term',
    group: 'The log',
    title: 'Count only entries of the current term',
    text: 'A leader commits by counting copies only for entries of its own term. All earlier entries are committed together with such an entry.',
    without: 'A leader commits every entry that a majority has.',
    why: 'An entry of an earlier term on a majority can still be replaced: a node whose last entry is of a newer term gets the votes of that majority (figure 8 of the Raft paper).',
    paper: 'section 5.4.2, figure 8',
  },
  'apply-after-commit': {
    mutant: 'commit-on-append',
    group: 'The log',
    title: 'Apply only committed entries',
    text: 'A node applies entries only up to its commitIndex, which a follower learns from the leader.',
    without: 'A follower applies each entry when it arrives.',
    why: 'An entry that only a minority has may still be replaced. A node that has already applied it shows clients a write that never happened.',
    paper: 'sections 5.3 and 5.4.3',
  },
  'commit-only-matched': {
    mutant: 'heartbeat-commits-unmatched',
    group: 'The log',
    title: 'Commit only matched entries',
    text: 'A follower learns of a commit only as far as its log is known to match that of the leader.',
    without: 'A heartbeat commits entries that the leader never compared.',
    why: 'It may have other entries at these places, left over from an earlier leader. It would apply those. In the paper, a heartbeat is an empty AppendEntries with its log check. Here it has no such check, so the leader sends at most the follower’s matchIndex.',
    paper: 'figure 2, AppendEntries, step 5',
  },
  'truncate-on-conflict': {
    mutant: 'truncate-on-any-append',
    group: 'The log',
    title: 'Delete only conflicting entries',
    text: 'A follower deletes entries only from the first one that conflicts with a new entry: same index, different term.',
    without: 'A follower deletes every entry after the last one in an AppendEntries.',
    why: 'Messages overtake each other. A late message has fewer entries than the follower has confirmed since. The follower would delete committed entries.',
    paper: 'figure 2, AppendEntries, step 3',
  },
  'execute-once': {
    mutant: 'duplicates-executed',
    group: 'The log',
    title: 'Execute a retry once',
    text: 'Every command has a serial number. A node skips an entry whose number it has already applied.',
    without: 'A node applies every copy of a command.',
    why: 'Networks repeat messages, and nodes send again what was not answered. Without the number a counter would count one call twice.',
    paper: 'section 8',
  },
  'read-needs-majority': {
    mutant: 'read-without-quorum',
    group: 'Reads',
    title: 'Ask a majority before a read',
    text: 'Before it answers a read, the leader exchanges heartbeats with a majority, to confirm that it still leads.',
    without: 'A leader answers reads from its own data at once.',
    why: 'A leader that was cut off does not know that the others have elected a new one. It would answer with values that have been replaced since.',
    paper: 'section 8',
  },
  'commit-before-read': {
    mutant: 'read-at-once-after-election',
    group: 'Reads',
    title: 'Commit before the first read',
    text: 'A new leader answers reads only when an entry of its own term is committed.',
    without: 'A new leader answers reads at once.',
    why: 'A new leader has every committed entry, but does not know yet which entries are committed. Until it knows, its answers may be older than what clients were told before.',
    paper: 'section 8',
  },
  'read-after-apply': {
    mutant: 'read-before-apply',
    group: 'Reads',
    title: 'Apply before a read',
    text: 'A node asks the leader how far the log was committed when the read came, and answers when it has executed everything up to there.',
    without: 'A node answers reads before it has caught up.',
    why: 'A node that loses messages is behind. It would tell one client the old value after another client has seen the new one.',
    paper: 'section 8',
  },
  'sync-before-ack': {
    mutant: 'ack-before-sync',
    group: 'The disk',
    title: 'Sync before confirming',
    text: 'A follower answers AppendEntries only after fsync has made the entries durable.',
    without: 'A follower confirms entries while the disk is still writing them.',
    why: 'The leader counts the confirmations and tells the client that the write is safe. If the power fails then, the write may be on no disk at all.',
    paper: 'figure 2, persistent state',
  },
  fsync: {
    mutant: 'sync-does-nothing',
    group: 'The disk',
    title: 'Call fsync',
    text: 'What was confirmed survives a power cut: the node waits until the disk, and not only the operating system, has it.',
    without: 'A node leaves out the fsync of its log.',
    why: 'write() hands the bytes to the operating system, which writes them later, in any order. After a power cut parts of the log are missing.',
    paper: 'figure 2, persistent state',
  },
  'sync-directory': {
    mutant: 'directory-not-synced',
    group: 'The disk',
    title: 'Sync the directory',
    text: 'After a node creates or renames a file, it calls fsync on the directory too.',
    without: 'A node does not fsync the directory of a new file.',
    why: 'The bytes of a new file may be safe while its name is not: after a power cut the file is gone, with all acknowledged writes in it.',
    paper: 'figure 2, persistent state',
  },
  'check-quorum': {
    mutant: null,
    group: 'Elections',
    title: 'Step down without a majority',
    text: 'A leader steps down if no majority has answered it for an election timeout.',
    without: 'A leader stays in office until it hears of a later term.',
    why: 'A leader that can send but not receive keeps the followers from an election, and commits nothing.',
    paper: 'dissertation, section 6.2',
  },
  'pre-vote': {
    mutant: null,
    group: 'Elections',
    title: 'Ask before an election',
    text: 'A node raises its term only if a majority says that it would vote for the node.',
    without: 'A node raises its term at every election timeout.',
    why: 'A node that was cut off would return with a higher term, and depose a healthy leader.',
    paper: 'dissertation, section 9.6',
  },
} as const satisfies Record<string, RaftRule>;

export type RuleName = keyof typeof RAFT_RULES;

export const RULE_NAMES = Object.keys(RAFT_RULES) as readonly RuleName[];

/** Whether a client can lose a write or get a wrong reply without the rule. */
export const isSafetyRule = (name: RuleName): boolean => RAFT_RULES[name].mutant !== null;

/** Both lists are in the order in which the rules were turned off. */
export interface BrokenRules {
  readonly off: readonly RuleName[];
  /** The rules that are off, or were off earlier. Their damage stays until the cluster ends. */
  readonly everOff: readonly RuleName[];
}

/** Returns the rules that may explain damage, such as `rule fsync off`. Null: no rule explains damage, so it is a bug. */
export function causeOfDamage(rules: BrokenRules | undefined): string | null {
  const causes = rules?.everOff.filter(isSafetyRule) ?? [];
  return causes.length === 0 ? null : causes.map(name => `rule ${name} off`).join(', ');
}

/** Such as `rules off: fsync; off earlier: pre-vote`. */
export function brokenRulesText({ off, everOff }: BrokenRules): string {
  const earlier = everOff.filter(name => !off.includes(name));
  const now =
    off.length === 0 ? 'all rules on' : `${off.length === 1 ? 'rule' : 'rules'} off: ${off.join(', ')}`;
  return earlier.length === 0 ? now : `${now}; off earlier: ${earlier.join(', ')}`;
}
