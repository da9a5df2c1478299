/**
 * Reads the term and the yes or no of a message by the usual names of these fields, in any spelling and at any depth.
 *
 * @module
 */
import type { Json } from '../protocol/message.ts';

type Fields = { readonly [field: string]: Json | undefined };

export const isFields = (value: Json | undefined): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Fields that hold log entries or requests. What they contain says nothing about the message. */
export const PAYLOAD_FIELD = /entr(?:y|ies)$|command|cmd|^op$|^log$|^snapshot$/i;

/** The fields of a message by their names in lower case, without separators. */
export type FlatFields = ReadonlyMap<string, Json>;

/** Returns the fields of a body and of the objects in it. Of two fields with one name, the outer one counts. */
export function flatFieldsOf(body: Json): FlatFields {
  const flat = new Map<string, Json>();
  const objects = isFields(body) ? [body] : [];
  for (const fields of objects)
    for (const [field, value = null] of Object.entries(fields)) {
      const name = field.toLowerCase().replaceAll(/[_-]/g, '');
      if (isFields(value) && !PAYLOAD_FIELD.test(field)) objects.push(value);
      else if (!flat.has(name)) flat.set(name, value);
    }
  return flat;
}

const TERM =
  /^(?:cur|curr|current|my|node|sender|leaders?|candidates?|follower|voter)?(?:term|epoch)(?:id|num|number)?$/;

export const isTermField = (name: string): boolean => TERM.test(name);

export function termOf(fields: FlatFields): number | null {
  for (const [name, value] of fields) if (typeof value === 'number' && TERM.test(name)) return value;
  return null;
}

const SAYS_NO = /^(?:is)?(?:reject|rejected|denied|refused|failed)$/;
const SAYS_YES = /grant(?:ed)?$|success$|^(?:is)?(?:ok|accept|accepted|agreed?|voted?|ack)$/;

export interface AnswerField {
  readonly name: string;
  /** Whether `true` stands for a refusal. */
  readonly isNegative: boolean;
}

const isFlag = (value: Json): boolean => typeof value === 'boolean' || value === 0 || value === 1;

/** Returns the field in which a reply agrees or refuses: one with a usual name, or else its only boolean. */
export function answerFieldOf(fields: FlatFields): AnswerField | null {
  const flags = [...fields].filter(([, value]) => isFlag(value));
  const [named] = flags.find(([name]) => SAYS_YES.test(name) || SAYS_NO.test(name)) ?? [];
  const booleans = flags.filter(([, value]) => typeof value === 'boolean');
  const name = named ?? (booleans.length === 1 ? booleans[0]?.[0] : undefined);
  return name === undefined ? null : { name, isNegative: SAYS_NO.test(name) };
}

/** A missing field counts as `false`, because Go and Protocol Buffers leave it out. */
export const agrees = (fields: FlatFields, { name, isNegative }: AnswerField): boolean =>
  Boolean(fields.get(name)) !== isNegative;
