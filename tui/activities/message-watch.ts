/**
 * Reads the messages of one link while its panel is shown.
 *
 * @module
 */

import { messageOf } from '../../src/base/text/errors.ts';
import type { SeenMessages } from '../../src/cluster/router/message-tap.ts';
import type { LinkMessages } from '../../src/explain/view/link-messages.ts';
import type { LinkAt } from '../../src/explain/view/selected.ts';
import { type Poll, poll } from './poll.ts';

/** Short enough that no message is missed, because the cluster keeps only the last few hundred messages of a link. */
const LOOK_MS = 250;

export interface MessageWatchContext {
  readonly read: (link: LinkAt) => Promise<SeenMessages>;
  readonly watchedLink: () => LinkAt | null;
  readonly show: (changed: { readonly messages: LinkMessages }) => void;
  /** Difference between the epoch and the router's clock; absent: it is measured. */
  readonly epochMs?: number;
}

export function watchMessages({ read, watchedLink, show, epochMs: knownMs }: MessageWatchContext): Poll {
  // Measured only once, so that the shown time of a message does not change.
  let epochMs = knownMs;
  return poll(LOOK_MS, async () => {
    const link = watchedLink();
    if (link === null) return;
    try {
      const { nowMs, messages } = await read(link);
      epochMs ??= Date.now() - nowMs;
      show({ messages: { link, messages, epochMs, problem: '' } });
    } catch (error) {
      show({ messages: { link, messages: [], epochMs: 0, problem: messageOf(error) } });
    }
  });
}
