/**
 * Expands the forms of the command table into lists of words, for completion and hints.
 *
 * @module
 */

import { CALL_EVENTS, ERROR_CODES } from '../../../contract/calls/client-fault.ts';
import { FAULT_KINDS } from '../../../contract/faults/fault-kinds.ts';
import { RULE_NAMES } from '../../../contract/raft-rules.ts';
import { REDIS_COMMANDS } from '../../control/clients/redis-commands.ts';
import { MESSAGE_TYPES } from '../../router/message-language.ts';
import { COMMAND_NAMES } from './command-table.ts';
import { CONDITION_FORMS, CONDITIONS } from './conditions/condition-table.ts';
import { OPERATORS } from './operator.ts';
import { quoteBytes } from './quote.ts';
import { WORKLOAD_WORDS } from './workload.ts';

interface FormContext {
  readonly nodes?: number;
  readonly names?: readonly string[];
  readonly keys?: readonly string[];
  readonly messages?: readonly string[];
  readonly workloads?: readonly string[];
}

const KV_FORMS: readonly string[] = [
  'put KEY VALUE',
  'get KEY',
  'del KEY',
  'cas KEY OLD NEW',
  'incr KEY',
  'scan [PREFIX]',
];

/** The forms that replace `WHICH`: how to select clients. */
const CLIENT_FORMS: readonly string[] = ['named NAME', 'from ADDRESS', 'as USER', 'at NODE'];

/** The forms that replace `CALLS`: which calls of the clients are affected. */
const CALL_FORMS: readonly string[] = ['next REDISCOMMAND', 'next COUNT REDISCOMMAND', 'REDISCOMMAND'];

/** Expands optional parts: `A [B|C]` becomes `A`, `A B` and `A C`. Also replaces parameters such as `CONDITION` with their forms. */
export const expandForm = (form: string): readonly (readonly string[])[] => {
  const optional = /^(.*?)\[([^\]]*)\](.*)$/.exec(form);
  if (optional !== null) {
    const [, before = '', inside = '', after = ''] = optional;
    const choices = ['', ...inside.split('|')];
    return choices.flatMap(choice => expandForm(`${before}${choice}${after}`));
  }
  for (const [word, forms] of [
    ['CONDITION', CONDITION_FORMS],
    ['KVCOMMAND', KV_FORMS],
    ['WHICH', CLIENT_FORMS],
    ['CALLS', CALL_FORMS],
  ] as const) {
    if (form.split(' ').includes(word)) {
      return forms.flatMap(inner => expandForm(form.replace(word, inner)));
    }
  }
  return [form.split(/\s+/).filter(part => part !== '')];
};

const isParameter = (word: string): boolean => /^[A-Z]/.test(word);

/** Returns how many words of the form are typed, or null if the typed words do not match it. `GROUPS`, `ROWS`, `TERMS` and `WORDS` take several words. */
const matched = (form: readonly string[], typed: readonly string[]): number | null => {
  const last = form.length - 1;
  for (const [index, word] of typed.entries()) {
    const due = form[Math.min(index, last)];
    if (due === undefined) return null;
    if (['GROUPS', 'ROWS', 'TERMS', 'WORDS'].includes(due)) return index;
    if (index > last) return null;
    if (isParameter(due) ? !mayBe(due, word) : due !== word) return null;
  }
  return typed.length;
};

/** Returns whether a word can be a value of this parameter. This tells forms apart: in `partition 2`, the argument is a COUNT. */
const mayBe = (parameter: string, word: string): boolean => {
  switch (parameter) {
    case 'COUNT':
      return /^\d+$/.test(word);
    case 'DURATION':
      return /^[\d.]/.test(word);
    case 'OPERATOR':
      return OPERATORS.some(operator => operator === word);
    default:
      return true;
  }
};

/** Returns the words that can follow the typed words in this form. */
export const nextWords = (
  form: readonly string[],
  typed: readonly string[],
  context: FormContext,
): readonly string[] => {
  const count = matched(form, typed);
  const due = count === null ? undefined : form[count];
  if (due === undefined) return [];
  return isParameter(due) ? wordsOf(due, context) : [due];
};

/** Returns the rest of the form after the typed words, or null if the typed words do not match the form. */
export const restAfter = (form: readonly string[], typed: readonly string[]): string | null => {
  const count = matched(form, typed);
  return count === null ? null : form.slice(count).join(' ');
};

/** Like `restAfter`, but keeps optional parts in brackets. Also returns null once the typed words reach an optional part. */
export const plainRestAfter = (form: string, typed: readonly string[]): string | null => {
  const parts = form.split(/\s+/).filter(part => part !== '');
  const head = parts.slice(0, typed.length);
  const isPlain = head.every(part => /^\w+$/.test(part) && !COMPOSITES.has(part));
  if (!isPlain || head.length < typed.length) return null;
  return matched(head, typed) === typed.length ? parts.slice(typed.length).join(' ') : null;
};

/** Parameters that can take more than one word. */
const COMPOSITES: ReadonlySet<string> = new Set([
  'CONDITION',
  'KVCOMMAND',
  'GROUPS',
  'ROWS',
  'WHICH',
  'CALLS',
]);

const NODE_WORDS = ['leader', 'follower', 'random'] as const;

const wordsOf = (parameter: string, context: FormContext): readonly string[] => {
  const numbers = Array.from({ length: context.nodes ?? 0 }, (_, node) => String(node));
  const names = (context.names ?? []).map(name => `$${name}`);
  switch (parameter) {
    case 'NODE':
      return [...numbers, ...NODE_WORDS, ...names];
    case 'NODES':
      return [...numbers, ...NODE_WORDS, 'all', 'followers', ...names];
    case 'FROM':
    case 'TO':
      return [...numbers, '*', ...NODE_WORDS, ...names, 'followers'];
    case 'GROUPS':
      return [...numbers, 'leader', ...names, '|'];
    case 'KEY':
      return (context.keys ?? []).map(quoteBytes);
    case 'TYPE':
      return context.messages ?? MESSAGE_TYPES;
    case 'RULE':
      return RULE_NAMES;
    case 'FAULTS':
      return FAULT_KINDS;
    case 'WORKLOADS':
      return [...(context.workloads ?? []), ...WORKLOAD_WORDS, 'all'];
    case 'OPERATOR':
      return OPERATORS;
    case 'SPEED':
      return ['1', '0.1', '0.01', '0'];
    case 'BANDWIDTH':
      return ['10kB/s', '1MB/s', 'off'];
    case 'P':
      return ['0', '0.5', '1'];
    case 'COMMAND':
      return COMMAND_NAMES;
    case 'REDISCOMMAND':
      return REDIS_COMMANDS;
    case 'EVENT':
      return CALL_EVENTS;
    case 'ERROR':
      return ERROR_CODES;
    case 'VARIABLE':
      return ['all', 'log', 'matchIndex', 'nextIndex', 'conn_mat', 'clients'];
    default:
      return CONDITIONS.flatMap(({ parameters }) => parameters?.[parameter] ?? []);
  }
};
