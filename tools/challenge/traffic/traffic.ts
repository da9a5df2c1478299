/**
 * Messages between the nodes, and what can be known about them without knowing the program's protocol.
 *
 * @module
 */
import type { Json } from '../protocol/message.ts';
import { agrees, answerFieldOf, flatFieldsOf, isFields, PAYLOAD_FIELD } from './fields.ts';
import { valuesIn } from './values.ts';

export interface Moment {
  /** Position among all events of a scene. Unlike times, two events never share it. */
  readonly order: number;
  readonly atMs: number;
}

/** The moment is that of sending. */
export interface PeerMessage extends Moment {
  readonly from: string;
  readonly to: string;
  /** The line as the sender has printed it. */
  readonly line: string;
  /** Equal for messages of the same type. See `kindOf`. */
  readonly kind: string;
  /** The sender's term, if a field has one of the usual names. */
  readonly term: number | null;
  /** Whether the clients of its scene write small values. */
  readonly hasSmallValues?: boolean;
  /** Empty if the message was held back. */
  readonly deliveries: Moment[];
}

export const isDelivered = ({ deliveries }: PeerMessage): boolean => deliveries.length > 0;

export const receiversOf = (messages: readonly PeerMessage[]): number =>
  new Set(messages.map(({ to }) => to)).size;

export const bodyOf = ({ line }: PeerMessage): Json => (JSON.parse(line) as { readonly body: Json }).body;

/** Sets the term of each message from a field that has none of the usual names. */
export function withTerms(messages: readonly PeerMessage[], field: string | null): readonly PeerMessage[] {
  if (field === null) return messages;
  return messages.map(message => {
    const term = flatFieldsOf(bodyOf(message)).get(field);
    return { ...message, term: typeof term === 'number' ? term : null };
  });
}

/** Returns whether a reply agrees, or null if it does not show that. */
export function answerOf(message: PeerMessage): boolean | null {
  const fields = flatFieldsOf(bodyOf(message));
  const field = answerFieldOf(fields);
  return field && agrees(fields, field);
}

const REPLY = '(reply)';
const TYPE_FIELD = /type$|^(?:kind|method|rpc|tag)$/i;
const PRE_VOTE_FIELD = /^(?:is_?)?pre(?:_?vote)?$/i;
/** Some programs send a snapshot as a text in an otherwise usual AppendEntries. */
const SNAPSHOT_FIELD = /^(?:snapshot|serialized)$/i;

/** Returns the type of a message, with the type of an inner message if the body is only an envelope. */
export function kindOf(body: Json): string {
  if (!isFields(body)) return '';
  const inner = Object.entries(body).flatMap(([name, value]) => {
    if (!isFields(value) || PAYLOAD_FIELD.test(name)) return [];
    const [only, other] = Object.keys(value);
    // Rust's serde writes the variant of an enum as the only key of an object.
    return only !== undefined && other === undefined && isFields(value[only]) ? [only] : typesIn(value);
  });
  return [...typesIn(body), ...inner, ...(typeof body.in_reply_to === 'number' ? [REPLY] : [])].join(' ');
}

export const isReplyKind = (kind: string): boolean => kind.endsWith(REPLY);

const typesIn = (fields: { readonly [field: string]: Json | undefined }): readonly string[] =>
  Object.entries(fields).flatMap(([name, value]) => {
    if (value === true && PRE_VOTE_FIELD.test(name)) return [name];
    if (typeof value === 'string' && value !== '' && SNAPSHOT_FIELD.test(name)) return ['snapshot'];
    const isName = typeof value === 'string' || typeof value === 'number';
    return isName && TYPE_FIELD.test(name) ? [String(value)] : [];
  });

const VALUES = new WeakMap<PeerMessage, ReadonlySet<number>>();

/** Returns the values of clients that a message contains. */
export function valuesOf(message: PeerMessage): ReadonlySet<number> {
  const values = VALUES.get(message) ?? valuesIn(message.line, message.hasSmallValues);
  VALUES.set(message, values);
  return values;
}

export const carries = (message: PeerMessage, value: number): boolean => valuesOf(message).has(value);

/** Much shorter than any election timeout. */
const PROMPT_MS = 50;
/** About half of all messages are replies, which need no reply. */
const PROMPT_SHARE = 0.35;

/** Returns whether most requests between the nodes got a quick reply. The nodes then had the processor when they needed it. */
export function arePrompt(messages: readonly PeerMessage[]): boolean {
  const askedAt = new Map<string, number>();
  let prompt = 0;
  for (const { from, to, atMs } of messages) {
    const sinceMs = askedAt.get(`${to} ${from}`);
    askedAt.delete(`${to} ${from}`);
    if (sinceMs !== undefined && atMs - sinceMs <= PROMPT_MS) prompt++;
    else askedAt.set(`${from} ${to}`, atMs);
  }
  return prompt > PROMPT_SHARE * messages.length;
}
