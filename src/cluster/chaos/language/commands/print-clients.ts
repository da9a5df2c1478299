/**
 * Prints a client action as the line that parses to it.
 *
 * @module
 */

import type {
  ClientEffect,
  ClientFaultRequest,
  CommandPattern,
} from '../../../../contract/calls/client-fault.ts';
import type { ClientFaultStatus } from '../../../control/clients/client-api.ts';
import { printDuration } from '../argument-reader.ts';
import { type ClientPick, printClientPick } from '../client-pick.ts';
import { ordinal } from '../ordinal.ts';
import { quoteBytes, quoteText, words } from '../quote.ts';

/** The effect of a client fault, and which calls it affects. */
export type ClientFaultWords = Omit<ClientFaultRequest, 'clients'>;

export type ClientAction =
  | { readonly kind: 'show-clients' }
  | ({ readonly kind: 'clients-fault'; readonly clients: ClientPick } & ClientFaultWords)
  /** Closes the connections of these clients once, immediately. */
  | { readonly kind: 'clients-break'; readonly clients: ClientPick }
  /** `fault` is the number of the fault to remove; null removes all client faults. */
  | { readonly kind: 'clients-heal'; readonly fault: number | null };

/** Words that may follow the pattern of a command. A key with such a name needs quotes. */
export const FAULT_WORDS: readonly string[] = ['for', 'probability'];
export const HOLD_WORDS: readonly string[] = [...FAULT_WORDS, 'until', 'within'];

/** `parse(printClients(action))` equals `action`. */
export const printClients = (action: ClientAction): string => {
  switch (action.kind) {
    case 'show-clients':
      return 'clients';
    case 'clients-heal':
      return action.fault === null ? 'clients heal' : `clients heal ${action.fault}`;
    case 'clients-break':
      return words('clients', printClientPick(action.clients), 'break');
    case 'clients-fault':
      return words('clients', printClientPick(action.clients), printFault(action));
  }
};

/** Prints the part of the line after the selected clients. */
const printFault = ({ effect, commands, next, after, probability, forMs }: ClientFaultWords): string => {
  const count =
    after !== undefined ? ordinal(after + 1) : next === null ? '' : next === 1 ? 'next' : `next ${next}`;
  const period = forMs === null ? '' : `for ${printDuration(forMs)}`;
  if (effect.kind === 'no-connections') return words('refuse', count, 'connections', period);
  const chance = probability === 1 ? '' : `probability ${probability}`;
  const calls = commands === null ? '' : words(count, printCommand(commands), chance);
  if (effect.kind === 'hold') {
    const place = effect.untilPlace === undefined ? '' : ordinal(effect.untilPlace);
    const until = effect.until === null ? '' : words('until', place, printCommand(effect.until));
    const within = effect.withinMs === null ? '' : `within ${printDuration(effect.withinMs)}`;
    return words(effect.inClient === true ? 'hold request at' : 'hold', calls, until, within, period);
  }
  const link = effect.kind === 'cause' || effect.kind === 'run' ? 'at' : 'of';
  return words(printEffect(effect), calls === '' ? '' : link, calls, period);
};

const printCommand = ({ name, key }: CommandPattern): string =>
  words(name?.replace('|', ' ') ?? '*', key === null ? '' : printKey(key));

/** Quotes a key that would otherwise be read as a keyword of this command. */
const printKey = (key: string): string =>
  HOLD_WORDS.includes(key.toLowerCase()) ? `"${key}"` : quoteBytes(key);

const printEffect = (effect: Exclude<ClientEffect, { readonly kind: 'no-connections' | 'hold' }>): string => {
  switch (effect.kind) {
    case 'cause':
      return `cause ${effect.event}`;
    case 'run':
      return `run ${quoteText(effect.line)}`;
    case 'lose-packet':
      return 'break before replies';
    case 'lose-reply':
      return 'lose reply';
    case 'lose-command':
      return effect.closes === true ? 'break before command' : 'lose command';
    case 'break':
      return `break ${effect.at} reply`;
    case 'silence':
      return 'silence';
    case 'delay':
      return `delay ${printDuration(effect.delayMs)}`;
    case 'slow':
      return `slow ${effect.bytesPerSecond}`;
    case 'error':
      return `error ${effect.code}`;
  }
};

/** Describes an active fault, and how often it has affected calls. */
export const faultText = (fault: ClientFaultStatus): string => {
  const { id, hits, left, clients } = fault;
  const { node, ...texts } = clients;
  const pick: ClientPick = node === undefined ? texts : { ...texts, node: { kind: 'node', node } };
  const who = printClientPick(pick);
  const injected = fault.commands === null ? '' : `, struck ${hits}${left === null ? '' : `, ${left} left`}`;
  return `fault ${id}: ${who === '' ? '' : `${who} `}${printFault(fault)}${injected}`;
};
