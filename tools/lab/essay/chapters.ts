/**
 * The parts and chapters of the essay in their order.
 *
 * @module
 */
import { DEFAULT_EXPERIMENT, type Experiment } from '../experiment/experiment.ts';
import { BASIC_CHAPTERS, OPENING } from './basic-chapters.ts';
import type { Chapter, EssayPart, RuleChapter } from './chapter.ts';
import { CLIENT_CHAPTERS } from './client-chapters.ts';
import { ELECTION_CHAPTERS } from './election-chapters.ts';
import { LOG_CHAPTERS } from './log-chapters.ts';
import { definedIn, type Part } from './prose.ts';
import { UPKEEP_CHAPTERS } from './upkeep-chapters.ts';

export const ESSAY: readonly EssayPart[] = [
  { title: 'Raft at work', text: [], chapters: BASIC_CHAPTERS },
  {
    title: 'The promise, and who may lead',
    text: [
      'You now know how Raft works. What does it promise? To its clients, the cluster must look like one node that never crashes. After a write has got its OK, every later read returns its value or a newer one. The same holds after any client has read the value. And no command takes effect twice. This promise is called {word!linearizability}. A client without an answer has been promised nothing: its write may take effect, or not.',
      'The second promise is {word!progress}: while a majority is running and connected, clients get answers. Nodes may crash, and messages may be lost, delayed or repeated. Raft assumes only that no node lies, and that a disk keeps what it has confirmed.',
      'A handful of rules keep these promises, and each looks as if one could do without it. So let us try. Every figure from here on has a switch, and begins with one rule turned off. Play it, and watch a promise break: answers that contradict each other turn red, together with the write that they concern. Then flip the switch: the same faults happen with the rule on.',
      'Three details are new. The story chooses whose timer runs out, so the rings are hidden. Before it answers a read, the leader asks “still me?”. And a new leader begins its term with a {word!no-op}, an entry without a command. Later chapters show why it [asks](#rule=read-without-quorum), and what [the no-op](#rule=commit-old-term) is for.',
    ],
    chapters: ELECTION_CHAPTERS,
  },
  { title: 'Keeping the logs equal', text: [], chapters: LOG_CHAPTERS },
  { title: 'Serving clients', text: [], chapters: CLIENT_CHAPTERS },
  { title: 'Running for years', text: [], chapters: UPKEEP_CHAPTERS },
];

/** The chapters that have a switch. */
export const CHAPTERS: readonly RuleChapter[] = [
  ...ELECTION_CHAPTERS,
  ...LOG_CHAPTERS,
  ...CLIENT_CHAPTERS,
  ...UPKEEP_CHAPTERS,
];

export const ALL_CHAPTERS: readonly Chapter[] = [OPENING, ...ESSAY.flatMap(({ chapters }) => chapters)];

export const chapterNamed = (name: string): Chapter | undefined =>
  ALL_CHAPTERS.find(chapter => chapter.name === name);

export const experimentOfChapter = ({ story, name, rule }: Chapter, isRuleOn: boolean): Experiment => ({
  ...DEFAULT_EXPERIMENT,
  nodes: story.setting.nodes,
  rule: isRuleOn || rule === undefined ? null : name,
  plan: { story: name },
});

/** Returns the parts that the text has defined when the reader reaches the figure of this chapter. */
export function partsKnownIn(chapter: Chapter): ReadonlySet<Part> {
  // The opening figure comes before all text, and its captions speak of the star.
  if (chapter === OPENING) return new Set(['leader'] as const);
  return new Set(
    ALL_CHAPTERS.slice(0, ALL_CHAPTERS.indexOf(chapter) + 1).flatMap(({ text }) => definedIn(text)),
  );
}
