/**
 * The turns of a conversation, and the events that a judge sees when they are played.
 *
 * @module
 */
import type { DecodedReply } from '../../base/client/decode-reply.ts';

/** A command with its arguments, in latin1. */
export type Command = readonly string[];

/** Timeout of a `wait`. */
export const WAIT_SECONDS = 4;

/** `client` numbers the connections of a conversation. */
export type Turn =
  | { readonly kind: 'connect'; readonly client: number; readonly node: number }
  /** The client sends the commands at once, and awaits their replies. A command that subscribes or unsubscribes is alone in its turn. */
  | { readonly kind: 'send'; readonly client: number; readonly commands: readonly Command[] }
  /** The client sends a blocking command. The others go on while it is blocked. */
  | { readonly kind: 'wait'; readonly client: number; readonly command: Command }
  | { readonly kind: 'leave'; readonly client: number }
  /** All clients rest until the store has passed the end of every TTL of up to `ttlMs`. */
  | { readonly kind: 'lapse'; readonly ttlMs: number };

export type Fact<Reply = DecodedReply> =
  /** A command that subscribes or unsubscribes has one reply for each confirmation. */
  | { readonly kind: 'send'; readonly commands: readonly Command[]; readonly replies: readonly Reply[] }
  | { readonly kind: 'wait'; readonly command: Command }
  /** `wake`: the reply to a `wait`. `push`: a message, an invalidation, or a reply that no command has asked for. */
  | { readonly kind: 'wake' | 'push'; readonly reply: Reply }
  /**
   * - `blocked`: the store lists the client as blocked. `in-line`: no later client can overtake it.
   * - `gone`: the store no longer lists a client that has left while it was blocked.
   * - `caught-up`: the client's node has long executed writes that began after the last turn, and the client is still connected.
   * - `all-present`: every client was still connected after the last turn.
   */
  | { readonly kind: 'blocked' | 'in-line' | 'leave' | 'gone' | 'lapse' | 'caught-up' | 'all-present' };

/** What arrives during a `send` comes behind the event of that `send`. */
export type TalkEvent<Reply = DecodedReply> = Fact<Reply> & {
  readonly client: number;
  readonly node: number;
  readonly callNs: number;
  readonly returnNs: number;
};

export const isSubscription = ([name = '']: Command): boolean => /^[PS]?(UN)?SUBSCRIBE$/.test(name);
