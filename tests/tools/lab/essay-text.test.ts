/** Tests that the essay can be read from zero: no term and no sign appears before the text has defined it. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { OPENING } from '../../../tools/lab/essay/basic-chapters.ts';
import type { Chapter } from '../../../tools/lab/essay/chapter.ts';
import { ALL_CHAPTERS, chapterNamed, ESSAY, partsKnownIn } from '../../../tools/lab/essay/chapters.ts';
import { INTRODUCTION, LEAD } from '../../../tools/lab/essay/frame-texts.ts';
import { spansOf } from '../../../tools/lab/essay/prose.ts';
import { namedLinkOf } from '../../../tools/lab/experiment/named-link.ts';

const test = suite('the text of the essay');

const captionsOf = ({ story }: Chapter): readonly string[] =>
  story.steps
    .flatMap(({ say }) => (typeof say === 'object' ? [say.on, say.off] : [say]))
    .filter(text => typeof text === 'string');

/** Everything that the reader reads, in order, except the headings. */
const SPANS = [
  LEAD,
  ...captionsOf(OPENING),
  ...INTRODUCTION,
  ...ESSAY.flatMap(({ text, chapters }) => [
    ...text,
    ...chapters.flatMap(chapter => [
      ...chapter.text,
      ...(chapter.rule === undefined ? [] : [chapter.rule.text, chapter.rule.without]),
      ...captionsOf(chapter),
      chapter.rule?.kept ?? '',
      ...chapter.after,
    ]),
  ]),
].flatMap(spansOf);

const TERMS = (
  'node client log entr index appl cluster leader follower AppendEntries consensus heartbeat timeout candidate term RequestVote majorit ' +
  'commit commitIndex linearizab no-op votedFor fsync split.vote matchIndex nextIndex forwards retr snapshot InstallSnapshot member learner'
).split(' ');

for (const term of TERMS) {
  test(`${term} is defined where it first appears`, () => {
    const first = SPANS.find(({ text }) => new RegExp(`\\b${term}`, 'i').test(text));
    assert.is(first?.kind, 'definition', first?.text);
  });
}

test('a legend has only parts that the text has defined', () => {
  for (const chapter of ALL_CHAPTERS) {
    const known = partsKnownIn(chapter);
    assert.equal(
      chapter.legend.filter(part => !known.has(part)),
      [],
      chapter.name,
    );
  }
});

test('all markup is complete, and links within the page lead somewhere', () => {
  for (const span of SPANS) {
    assert.not.match(span.text, /[{}`[\]]/);
    if (span.kind !== 'link' || !span.address.startsWith('#')) continue;
    const link = namedLinkOf(span.address.slice(1));
    assert.ok(link?.kind === 'rule' ? chapterNamed(link.name) : link, span.address);
  }
});

test.run();
