/**
 * The menu "Turn off a rule", which lists the rules and explains why each exists.
 *
 * @module
 */
import { html } from '../../../../src/explain/page/viewer/elements.ts';
import { CHAPTERS, chapterNamed } from '../../essay/chapters.ts';
import { plainText } from '../../essay/prose.ts';
import { RULES, type Rule, ruleNamed } from '../../rules/rules.ts';
import type { OtherRule } from '../../session/stage.ts';
import { Window } from './dialog.ts';

const window = new Window('Turn off a rule', 'rules');

export function openRuleMenu(choose: (name: string) => void): void {
  const groups = [...new Set(RULES.map(({ group }) => group))];
  const inEssay = CHAPTERS.filter(({ name }) => ruleNamed(name) === undefined);
  window.show(
    html(
      'p',
      {},
      'Choose a rule of Raft, and the nodes break it. Time stops when this causes damage. Without some rules no reply is wrong, but clients wait in vain.',
    ),
    ...groups.map(group =>
      sectionOf(
        group,
        RULES.filter(rule => rule.group === group),
        choose,
      ),
    ),
    sectionOf(
      'From the essay',
      inEssay.map(({ name, rule }) => ({ name, rule: plainText(rule.text), without: rule.without })),
      choose,
    ),
    others,
  );
}

const others = html('div');

/** Lists further rules of the simulator, which have no detailed explanation. */
export function showOtherRules(rules: readonly OtherRule[], choose: (name: string) => void): void {
  const choices = rules.map(({ name, breaks, source }) => ({ name, rule: source, without: breaks }));
  others.replaceChildren(sectionOf('More rules, under every fault that the simulator has', choices, choose));
}

function sectionOf(
  title: string,
  rules: readonly (Pick<Rule, 'name' | 'rule' | 'without'> & Partial<Pick<Rule, 'command'>>)[],
  choose: (name: string) => void,
): HTMLElement {
  const choices = rules.map(({ name, rule, without, command }) => {
    const short = chapterNamed(name)?.rule?.title;
    const button = html(
      'button',
      { type: 'button', 'data-rule': name },
      html('b', {}, short ?? rule),
      ...(short === undefined ? [] : [html('span', {}, rule)]),
      html('span', {}, `Turned off: ${without}`),
      ...(command === undefined ? [] : [html('span', {}, 'In a script: ', html('code', {}, command))]),
    );
    button.addEventListener('click', () => {
      window.close();
      choose(name);
    });
    return html('li', {}, button);
  });
  return html('section', {}, html('h3', {}, title), html('ul', { class: 'choices' }, ...choices));
}
