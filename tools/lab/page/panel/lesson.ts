/**
 * The card that explains the rule that is turned off. During the scene of a chapter, it also shows the caption of the current step.
 *
 * @module
 */
import { byId, html } from '../../../../src/explain/page/viewer/elements.ts';
import { chapterNamed } from '../../essay/chapters.ts';
import { plainText } from '../../essay/prose.ts';
import { chapterLink } from '../../experiment/named-link.ts';
import { type Rule, ruleNamed } from '../../rules/rules.ts';
import type { LabView } from '../../session/lab-view.ts';
import type { OtherRule } from '../../session/stage.ts';

const line = (head: string, text: string | undefined): readonly HTMLElement[] =>
  text === undefined ? [] : [html('p', {}, html('b', {}, `${head}: `), text)];

function button(text: string, onClick: () => void): HTMLElement {
  const made = html('button', { type: 'button' }, text);
  made.addEventListener('click', onClick);
  return made;
}

export const TIMERS_OFF = 'Timers are off: an election starts only when you choose “Time out” on a node.';

export class Lesson {
  /** The rules that have no explanation of their own in the page. */
  others: readonly OtherRule[] = [];
  readonly #caption = html('p', { class: 'caption' });
  readonly #timers = html('p', { class: 'soft' }, TIMERS_OFF);
  readonly #underLoad: (rule: Rule) => void;

  /** @param underLoad opens the run in which the rule is off while many clients read and write */
  constructor(underLoad: (rule: Rule) => void) {
    this.#underLoad = underLoad;
  }

  /** @param name the rule that is turned off, or that a story is about; null hides the card */
  show(name: string | null, isRuleOn: boolean): void {
    const chapter = chapterNamed(name ?? '');
    this.#caption.textContent = '';
    byId('lesson').hidden = name === null;
    if (name === null) return;
    const rule = ruleNamed(name);
    const other = this.others.find(known => known.name === name);
    const buttons =
      chapter === undefined
        ? []
        : [
            ...(chapter.rule === undefined
              ? []
              : [
                  button(`Play with the rule ${isRuleOn ? 'off' : 'on'}`, () =>
                    location.assign(`#${chapterLink(chapter, { atMs: 0, isRuleOn: !isRuleOn })}`),
                  ),
                ]),
            button('Read the chapter', () => location.assign(`#${chapterLink(chapter)}`)),
            ...(rule === undefined
              ? []
              : [
                  button(rule.acts.length === 0 ? 'Go to the damage' : 'Rule off under load', () =>
                    this.#underLoad(rule),
                  ),
                ]),
          ];
    const texts = [
      ...line('The rule', rule?.rule ?? (chapter?.rule && plainText(chapter.rule.text))),
      ...line('Why it is there', rule?.why),
      ...line('Source', other?.source),
    ];
    byId('lesson').replaceChildren(
      html(
        'h2',
        {},
        isRuleOn
          ? 'All rules are on'
          : `Rule off: ${rule?.without ?? chapter?.rule?.without ?? other?.breaks ?? name}`,
      ),
      this.#caption,
      this.#timers,
      html('div', { class: 'buttons' }, ...buttons),
      // The reader of a figure has read the rule, and needs the room for the events.
      ...(chapter?.rule === undefined
        ? texts
        : [html('details', {}, html('summary', {}, 'About this rule'), ...texts)]),
    );
  }

  showFrame({ caption, view }: LabView): void {
    this.#timers.toggleAttribute('hidden', view.hasTimers);
    const text = caption ?? '';
    if (this.#caption.textContent !== text) this.#caption.textContent = text;
  }
}
