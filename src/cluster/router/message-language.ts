/**
 * Names and content of the messages in a cluster. Frames identify the type of a message by a number, and this module
 * translates it for users.
 *
 * @module
 */
import { decodeMessage } from '../../store/node/wire/codec.ts';
import { MESSAGE_KINDS } from '../../store/node/wire/frame.ts';
import type { NodeMessage } from '../../store/node/wire/messages.ts';
import type { PackedMessage } from './frame-pack.ts';

/** Fields of a message by name, with plain values for display. */
export type MessageFields = Readonly<Record<string, number | boolean | string>>;

export interface MessageLanguage {
  /** Returns null if this version does not know the type. */
  nameOf(kind: number): string | null;
  /** Returns null if there is no type with this name. */
  numberOf(name: string): number | null;
  fieldsOf(message: PackedMessage): MessageFields;
  /**
   * True for messages that are not part of the consensus and only useful while they are fresh, such as clock messages.
   * Absent if there are none.
   */
  readonly isAside?: (kind: number) => boolean;
  /** Names that `filter` and `step` take for one type. */
  readonly synonyms?: readonly string[];
}

/** The types that `filter` and `step` accept. No node sends `Removed`. */
export const MESSAGE_TYPES = MESSAGE_KINDS.filter(kind => kind !== 'Removed');

export const namesMeantBy = (
  name: string,
  { synonyms }: Pick<MessageLanguage, 'synonyms'>,
): readonly string[] => (synonyms?.includes(name) === true ? synonyms : [name]);

/**
 * Messages of this project's own nodes. The fields contain only the number of entries, and only the index and term of a
 * snapshot.
 */
export const RAFT_LANGUAGE: MessageLanguage = {
  nameOf: kind => MESSAGE_KINDS[kind] ?? null,
  isAside: kind => MESSAGE_KINDS[kind]?.startsWith('Clock') === true,
  // The paper and etcd use the first name. This store sends a snapshot in messages of the second.
  synonyms: ['InstallSnapshot', 'SnapshotChunk'],
  numberOf(name) {
    const names: readonly string[] = MESSAGE_KINDS;
    const number = names.indexOf(name);
    return number === -1 ? null : number;
  },
  fieldsOf({ kind, bytes }) {
    try {
      return fieldsOfMessage(decodeMessage(kind, bytes));
    } catch {
      // A different version sent this message, so its content cannot be decoded.
      return {};
    }
  },
};

/** Returns the fields of a message, except for its type, sender and receiver. */
export function fieldsOfMessage({ type, from, to, ...others }: NodeMessage): MessageFields {
  const entries = Object.entries(others as Readonly<Record<string, unknown>>);
  return Object.fromEntries(entries.flatMap(([name, value]) => plainField(name, value)));
}

function plainField(name: string, value: unknown): (readonly [string, number | boolean | string])[] {
  if (typeof value === 'number' || typeof value === 'boolean' || typeof value === 'string')
    return [[name, value]];
  if (Array.isArray(value)) return [[name, value.length]];
  if (name !== 'snapshot' || typeof value !== 'object' || value === null) return [];
  const { index, term } = value as { readonly index: number; readonly term: number };
  return [
    ['snapshotIndex', index],
    ['snapshotTerm', term],
  ];
}
