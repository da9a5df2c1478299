/**
 * The essay "Why each rule of Raft exists": one chapter per rule, each with a figure.
 *
 * @module
 */
import { messageOf } from '../../../base/text/errors.js';
import { byId, html } from '../../../explain/page/viewer/elements.js';
import type { Chapter } from '../../essay/chapter.js';
import { CHAPTERS } from '../../essay/chapters.js';
import { ruleLink } from '../../experiment/named-link.js';
import type { Request, StageReply } from '../../session/stage.js';
import { shareChapter } from '../dialogs/share.js';
import { startThread } from '../thread.js';
import { Figure } from './figure.js';

const INTRODUCTION = [
  'A few computers keep copies of one value: a price. Any of them may crash, and the network may lose or delay any message. Clients must not notice. Once a client has been told OK, every later read has to see that write or a newer one. This promise is called linearizability.',
  'Raft keeps the promise with a handful of rules, and each of them looks as if one could do without it. So let us try. Every figure begins with one rule turned off. Play it, and watch a client get a wrong answer. Then flip the switch: the same faults happen at the same moments, with the rule on.',
];

const NOTES = [
  'The figures run the code of a real store in this tab, and a linearizability checker reads the replies. Section numbers refer to the extended version of “In Search of an Understandable Consensus Algorithm” by Diego Ongaro and John Ousterhout.',
  'Unlike the paper, the store holds a pre-vote: a node first asks “would you vote?”, and starts a term only if a majority would. Section 9.6 of Ongaro’s dissertation “Consensus: Bridging Theory and Practice” describes it.',
];

export class Essay {
  readonly #element = byId('essay');
  readonly #figures = new Map<string, Figure>();
  readonly #sections = new Map<string, HTMLElement>();
  /** The figures have their own thread, because a rule is turned off for a whole thread. */
  #worker: Promise<Worker> | null = null;

  /** @param name the chapter to scroll to, or null for the beginning */
  open(name: string | null): void {
    document.body.classList.add('reading');
    if (this.#sections.size === 0) this.#build();
    for (const [other, section] of this.#sections) section.classList.toggle('chosen', other === name);
    this.#element.classList.toggle('has-chosen', name !== null);
    const top = this.#sections.get(name ?? '')?.getBoundingClientRect().top;
    // `scrollIntoView` would also scroll a page that embeds this one.
    scrollTo(0, top === undefined ? 0 : scrollY + top);
    for (const figure of this.#figures.values()) figure.draw();
  }

  get isOpen(): boolean {
    return document.body.classList.contains('reading');
  }

  close(): void {
    document.body.classList.remove('reading');
  }

  #build(): void {
    const observer = new IntersectionObserver(
      entries => {
        for (const { isIntersecting, target } of entries) {
          if (!isIntersecting) continue;
          observer.unobserve(target);
          this.#record(target.getAttribute('data-chapter') ?? '');
        }
      },
      { rootMargin: '600px' },
    );
    const sections = CHAPTERS.map((chapter, at) => this.#sectionOf(chapter, at + 1));
    for (const section of sections) observer.observe(section);
    addEventListener('resize', () => {
      for (const figure of this.#figures.values()) figure.draw();
    });
    this.#element.append(
      html(
        'div',
        { class: 'prose opening' },
        html('a', { href: '#lab', class: 'back' }, '★ raftkv lab'),
        html('h1', {}, 'Why each rule of Raft exists'),
        ...INTRODUCTION.map(text => html('p', {}, text)),
        html(
          'ol',
          { class: 'contents' },
          ...CHAPTERS.map(({ name, title }) =>
            html('li', {}, html('a', { href: `#${ruleLink(name)}` }, title)),
          ),
        ),
      ),
      ...sections,
      html(
        'div',
        { class: 'prose closing' },
        html('h2', {}, 'Now break it yourself'),
        html(
          'p',
          {},
          'With all rules on, some clients had to wait, and some never got an answer. None got a wrong one. ',
          html('a', { href: '#lab' }, 'Open the lab'),
          ', and try to find faults that change this.',
        ),
        ...NOTES.map(text => html('p', { class: 'soft' }, text)),
      ),
    );
  }

  #sectionOf(chapter: Chapter, number: number): HTMLElement {
    const { name, title, paper, text, rule } = chapter;
    const embed = html('button', { type: 'button' }, 'Link or embed');
    embed.addEventListener('click', () => shareChapter(chapter));
    const figure = new Figure(chapter, embed);
    const section = html(
      'section',
      { 'data-chapter': name },
      html(
        'div',
        { class: 'prose' },
        html('h2', {}, html('a', { href: `#${ruleLink(name)}` }, html('span', {}, String(number)), title)),
        ...text.map(paragraph => html('p', {}, paragraph)),
        html(
          'p',
          { class: 'rule' },
          html('b', {}, 'The rule. '),
          rule,
          html('cite', {}, `Raft paper, ${paper}`),
        ),
      ),
      figure.element,
    );
    this.#figures.set(name, figure);
    this.#sections.set(name, section);
    return section;
  }

  #record(chapter: string): void {
    this.#worker ??= this.#start();
    this.#worker.then(
      worker => worker.postMessage({ kind: 'film', chapter } satisfies Request),
      (error: unknown) => this.#figures.get(chapter)?.fail(messageOf(error)),
    );
    this.#waiting.push(chapter);
  }

  /** The chapters whose recording was requested. The thread answers in this order. */
  readonly #waiting: string[] = [];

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
