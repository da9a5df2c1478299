/**
 * Stops the cluster's time at the delivery of a message, for the command `step`.
 *
 * @module
 */
import type { DeliveredMessage } from '../common/actions/action.ts';
import type { Pace } from '../common/time/pace.ts';
import type { PackedMessage } from './frame-pack.ts';
import { type MessageLanguage, namesMeantBy } from './message-language.ts';
import type { RouterLink } from './router-link.ts';

export class Stepping {
  /** Type of message at which a step stops time. Null: any message. */
  soughtKind: string | null = null;
  readonly #pace: Pace | undefined;
  readonly #language: MessageLanguage;
  #stoppedBy: DeliveredMessage | null = null;

  constructor(pace: Pace | undefined, language: MessageLanguage) {
    this.#pace = pace;
    this.#language = language;
  }

  /** Whether a step waits for a message. */
  get isOn(): boolean {
    return this.#pace?.stopsAt === 'message';
  }

  /** The message at which the last step stopped time. */
  get stoppedBy(): DeliveredMessage | null {
    return this.#stoppedBy;
  }

  /** Whether a type of message passes at once in slow motion, so that no step stops at it. A step can still ask for it by name. */
  skips(kind: number): boolean {
    return (
      this.#language.isAside?.(kind) === true &&
      !(this.isOn && this.soughtKind === this.#language.nameOf(kind))
    );
  }

  /** Stops time if the step has waited for this delivered message. @returns whether time has stopped */
  stopAt({ from, to }: RouterLink, message: PackedMessage): boolean {
    const kind = this.#language.nameOf(message.kind) ?? 'unknown';
    const isSought = this.soughtKind === null || namesMeantBy(this.soughtKind, this.#language).includes(kind);
    if (!isSought || !this.#pace?.stopNow('message')) return false;
    this.#stoppedBy = { from, to, kind, fields: this.#language.fieldsOf(message) };
    return true;
  }
}
