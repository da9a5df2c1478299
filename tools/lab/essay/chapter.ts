/**
 * A chapter of the essay "Why each rule of Raft exists". All texts use the markup of `prose.ts`.
 *
 * @module
 */
import type { Part } from './prose.ts';
import type { Story } from './story.ts';

export const PAPER = 'https://raft.github.io/raft.pdf';
export const DISSERTATION = 'https://github.com/ongardie/dissertation';

export interface Chapter {
  /** The name in the chapter's link. For a chapter with a rule, it is also the name of the mutant that turns the rule off. */
  readonly name: string;
  /** Asks the chapter's question, and does not answer it. */
  readonly title: string;
  /** The paragraphs before the figure. */
  readonly text: readonly string[];
  readonly story: Story;
  /** The parts that the legend explains. Votes, timers, members, matchIndex and nextIndex are drawn only if they are listed here. */
  readonly legend: readonly Part[];
  /** The paragraphs after the figure. */
  readonly after: readonly string[];
  /** Absent in the chapters that show Raft working. */
  readonly rule?: ChapterRule;
}

export interface ChapterRule {
  /** The name of the rule in the menu and in the manual. */
  readonly title: string;
  readonly text: string;
  /** What the nodes do while the switch is off. */
  readonly without: string;
  /** The place in the paper. */
  readonly paper: string;
  /** What the clients have seen at the end if the nodes keep the rule. */
  readonly kept: string;
}

export type RuleChapter = Chapter & { readonly rule: ChapterRule };

/** Several chapters under one heading. */
export interface EssayPart {
  readonly title: string;
  readonly text: readonly string[];
  readonly chapters: readonly Chapter[];
}
