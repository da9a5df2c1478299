/**
 * Variables in the patterns of a client fault, such as the key in `clients lose reply of next set $key`.
 *
 * The gateways get patterns as plain texts. So the action keeps `$key` as its text, and lists the texts that are variables.
 *
 * @module
 */
import type { ArgumentReader } from '../argument-reader.ts';
import type { ExecutionContext } from '../execution/execution-context.ts';
import { quoteBytes } from '../quote.ts';
import { nameIn, textsIn } from '../word.ts';

interface Variable {
  readonly text: string;
  readonly name: string;
}

export interface WithVariables {
  readonly variables?: readonly Variable[];
}

/** Returns the variables among the words that are not consumed yet. */
export const knownVariablesIn = ({ rest, context }: ArgumentReader): readonly Variable[] =>
  rest.flatMap(token => {
    const name = nameIn(token);
    return name !== null && context.names?.has(name) !== false ? [{ text: token.text, name }] : [];
  });

export function withVariables<Action extends object>(
  action: Action,
  known: readonly Variable[],
): Action & WithVariables {
  const variables = known.filter(({ text }) => textsIn(action).includes(text));
  return variables.length === 0 ? action : { ...action, variables };
}

export const printVariables = (line: string, { variables = [] }: WithVariables): string =>
  variables.reduce((printed, { text }) => printed.replace(quoteBytes(text), () => text), line);

/** @throws ControlError `bad-value` if a name is not set */
export function replaceVariables<Action extends object>(
  { variables = [], ...action }: Action & WithVariables,
  context: ExecutionContext,
): Action {
  const replaced = (part: unknown): unknown => {
    const variable = variables.find(({ text }) => text === part);
    if (variable !== undefined) return context.bytesOf(variable);
    if (typeof part !== 'object' || part === null) return part;
    return Object.fromEntries(Object.entries(part).map(([field, value]) => [field, replaced(value)]));
  };
  return replaced(action) as Action;
}
