/**
 * Plays one conversation before a judge.
 *
 * @module
 */

import type { Conversation } from './conversation.ts';
import type { Ending } from './endings.ts';
import { Player, type PlayerOptions } from './player.ts';
import type { TalkEvent, Turn } from './turns.ts';

export interface ConversationJudge {
  /** `over` ends the conversation. `suspects` does so after a roll call. */
  readonly state: 'open' | 'over' | 'suspects';
  /** Runs before each turn. A judge that asks another store plays the turn there. */
  prepare?(turn: Turn): Promise<void>;
  take(event: TalkEvent): void;
  /** The clients that must get a `wake` or a `push` before the next turn. None of them may be in a transaction. */
  awaited(): readonly number[];
}

/** Resolves with null if the last turn or the judge has ended the conversation. */
export async function converse(
  conversation: Conversation,
  judge: ConversationJudge,
  options: Omit<PlayerOptions, 'report'>,
  isStopping: () => boolean = () => false,
): Promise<Ending | null> {
  const player = new Player({ ...options, report: event => judge.take(event) });
  try {
    while (judge.state === 'open' && player.isCertain) {
      const turn = conversation.next(player.isBlocked);
      if (turn === null) break;
      if (isStopping()) return { kind: 'stopped' };
      await judge.prepare?.(turn);
      await player.play(turn);
      await player.settle(() => judge.awaited());
    }
    if (judge.state === 'suspects') await player.callRoll();
    return player.failure;
  } finally {
    player.close();
  }
}
