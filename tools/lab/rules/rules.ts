/**
 * The rules that can be turned off in the page. Each has an explanation, and a run that shows why the rule exists.
 *
 * @module
 */
import { RAFT_RULES, type RaftRule, type RuleName } from '../../../src/contract/raft-rules.ts';
import { chapterNamed, experimentOfChapter } from '../essay/chapters.ts';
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
  /** The line that turns the rule off in a script. */
  readonly command: string;
  readonly group: RaftRule['group'];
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

function ofTable(name: RuleName): Omit<Rule, 'acts' | 'harm'> {
  const { mutant, group, text, without, why, paper } = RAFT_RULES[name];
  const rule = `${text.replace(/\.$/, '')} (paper, ${paper}).`;
  return {
    name: mutant ?? name,
    command: `rule ${name} off`,
    group,
    rule,
    without: without.replace(/\.$/, ''),
    why,
  };
}

export const RULES: readonly Rule[] = [
  { ...ofTable('vote-once'), acts: CRASHES_DURING_ELECTIONS, harm: 'promise' },
  { ...ofTable('vote-for-newer-log'), acts: ONE_IS_BEHIND, harm: 'clients' },
  { ...ofTable('store-vote'), acts: POWER_CUTS, harm: 'promise' },
  { ...ofTable('sync-before-vote'), acts: SLOW_DISKS, harm: 'promise' },
  { ...ofTable('commit-needs-majority'), acts: LEADER_ALONE, harm: 'clients' },
  { ...ofTable('commit-own-term'), acts: [], harm: 'promise' },
  { ...ofTable('apply-after-commit'), acts: MINORITY, harm: 'clients' },
  { ...ofTable('commit-only-matched'), acts: SHORT_REIGNS, harm: 'clients' },
  { ...ofTable('truncate-on-conflict'), acts: ECHOES, harm: 'promise' },
  { ...ofTable('execute-once'), acts: ECHOES, harm: 'promise' },
  { ...ofTable('read-needs-majority'), acts: OLD_LEADERS_WITH_SLOW_CLOCKS, harm: 'clients' },
  { ...ofTable('commit-before-read'), acts: UNANNOUNCED_COMMITS, harm: 'clients' },
  { ...ofTable('read-after-apply'), acts: TWO_GET_NO_ENTRIES, harm: 'clients' },
  { ...ofTable('sync-before-ack'), acts: SLOW_DISKS, harm: 'promise' },
  { ...ofTable('fsync'), acts: POWER_CUTS, harm: 'promise' },
  { ...ofTable('sync-directory'), acts: POWER_CUTS_AFTER_SNAPSHOTS, harm: 'clients' },
];

export const ruleNamed = (name: string): Rule | undefined => RULES.find(rule => rule.name === name);
