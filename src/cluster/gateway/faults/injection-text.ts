/**
 * Describes the effect of a fault on a client as a line for the event log.
 *
 * @module
 */
import type { ClientEffect } from '../../../contract/calls/client-fault.ts';
import type { ClientFacts } from './target.ts';

const MAX_CHARACTERS = 40;

/** Escapes a word from a client so that a terminal can print it safely. */
const shown = (word: string): string =>
  (/^[!-~]+$/.test(word) ? word : JSON.stringify(word)).slice(0, MAX_CHARACTERS);

/**
 * Returns null if the effect is not worth a line.
 *
 * @param args command name first
 */
export function injectionText(
  effect: ClientEffect,
  { name, address }: ClientFacts,
  args: readonly string[],
): string | null {
  const client = `client ${name === '' ? address : shown(name)}`;
  const command = args.slice(0, 2).map(shown).join(' ');
  switch (effect.kind) {
    case 'lose-reply':
      return `${client}: the reply to ${command} is lost`;
    case 'lose-command':
      return `${client}: ${command} is lost`;
    case 'break':
      return `${client}: the connection breaks ${effect.at} the reply to ${command}`;
    case 'error':
      return `${client}: ${command} is answered with ${effect.code}`;
    case 'silence':
      return `${client}: silence from ${command} on`;
    case 'hold':
    case 'run':
      return `${client}: ${command} is held back`;
    case 'cause':
      return `${client}: ${effect.event} at ${command}`;
    case 'lose-packet':
      return `${client}: the connection breaks before the replies from ${command} on`;
    case 'delay':
    case 'slow':
    case 'no-connections':
      return null;
  }
}
