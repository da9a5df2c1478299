/**
 * Formats a conversation as a proof. A proof has every turn, because only the store knows which of them cause its bug.
 *
 * @module
 */
import { type Reply, replyText } from './model/replies.ts';
import type { Finding } from './model/world.ts';
import { type Command, isSubscription, type TalkEvent } from './turns.ts';

type Event = TalkEvent<Reply>;

const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ';

/** The clients of a conversation count from 1. */
const nameOf = (client: number): string => LETTERS[client - 1] ?? `client ${client}`;

const wordText = (word: string): string => (/^[!-~]+$/.test(word) ? word : JSON.stringify(word));
const commandText = (command: Command): string => command.map(wordText).join(' ');

/** The text continues the name of the client. */
function deedOf(event: Event): string {
  switch (event.kind) {
    case 'send': {
      const { commands, replies } = event;
      if (commands.some(isSubscription))
        return `: ${commands.map(commandText).join('')} → ${replies.map(replyText).join(', ')}`;
      const textOf = (command: Command, at: number): string =>
        replies[at] === 'QUEUED' || (command[0] === 'MULTI' && replies[at] === 'OK')
          ? commandText(command)
          : `${commandText(command)} → ${replyText(replies[at])}`;
      return `: ${commands.map(textOf).join('; ')}`;
    }
    case 'wait':
      return `: ${commandText(event.command)}`;
    case 'wake':
    case 'push':
      return ` got ${replyText(event.reply)}`;
    case 'blocked':
      return ' was blocked';
    case 'in-line':
      return ' had its place in line';
    case 'leave':
      return ' disconnected';
    case 'gone':
      return ' was no longer in CLIENT LIST';
    default:
      return ' was still connected, and its node had executed later writes';
  }
}

export function proofText(proof: readonly Event[], { rule, expected, actual }: Finding): string {
  const lines = proof.map(event => {
    const deed =
      event.kind === 'lapse'
        ? 'all clients waited until the short TTLs had ended'
        : nameOf(event.client) + deedOf(event);
    return `  ${(event.callNs / 1e9).toFixed(3)} s  ${deed}`;
  });
  const nodes = new Map(
    proof.filter(({ kind }) => kind === 'send' || kind === 'wait').map(({ client, node }) => [client, node]),
  );
  const places = [...nodes].map(([client, node]) => `${nameOf(client)} at node ${node}`);
  return [
    rule,
    `  clients:  ${places.join(', ')}`,
    ...lines,
    `  expected: ${expected}`,
    `  actual:   ${actual}`,
  ].join('\n');
}
