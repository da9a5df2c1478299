/**
 * Commands that set the faults of links, apart from their drop probabilities.
 *
 * @module
 */

import { bandwidthOf, bandwidthText, EXPECTED_BANDWIDTH } from '../../../../contract/bandwidth.ts';
import type { LinkFaultName, MessageName } from '../../../../contract/link-faults.ts';
import { MESSAGE_TYPES } from '../../../router/message-language.ts';
import { type ArgumentReader, printDuration } from '../argument-reader.ts';
import { quoteBytes, words } from '../quote.ts';
import { command } from './command-row.ts';
import { changeLinks, type OnLink, onLink, printEnds, readEnds } from './link-ends.ts';

/** Reads `on` or `off`. Default: on. */
const readSwitch = (reader: ArgumentReader): boolean => {
  if (reader.atEnd) return true;
  return reader.choice(['on', 'off'] as const, 'on or off') === 'on';
};

const readMs = (reader: ArgumentReader): number =>
  reader.durationMs({ bareUnitMs: 1, what: 'a time in milliseconds' });

function readBandwidth(reader: ArgumentReader): number {
  const { text, start } = reader.quantity(EXPECTED_BANDWIDTH, rate => bandwidthOf(rate) !== null);
  return bandwidthOf(text) ?? reader.fail(start, EXPECTED_BANDWIDTH, text || '""');
}

export const LINK_COMMANDS = {
  delay: command<OnLink<'delay', { readonly delayMs: number; readonly jitterMs: number }>>({
    group: 'links',
    forms: { 'FROM TO MS [JITTER]': 'Delays messages by MS plus a random time up to JITTER.' },
    examples: ['delay 0,1 2,3,4 30ms', 'delay 0 * 50ms 10ms', 'delay * * 20'],
    change: 'links',
    parse: reader => ({
      kind: 'delay',
      ...readEnds(reader),
      delayMs: readMs(reader),
      jitterMs: reader.atEnd ? 0 : readMs(reader),
    }),
    print: ({ from, to, delayMs, jitterMs }) =>
      words(
        'delay',
        printEnds(from, to),
        printDuration(delayMs),
        jitterMs === 0 ? '' : printDuration(jitterMs),
      ),
    run: (action, context) => {
      const { delayMs, jitterMs } = action;
      return onLink(action, { delayMs, jitterMs }, `delay ${delayMs} ms, jitter ${jitterMs} ms`, context);
    },
    logs: { delay: 'fault' },
  }),
  duplicate: command<OnLink<'duplicate', { readonly probability: number }>>({
    group: 'links',
    forms: { 'FROM TO P': 'Delivers messages twice with probability P.' },
    examples: ['duplicate * * 0.05'],
    change: 'links',
    parse: reader => ({
      kind: 'duplicate',
      ...readEnds(reader),
      probability: reader.probability(),
    }),
    print: ({ from, to, probability }) => words('duplicate', printEnds(from, to), probability),
    run: (action, context) => {
      const { probability } = action;
      return onLink(action, { duplicate: probability }, `duplicates ${probability}`, context);
    },
    logs: { duplicate: 'fault' },
  }),
  reorder: command<OnLink<'reorder', { readonly probability: number }>>({
    group: 'links',
    forms: { 'FROM TO P': 'Reorders messages with probability P.' },
    examples: ['reorder * * 0.2'],
    change: 'links',
    parse: reader => ({ kind: 'reorder', ...readEnds(reader), probability: reader.probability() }),
    print: ({ from, to, probability }) => words('reorder', printEnds(from, to), probability),
    run: (action, context) => {
      const { probability } = action;
      return onLink(action, { reorder: probability }, `reorders ${probability}`, context);
    },
    logs: { reorder: 'fault' },
  }),
  bandwidth: command<OnLink<'bandwidth', { readonly bytesPerSecond: number }>>({
    group: 'links',
    forms: {
      'FROM TO BANDWIDTH': 'Limits what a node sends over these links together. `off` ends the limit.',
    },
    examples: ['bandwidth 0 * 10kB/s', 'bandwidth * * 100Mbit/s', 'bandwidth 0 * off'],
    change: 'links',
    parse: reader => ({ kind: 'bandwidth', ...readEnds(reader), bytesPerSecond: readBandwidth(reader) }),
    print: ({ from, to, bytesPerSecond }) =>
      words('bandwidth', printEnds(from, to), bandwidthText(bytesPerSecond)),
    run: (action, context) => {
      const { bytesPerSecond } = action;
      return onLink(action, { bytesPerSecond }, `bandwidth ${bandwidthText(bytesPerSecond)}`, context);
    },
    logs: { bandwidth: 'fault' },
  }),
  clog: command<OnLink<'clog', { readonly on: boolean }>>({
    group: 'links',
    forms: { 'FROM TO [on|off]': 'Holds back all messages. `off` delivers them.' },
    examples: ['clog 0 1', 'clog 0 1 off'],
    change: 'links',
    parse: reader => ({ kind: 'clog', ...readEnds(reader), on: readSwitch(reader) }),
    print: ({ from, to, on }) => words('clog', printEnds(from, to), on ? '' : 'off'),
    run: (action, context) => {
      const { on } = action;
      return onLink(action, { clogged: on }, on ? 'clogged' : 'not clogged', context);
    },
    logs: { clog: 'fault' },
  }),
  filter: command<OnLink<'filter', { readonly message: MessageName; readonly on: boolean }>>({
    group: 'links',
    forms: { 'FROM TO TYPE [on|off]': 'Drops all messages of one type.' },
    examples: ['filter leader * AppendEntries', 'filter * * Heartbeat off'],
    change: 'links',
    parse: reader => ({
      kind: 'filter',
      ...readEnds(reader),
      message:
        reader.context.anyMessage === true
          ? reader.text('a message type')
          : reader.choice(MESSAGE_TYPES, `a message type: ${MESSAGE_TYPES.join(', ')}`),
      on: readSwitch(reader),
    }),
    print: ({ from, to, message, on }) =>
      words('filter', printEnds(from, to), quoteBytes(message), on ? '' : 'off'),
    run: async (action, context) => {
      const name = await changeLinks(action, context, link =>
        context.control.perform({ ...action, ...link }),
      );
      return { text: `${name}: ${action.message} ${action.on ? 'never passes' : 'passes'}` };
    },
    logs: { filter: 'fault' },
  }),
} satisfies Readonly<Record<Exclude<LinkFaultName, 'edit'>, unknown>>;
