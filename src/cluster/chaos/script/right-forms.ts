/**
 * Finds the form and the example that are nearest to a line that has a syntax error.
 *
 * @module
 */

import { COMMANDS, isCommandName, usageOf } from '../language/command-table.ts';
import { CONDITION_FORMS } from '../language/conditions/condition-table.ts';
import { expandForm } from '../language/form.ts';
import { nearestName } from '../language/parse.ts';
import type { CommandSyntaxError } from '../language/syntax-error.ts';
import { isOneTypoAway } from '../language/typo.ts';

const SCRIPT_FORMS: ReadonlyMap<string, string> = new Map([
  ['nodes', 'nodes N'],
  ['config', 'config KEY VALUE'],
  ['repeat', 'repeat N … end'],
  ['at', 'at DURATION COMMAND'],
]);

const MISSING_COST = 1;
/** No form has more words. */
const MAX_WORDS = 20;

/** Returns the lines to show below the error; none if the line resembles no command. */
export function rightFormsOf(line: string, { column, expected }: CommandSyntaxError): readonly string[] {
  // This error stands at the last line, whatever that is.
  if (expected.startsWith('end for')) return [];
  const before = /^\s*(?:at\s+\S+\s+)?(?:try\s+)?/i.exec(line)?.[0] ?? '';
  const [word = '', ...args] = line
    .slice(column > before.length ? before.length : 0)
    .trim()
    .toLowerCase()
    .split(/\s+/);
  const scriptForm = SCRIPT_FORMS.get(word);
  if (scriptForm !== undefined) return [`form: ${scriptForm}`];
  const meant = expected.includes('`as NAME`') ? 'as' : nearestName(word);
  const isOtherStart = word === 'start' && /revive|`as NAME`/.test(expected);
  const name = isCommandName(word) && !isOtherStart ? word : meant;
  if (name === null) return [];
  const conditions = conditionForms(name, args);
  const typed = [name, ...args];
  if (conditions.length > 0) return [`form: ${nearest(conditions, typed)}`];
  const usages = usageOf(name);
  const form = nearest(usages, typed);
  const fitting = COMMANDS[name].examples.filter(
    example => nearest(usages, example.toLowerCase().split(' ')) === form,
  );
  const examples = fitting.length === 0 ? [] : [`example: ${nearest(fitting, typed)}`];
  return [`form: ${form}`, ...examples];
}

/** Like `rightFormsOf`, for a line outside a script. The forms that only scripts have would mislead there. */
export function commandFormsOf(line: string, error: CommandSyntaxError): readonly string[] {
  const word = /^\s*(?:try\s+)?(\S*)/.exec(line.toLowerCase())?.[1] ?? '';
  return SCRIPT_FORMS.has(word) ? [] : rightFormsOf(line, error);
}

/** Of forms that fit equally well, returns the first. */
function nearest(forms: readonly string[], typed: readonly string[]): string {
  const scores = forms.map(form =>
    Math.max(...expandForm(form).map(parts => similarity(parts, typed.slice(0, MAX_WORDS)))),
  );
  return forms[scores.indexOf(Math.max(...scores))] ?? '';
}

/** Aligns the words in their order. A keyword counts more than an argument, and a part that is not typed costs a little. */
function similarity(parts: readonly string[], typed: readonly string[]): number {
  let best: number[] = Array.from({ length: typed.length + 1 }, () => 0);
  for (const part of parts) {
    const before = best;
    best = [(before[0] ?? 0) - MISSING_COST];
    for (const [at, word] of typed.entries())
      best.push(
        Math.max((before[at] ?? 0) + fitOf(part, word), (before[at + 1] ?? 0) - MISSING_COST, best[at] ?? 0),
      );
  }
  return best.at(-1) ?? 0;
}

function fitOf(part: string, word: string): number {
  if (/^[A-Z]/.test(part)) return 2;
  const keywords = part.split('|');
  if (keywords.includes(word)) return 10;
  return word.length > 2 && keywords.some(keyword => isOneTypoAway(word, keyword)) ? 8 : -MISSING_COST;
}

/** Returns the forms of the condition that the line has begun. */
function conditionForms(name: string, [first, second]: readonly string[]): readonly string[] {
  const beginning = (word?: string) => CONDITION_FORMS.filter(form => form.split(' ', 1)[0] === word);
  if (name === 'expect') return beginning(first).map(form => `expect ${form} [within|for DURATION]`);
  return name === 'wait' && first === 'until'
    ? beginning(second).map(form => `wait until ${form} [within DURATION]`)
    : [];
}
