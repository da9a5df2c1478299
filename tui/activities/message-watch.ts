/**
 * Reads the messages of one link while its panel is shown.
 *
 * @module
 */

import { messageOf } from '../../src/base/text/errors.js';
import type { SeenMessages } from '../../src/cluster/router/message-tap.js';
import type { LinkMessages } from '../../src/explain/view/link-messages.js';
import type { LinkAt } from '../../src/explain/view/selected.js';

/** Short enough that no message is missed, because the cluster keeps only the last few hundred messages of a link. */
const LOOK_MS = 250;

export interface MessageWatchContext {
  readonly read: (link: LinkAt) => Promise<SeenMessages>;
  readonly watchedLink: () => LinkAt | null;
  readonly show: (changed: { readonly messages: LinkMessages }) => void;
  /** Difference between the epoch and the router's clock; absent: it is measured. */
  readonly epochMs?: number;
}

export class MessageWatch {
  readonly #context: MessageWatchContext;
  readonly #timer: NodeJS.Timeout;
  /** Measured only once, so that the shown time of a message does not change. */
  #epochMs: number | null;
  #isLooking = false;

  constructor(context: MessageWatchContext) {
    this.#context = context;
    this.#epochMs = context.epochMs ?? null;
    this.#timer = setInterval(() => void this.#look(), LOOK_MS);
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  async #look(): Promise<void> {
    const { read, watchedLink, show } = this.#context;
    const link = watchedLink();
    if (link === null || this.#isLooking) return;
    this.#isLooking = true;
    try {
      const { nowMs, messages } = await read(link);
      this.#epochMs ??= Date.now() - nowMs;
      show({ messages: { link, messages, epochMs: this.#epochMs, problem: '' } });
    } catch (error) {
      show({ messages: { link, messages: [], epochMs: 0, problem: messageOf(error) } });
    } finally {
      this.#isLooking = false;
    }
  }
}
