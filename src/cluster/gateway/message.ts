/** @module A message of PUBLISH or SPUBLISH. */

import type { ChannelMessage } from '../../store/engine/engine.ts';

export type Message = ChannelMessage;

/** Returns the message that a command publishes, or null for any other command. */
export function messageOf([word = '', channel = '', text = '']: readonly string[]): Message | null {
  const name = word.toLowerCase();
  return name === 'publish' || name === 'spublish' ? { channel, text, isShard: name === 'spublish' } : null;
}

/** Returns the arguments of `log.publish`. */
export function loggedWords({ channel, text, isShard }: Message): readonly string[] {
  return [channel, text, isShard ? '1' : '0'];
}
