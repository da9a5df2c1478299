/**
 * The texts before the first chapter and after the last.
 *
 * @module
 */
import { PAPER } from './chapter.ts';

export const TITLE = 'Why each rule of Raft exists';

export const LEAD = 'Raft lets a few computers act as one, even while some of them crash.';

export const INTRODUCTION = [
  'Databases such as etcd and CockroachDB trust it with what they must never lose. In this essay we first build it up from a single computer. Then we take its rules away, one at a time, and watch what goes wrong.',
  'Every figure runs the code of a real store in this tab, in slow motion. You can pause it, and drag the slider back and forth.',
];

export const CLOSING = [
  'With all rules on, some clients had to wait, and some never got an answer. None got a wrong one. Now it is your turn to be the network. The lab checks each of these exercises, and gives you a link to your solution.',
];

export const NOTES = [
  'Or [open the lab](#lab), and try anything. There, the store runs with all its optimisations, so you will meet messages that the figures do not have. The first is a pre-vote: before a node begins a term, it asks whether it could win.',
  `The section numbers refer to [In Search of an Understandable Consensus Algorithm (Extended Version)](${PAPER}) by Diego Ongaro and John Ousterhout. Its figure 2 has the core of Raft on one page, and you can now read it.`,
];
