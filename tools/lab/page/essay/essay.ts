/**
 * The essay "Why each rule of Raft exists": chapters that show Raft working, and then one chapter per rule. Each has a figure.
 *
 * @module
 */
import { messageOf } from '../../../../src/base/text/errors.ts';
import { byId, html } from '../../../../src/explain/page/viewer/elements.ts';
import { OPENING } from '../../essay/basic-chapters.ts';
import { type Chapter, type ChapterRule, type EssayPart, PAPER } from '../../essay/chapter.ts';
import { ALL_CHAPTERS, ESSAY } from '../../essay/chapters.ts';
import { CLOSING, INTRODUCTION, LEAD, NOTES, TITLE } from '../../essay/frame-texts.ts';
import { EXERCISES } from '../../exercises/exercises.ts';
import { chapterLink, exerciseLink } from '../../experiment/named-link.ts';
import type { Request, StageReply } from '../../session/stage.ts';
import { exerciseList } from '../dialogs/exercise-menu.ts';
import { shareChapter } from '../dialogs/share.ts';
import { startThread } from '../thread.ts';
import { Figure } from './figure.ts';
import { inline, paragraphs } from './prose.ts';

const LAB_TITLE = document.title;
/** A figure without a switch plays by itself while this share of it is in view. */
const IN_VIEW = 0.7;

const prose = (...children: readonly HTMLElement[]): HTMLElement =>
  html('div', { class: 'prose' }, ...children);

export class Essay {
  readonly #element = byId('essay');
  readonly #figures = new Map<string, Figure>();
  readonly #sections = new Map<string, HTMLElement>();
  /** The chapters whose recording was requested. The thread answers in this order. */
  readonly #waiting: string[] = [];
  /** The figures have their own thread, because a rule is turned off for a whole thread. */
  #worker: Promise<Worker> | null = null;

  /** @param name the chapter to scroll to, or null for the beginning */
  open(name: string | null): void {
    this.#show();
    for (const [other, section] of this.#sections) section.classList.toggle('chosen', other === name);
    this.#element.classList.toggle('has-chosen', name !== null);
    const section = this.#sections.get(name ?? '');
    // `scrollIntoView` would also scroll a page that embeds this one, and the focus would be taken from it.
    scrollTo(0, section === undefined ? 0 : scrollY + section.getBoundingClientRect().top);
    if (window.self === window.top)
      (section ?? this.#element).querySelector<HTMLElement>('h1, h3')?.focus({ preventScroll: true });
  }

  returnTo(top: number): void {
    this.#show();
    scrollTo(0, top);
  }

  #show(): void {
    document.body.classList.add('reading');
    document.title = TITLE;
    if (this.#sections.size === 0) this.#build();
  }

  get isOpen(): boolean {
    return document.body.classList.contains('reading');
  }

  close(): void {
    if (!this.isOpen) return;
    document.body.classList.remove('reading');
    document.title = LAB_TITLE;
    if (window.self === window.top) byId('ring').focus({ preventScroll: true });
  }

  #build(): void {
    const theme = html(
      'button',
      { type: 'button', 'aria-label': 'Light or dark', title: 'Light or dark' },
      '◐',
    );
    theme.addEventListener('click', () => byId('theme').click());
    const opening = this.#figureOf(OPENING, null);
    opening.repeats = true;
    this.#element.append(
      html(
        'nav',
        {},
        html('a', { href: '#lab', class: 'back' }, '★ Open the full lab'),
        html('a', { href: '#exercises' }, 'Exercises'),
        theme,
      ),
      html(
        'div',
        { class: 'opening' },
        prose(html('h1', { tabindex: -1 }, TITLE), html('p', { class: 'lead' }, LEAD)),
        opening.element,
      ),
      prose(...paragraphs(INTRODUCTION), html('div', { class: 'contents' }, ...ESSAY.map(contentsOf))),
      ...ESSAY.flatMap(({ title, text, chapters }) => [
        prose(html('h2', {}, title), ...paragraphs(text)),
        ...chapters.map(chapter => this.#sectionOf(chapter)),
      ]),
      prose(
        html('h2', {}, 'Now break it yourself'),
        ...paragraphs(CLOSING),
        exerciseList(),
        ...paragraphs(NOTES),
      ),
    );
  }

  #sectionOf(chapter: Chapter): HTMLElement {
    const { name, title, text, after, rule } = chapter;
    const embed = html('button', { type: 'button' }, 'Link or embed');
    embed.addEventListener('click', () => shareChapter(chapter));
    const link = html(
      'a',
      { href: `#${chapterLink(chapter)}` },
      html('span', {}, String(ALL_CHAPTERS.indexOf(chapter))),
      title,
    );
    const exercises = EXERCISES.filter(exercise => exercise.chapter === name).map(exercise =>
      html(
        'p',
        { class: 'soft' },
        'Exercise: ',
        html('a', { href: `#${exerciseLink(exercise.name)}` }, exercise.title),
      ),
    );
    const section = html(
      'section',
      { 'data-chapter': name },
      prose(
        html('h3', { tabindex: -1 }, link),
        ...paragraphs(text),
        ...(rule === undefined ? [] : [ruleBox(rule)]),
      ),
      this.#figureOf(chapter, [embed]).element,
      prose(...paragraphs(after), ...exercises),
    );
    this.#sections.set(name, section);
    return section;
  }

  #figureOf(chapter: Chapter, links: readonly HTMLElement[] | null): Figure {
    const figure = new Figure(chapter, links);
    this.#figures.set(chapter.name, figure);
    const near = new IntersectionObserver(
      entries => {
        if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
        near.disconnect();
        this.#record(chapter.name);
      },
      { rootMargin: '900px' },
    );
    near.observe(figure.element);
    if (chapter.rule === undefined && !matchMedia('(prefers-reduced-motion: reduce)').matches) {
      const threshold = chapter === OPENING ? IN_VIEW / 2 : IN_VIEW;
      const inView = new IntersectionObserver(
        entries => figure.playInView((entries.at(-1)?.intersectionRatio ?? 0) >= threshold),
        { threshold },
      );
      inView.observe(figure.element);
    }
    return figure;
  }

  #record(chapter: string): void {
    this.#worker ??= this.#start();
    this.#worker.then(
      worker => worker.postMessage({ kind: 'film', chapter } satisfies Request),
      (error: unknown) => this.#figures.get(chapter)?.fail(messageOf(error)),
    );
    this.#waiting.push(chapter);
  }

  async #start(): Promise<Worker> {
    const worker = await startThread();
    worker.onmessage = ({ data }: MessageEvent<StageReply>) => {
      const figure = this.#figures.get(this.#waiting.shift() ?? '');
      if (data.kind === 'film') figure?.load(data);
      else if (data.kind === 'failed') figure?.fail(data.message);
    };
    return worker;
  }
}

const contentsOf = ({ title, chapters }: EssayPart): HTMLElement =>
  html(
    'div',
    {},
    html('b', {}, title),
    html(
      'ol',
      {},
      ...chapters.map(chapter =>
        html(
          'li',
          { value: ALL_CHAPTERS.indexOf(chapter) },
          html('a', { href: `#${chapterLink(chapter)}` }, chapter.title),
        ),
      ),
    ),
  );

const ruleBox = ({ text, without, paper }: ChapterRule): HTMLElement =>
  html(
    'div',
    { class: 'rule' },
    html(
      'p',
      {},
      html('b', {}, 'The rule. '),
      ...inline(text),
      ' ',
      html('cite', {}, html('a', { href: PAPER }, 'Raft paper'), `, ${paper}`),
    ),
    html('p', { class: 'soft' }, html('b', {}, 'Rule off: '), without),
  );
