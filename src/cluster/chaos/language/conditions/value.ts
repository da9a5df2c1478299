/**
 * The condition on the value of a key.
 *
 * @module
 */
import type { ExecutionContext } from '../execution/execution-context.ts';
import { probeCluster } from '../execution/probe.ts';
import { resolvePick, statusOf } from '../execution/resolve-nodes.ts';
import { quoteBytes } from '../quote.ts';
import { type NodePick, printPick, readPick } from '../selector.ts';
import { printWord, readNameOrText, type Word } from '../word.ts';
import { MAX_SHOWN_BYTES } from './check-reply.ts';
import { type ConditionRow, not } from './condition-row.ts';
import { type Observation, undecided, withDoubt } from './observation.ts';

export interface ValueCondition {
  readonly kind: 'value';
  readonly key: Word;
  /** Reads the node's own copy, which may be stale. If absent, the value comes from a linearizable read. */
  readonly at?: NodePick;
  /** Null if the key is expected to be missing. */
  readonly value: Word | null;
  readonly negated: boolean;
}

/** A condition with its variables replaced. */
type OfValue = ValueCondition & { readonly key: string };

const checkValue = async (condition: OfValue, context: ExecutionContext): Promise<Observation> => {
  if (condition.at !== undefined) return ownValue(condition, resolvePick(condition.at, context), context);
  const result = await probeCluster(['GET', condition.key], context);
  if (result.ok) return compareValue(condition, result.value, '');
  const seen = `the read failed: ${result.text}`;
  // An error reply, such as WRONGTYPE, is evidence about the key.
  return result.reply === undefined ? undecided(seen) : { holds: false, seen };
};

/** Checks the node's own copy of the value, which may be stale. */
const ownValue = async (
  condition: OfValue,
  node: number,
  { control }: ExecutionContext,
): Promise<Observation> => {
  const { state } = statusOf(node, control.status());
  if (state !== 'up') return undecided(`node ${node} is ${state}`);
  const found = await control.perform({ kind: 'debug', node, variable: `value:${condition.key}` });
  const where = ` at ${node}`;
  if (found === null || typeof found === 'string') return compareValue(condition, found, where);
  return { holds: false, seen: `${quoteBytes(condition.key)}${where} holds no text` };
};

const compareValue = (condition: OfValue, actual: string | null, where: string): Observation => {
  const key = quoteBytes(condition.key) + where;
  const cut = (actual?.length ?? 0) > MAX_SHOWN_BYTES ? '…' : '';
  const seen = `${key} is ${actual === null ? 'missing' : quoteBytes(actual.slice(0, MAX_SHOWN_BYTES))}${cut}`;
  if (actual === null && condition.value === 'nil')
    return undecided(`${seen}, and \`nil\` is a text here: write \`missing\``);
  return { holds: (actual === condition.value) !== condition.negated, seen };
};

/** Quotes the values `missing` and `not`, because they are keywords here. */
const printValue = (value: Word | null): string => {
  if (value === null) return 'missing';
  return value === 'missing' || value === 'not' ? `"${value}"` : printWord(value);
};

export const VALUE: ConditionRow<ValueCondition> = {
  kinds: ['value'],
  forms: [
    'value of KEY is VALUE',
    'value of KEY is missing',
    'value of KEY is not VALUE',
    'value of KEY at NODE is VALUE',
  ],
  manual: {
    '`value of KEY is VALUE`, `is missing`, `is not VALUE`':
      "A linearizable `GET` at any node returns this. `value of KEY at NODE is …` reads the node's own, possibly old copy.",
  },
  reads: 'cluster',
  parse(reader) {
    if (!reader.keyword('value')) return null;
    reader.expectKeyword('of');
    const key = readNameOrText(reader, 'a key');
    const at = reader.keyword('at') ? { at: readPick(reader) } : {};
    reader.expectKeyword('is');
    const negated = reader.exactKeyword('not');
    const value = reader.exactKeyword('missing') ? null : readNameOrText(reader, 'a value or missing');
    return { kind: 'value', key, ...at, value, negated };
  },
  print: ({ key, at, value, negated }) =>
    `value of ${printWord(key)}${at === undefined ? '' : ` at ${printPick(at)}`} is ${not(negated)}${printValue(value)}`,
  async check(condition, context, caller) {
    const key = context.bytesOf(condition.key);
    const wanted = condition.value === null ? null : context.bytesOf(condition.value);
    const observation = await checkValue({ ...condition, key, value: wanted }, context);
    return key === caller.clients.doubtedKey ? withDoubt(observation, caller) : observation;
  },
  isOfAbsence: ({ value, negated }) => (value === null) !== negated,
};
