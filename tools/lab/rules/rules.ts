/**
 * The rules that can be turned off in the page. Each has an explanation, and a run that shows why the rule exists.
 *
 * @module
 */
import { InvalidValue } from '../../../src/base/text/invalid-value.ts';
import { chapterNamed, experimentOfChapter } from '../essay/chapters.ts';
import { plainText } from '../essay/prose.ts';
import { type Act, DEFAULT_EXPERIMENT, type Experiment } from '../experiment/experiment.ts';
import { RULE_SEEDS } from './known-seeds.ts';
import {
  CRASHES_DURING_ELECTIONS,
  ECHOES,
  LEADER_ALONE,
  MINORITY,
  OLD_LEADERS_WITH_SLOW_CLOCKS,
  ONE_IS_BEHIND,
  POWER_CUTS,
  POWER_CUTS_AFTER_SNAPSHOTS,
  SHORT_REIGNS,
  SLOW_DISKS,
  TWO_GET_NO_ENTRIES,
  UNANNOUNCED_COMMITS,
} from './schedules.ts';

export interface Rule {
  /** Name of the simulator's mutant that breaks the rule. */
  readonly name: string;
  readonly group: 'Elections' | 'The log' | 'Reads' | 'The disk';
  /** Describes what the nodes do when the rule is turned off. */
  readonly without: string;
  readonly rule: string;
  readonly why: string;
  /** Faults that happen while simulated clients read and write. Empty if only the story of the rule's chapter shows the damage. */
  readonly acts: readonly Act[];
  /**
   * The first damage to show. `clients`: clients receive contradictory replies. `promise`: a guarantee between nodes is broken, which happens even in
   * runs where no client notices.
   */
  readonly harm: 'clients' | 'promise';
}

/** Returns the run that shows the damage. */
export function experimentWithout({ name, acts }: Rule): Experiment {
  const chapter = acts.length === 0 ? chapterNamed(name) : undefined;
  if (chapter !== undefined) return experimentOfChapter(chapter, false);
  return { ...DEFAULT_EXPERIMENT, rule: name, seed: RULE_SEEDS[name] ?? 1, acts };
}

/** A rule that has a chapter in the essay is worded there. */
function ofChapter(name: string): Pick<Rule, 'name' | 'rule' | 'without'> {
  const rule = chapterNamed(name)?.rule;
  if (rule === undefined) throw new InvalidValue(`there is no chapter ${name}`);
  const text = `${plainText(rule.text).replace(/\.$/, '')} (paper, ${rule.paper}).`;
  return { name, rule: text, without: rule.without.replace(/\.$/, '') };
}

export const RULES: readonly Rule[] = [
  {
    ...ofChapter('two-votes-in-a-term'),
    group: 'Elections',
    why: 'Two majorities have a node in common. As long as that node votes once, a term has one leader at most.',
    acts: CRASHES_DURING_ELECTIONS,
    harm: 'promise',
  },
  {
    ...ofChapter('vote-ignores-log-length'),
    group: 'Elections',
    why: 'A committed entry is on a majority. So every majority of voters has a node with the entry, and this node refuses a candidate without it. So a new leader has every committed entry: Leader Completeness.',
    acts: ONE_IS_BEHIND,
    harm: 'clients',
  },
  {
    ...ofChapter('vote-not-stored'),
    group: 'Elections',
    why: 'After a restart a node would vote again in the same term, and could elect a second leader.',
    acts: POWER_CUTS,
    harm: 'promise',
  },
  {
    ...ofChapter('vote-before-sync'),
    group: 'Elections',
    why: 'A write is durable only after fsync. If the power fails before that, the candidate counts a vote that its voter has forgotten.',
    acts: SLOW_DISKS,
    harm: 'promise',
  },
  {
    ...ofChapter('commit-without-quorum'),
    group: 'The log',
    why: 'A leader that is cut off would keep answering OK. The others elect a new leader, whose entries replace those writes.',
    acts: LEADER_ALONE,
    harm: 'clients',
  },
  {
    ...ofChapter('commit-old-term'),
    group: 'The log',
    why: 'An entry of an earlier term on a majority can still be replaced: a node whose last entry is of a newer term gets the votes of that majority (figure 8 of the Raft paper).',
    acts: [],
    harm: 'promise',
  },
  {
    ...ofChapter('commit-on-append'),
    group: 'The log',
    why: 'An entry that only a minority has may still be replaced. A node that has already applied it shows clients a write that never happened.',
    acts: MINORITY,
    harm: 'clients',
  },
  {
    name: 'heartbeat-commits-unmatched',
    group: 'The log',
    without: 'A heartbeat commits entries that the leader never compared',
    rule: 'A follower learns of a commit only as far as its log is known to match that of the leader.',
    why: 'It may have other entries at these places, left over from an earlier leader. It would apply those. In the paper, a heartbeat is an empty AppendEntries with its log check. Here it has no such check, so the leader sends at most the follower’s matchIndex.',
    acts: SHORT_REIGNS,
    harm: 'clients',
  },
  {
    ...ofChapter('truncate-on-any-append'),
    group: 'The log',
    why: 'Messages overtake each other. A late message has fewer entries than the follower has confirmed since. The follower would delete committed entries.',
    acts: ECHOES,
    harm: 'promise',
  },
  {
    ...ofChapter('duplicates-executed'),
    group: 'The log',
    why: 'Networks repeat messages, and nodes send again what was not answered. Without the number a counter would count one call twice.',
    acts: ECHOES,
    harm: 'promise',
  },
  {
    ...ofChapter('read-without-quorum'),
    group: 'Reads',
    why: 'A leader that was cut off does not know that the others have elected a new one. It would answer with values that have been replaced since.',
    acts: OLD_LEADERS_WITH_SLOW_CLOCKS,
    harm: 'clients',
  },
  {
    name: 'read-at-once-after-election',
    group: 'Reads',
    without: 'A new leader answers reads at once',
    rule: 'A new leader answers reads only when an entry of its own term is committed (paper, section 8).',
    why: 'A new leader has every committed entry, but does not know yet which entries are committed. Until it knows, its answers may be older than what clients were told before.',
    acts: UNANNOUNCED_COMMITS,
    harm: 'clients',
  },
  {
    name: 'read-before-apply',
    group: 'Reads',
    without: 'A node answers reads before it has caught up',
    rule: 'A node asks the leader how far the log was committed when the read came, and answers when it has executed everything up to there.',
    why: 'A node that loses messages is behind. It would tell one client the old value after another client has seen the new one.',
    acts: TWO_GET_NO_ENTRIES,
    harm: 'clients',
  },
  {
    ...ofChapter('ack-before-sync'),
    group: 'The disk',
    why: 'The leader counts the confirmations and tells the client that the write is safe. If the power fails then, the write may be on no disk at all.',
    acts: SLOW_DISKS,
    harm: 'promise',
  },
  {
    name: 'sync-does-nothing',
    group: 'The disk',
    without: 'fsync is left out',
    rule: 'What was confirmed survives a power cut: the node waits until the disk, and not only the operating system, has it.',
    why: 'write() hands the bytes to the operating system, which writes them later, in any order. After a power cut parts of the log are missing.',
    acts: POWER_CUTS,
    harm: 'promise',
  },
  {
    name: 'directory-not-synced',
    group: 'The disk',
    without: 'A node does not fsync the directory of a new file',
    rule: 'After a node creates or renames a file, it calls fsync on the directory too.',
    why: 'The bytes of a new file may be safe while its name is not: after a power cut the file is gone, with all acknowledged writes in it.',
    acts: POWER_CUTS_AFTER_SNAPSHOTS,
    harm: 'clients',
  },
];

export const ruleNamed = (name: string): Rule | undefined => RULES.find(rule => rule.name === name);
