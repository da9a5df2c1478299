/**
 * Puzzles that the lab checks itself. The student is the network and the operator, and no timer runs out by itself.
 *
 * @module
 */
import { type Facts, PRICE_IS_5, type Story, withRole } from '../essay/story.ts';
import { type Act, DEFAULT_EXPERIMENT, type Experiment } from '../experiment/experiment.ts';

export interface Exercise {
  /** The name in the exercise's link. */
  readonly name: string;
  readonly title: string;
  readonly task: string;
  readonly hint: string;
  /** Shown with the solution. */
  readonly lesson: string;
  /** The chapter that teaches what the exercise needs. */
  readonly chapter: string;
  /** The mutant that turns a rule off, or null. */
  readonly rule: string | null;
  readonly story: Story;
  readonly maxMoves: number;
  /** Whether timeouts are the only moves. */
  readonly hasOnlyTimeouts?: true;
  readonly goal: (facts: Facts) => boolean;
}

/** The time of the first possible move. Every setup has ended by then. */
export const EXERCISE_BEGIN_MS = 500;

const NEW_CLUSTER: Story = { setting: { nodes: 3 }, setup: [], steps: [] };
const N0_LEADS: Story = { ...NEW_CLUSTER, setup: PRICE_IS_5 };

const leaderTerms = (facts: Facts): readonly number[] => withRole(facts, 'leader').map(({ term }) => term);

export const EXERCISES: readonly Exercise[] = [
  {
    name: 'first-write',
    title: 'The first write',
    task: 'Two of three nodes are down, and nobody leads. Get an OK for a write.',
    hint: 'Count how many nodes a majority needs. Then click a running node, and choose “Time out”.',
    lesson: 'Two of three nodes are enough. One is not, because crashed nodes still count among the three.',
    chapter: 'commit',
    rule: null,
    story: { ...NEW_CLUSTER, setup: ['kill 1,2'] },
    maxMoves: 3,
    goal: ({ acknowledgedWrites }) => acknowledgedWrites > 0,
  },
  {
    name: 'two-leaders',
    title: 'Two leaders',
    task: 'Make two nodes lead at once.',
    hint: 'A leader steps down only when it hears of a higher term.',
    lesson: 'Raft allows two leaders, in different terms. The older one can commit nothing.',
    chapter: 'election',
    rule: null,
    story: N0_LEADS,
    maxMoves: 2,
    goal: facts => leaderTerms(facts).length >= 2,
  },
  {
    name: 'split-vote',
    title: 'Nobody wins',
    task: 'With timeouts alone, make an election end with three candidates in one term and no leader.',
    hint: 'A node must time out before the first RequestVote reaches it. You can make moves while time is paused.',
    lesson: 'Each candidate has voted for itself. Random timeouts make this rare.',
    chapter: 'fixed-timeouts',
    rule: null,
    story: NEW_CLUSTER,
    maxMoves: 3,
    hasOnlyTimeouts: true,
    goal: facts =>
      facts.messages.length === 0 &&
      withRole(facts, 'candidate').filter(({ term }) => term === facts.nodes[0]?.term).length === 3,
  },
  {
    name: 'vanishing-entry',
    title: 'The vanishing entry',
    task: 'Make a node delete an entry from its log and take another in its place.',
    hint: 'Give a leader an entry that nobody else gets. Then let it meet its successor.',
    lesson: 'An entry that is not committed may be replaced. Its client never got an OK.',
    chapter: 'ignore-prev-log-term',
    rule: null,
    story: N0_LEADS,
    maxMoves: 4,
    goal: ({ happened }) => happened.has('truncate'),
  },
  {
    name: 'lost-write',
    title: 'Lose an acknowledged write',
    task: 'Get an OK for a write, and then read an older price.',
    hint: 'The leader no longer needs anybody for its OK. Who will lead when it is gone?',
    lesson: 'Only a majority guarantees that the next leader has the entry.',
    chapter: 'commit-without-quorum',
    rule: 'commit-without-quorum',
    story: N0_LEADS,
    maxMoves: 5,
    goal: ({ isMisled }) => isMisled,
  },
  {
    name: 'stale-read',
    title: 'Read the past',
    task: 'Read a price that an acknowledged write has already replaced.',
    hint: 'Start as in “Two leaders”. Write at one of them, and read at the other.',
    lesson: 'A leader cannot know that it still leads without asking a majority.',
    chapter: 'read-without-quorum',
    rule: 'read-without-quorum',
    story: N0_LEADS,
    maxMoves: 4,
    goal: ({ isMisled }) => isMisled,
  },
  {
    name: 'send-a-snapshot',
    title: 'Too far behind',
    task: 'Make a follower install a snapshot of the leader.',
    hint: 'The follower must miss an entry that the leader then deletes.',
    lesson: 'The leader sends its snapshot only when it no longer has the entry that a follower needs.',
    chapter: 'no-snapshot-for-the-slow',
    rule: null,
    story: N0_LEADS,
    maxMoves: 4,
    goal: ({ happened }) => happened.has('install'),
  },
  {
    name: 'one-term-two-leaders',
    title: 'Two leaders in one term',
    task: 'Make two nodes lead in the same term.',
    hint: 'The voter must not get the first leader’s no-op, and the second candidate must not hear of the term. Pause, and step message by message.',
    lesson: 'A vote that is only in memory can be given twice.',
    chapter: 'vote-not-stored',
    rule: 'vote-not-stored',
    story: NEW_CLUSTER,
    maxMoves: 6,
    goal: facts => new Set(leaderTerms(facts)).size < leaderTerms(facts).length,
  },
  {
    name: 'figure-8',
    title: 'Figure 8',
    task: 'Elect a leader that lacks a committed entry. Each AppendEntries carries one entry.',
    hint: 'Leave an entry of term 1 on n0 alone, and one of term 2 on n2 alone. Let n0 lead again, and cut it off when n1 has the old entry but not the no-op. Step message by message.',
    lesson: 'An entry of an earlier term is safe only once a later entry of the current term is committed.',
    chapter: 'commit-old-term',
    rule: 'commit-old-term',
    story: { ...N0_LEADS, setting: { nodes: 3, sendsSingleEntries: true } },
    maxMoves: 10,
    goal: ({ broken }) => broken === 'leader-completeness',
  },
];

export const exerciseNamed = (name: string): Exercise | undefined =>
  EXERCISES.find(exercise => exercise.name === name);

/** Returns the exercise that an experiment plays. A link that has changed the exercise's rule, or has added a script, plays none. */
export function exerciseOf({ plan, rule, script, scene }: Experiment): Exercise | undefined {
  const exercise = plan !== null && 'story' in plan ? exerciseNamed(plan.story) : undefined;
  return exercise?.rule === rule && script === null && scene === null ? exercise : undefined;
}

export const experimentOfExercise = (
  { name, rule, story }: Exercise,
  acts: readonly Act[] = [],
): Experiment => ({
  ...DEFAULT_EXPERIMENT,
  nodes: story.setting.nodes,
  rule,
  plan: { story: name },
  acts,
});
