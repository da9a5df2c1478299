/**
 * Message types of tested programs. A type gets its number when it first appears in a message or a filter.
 *
 * @module
 */
import type { PackedMessage } from '../../../src/cluster/router/frame-pack.ts';
import type { MessageFields, MessageLanguage } from '../../../src/cluster/router/message-language.ts';
import type { Message } from '../protocol/message.ts';

/** Maximum number of types, so that a program that invents a new type for each message cannot fill the memory. */
const MAX_KINDS = 2_000;
const OTHERS = 'others';
const MAX_BODY_SHOWN = 4_000;

export class MessageTypes implements MessageLanguage {
  readonly #names: string[] = [OTHERS];
  readonly #numbers = new Map<string, number>([[OTHERS, 0]]);

  get names(): readonly string[] {
    return this.#names.slice(1);
  }

  nameOf(kind: number): string | null {
    return this.#names[kind] ?? null;
  }

  numberOf(name: string): number {
    const known = this.#numbers.get(name);
    if (known !== undefined) return known;
    if (this.#names.length >= MAX_KINDS) return 0;
    const number = this.#names.push(name) - 1;
    this.#numbers.set(name, number);
    return number;
  }

  fieldsOf({ bytes }: PackedMessage): MessageFields {
    const { id, src, dest, body } = JSON.parse(Buffer.from(bytes).toString('utf8')) as Message & {
      id: number;
    };
    const json = JSON.stringify(body);
    return { id, src, dest, body: json.length > MAX_BODY_SHOWN ? `${json.slice(0, MAX_BODY_SHOWN)}…` : json };
  }
}
