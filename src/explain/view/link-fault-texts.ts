/**
 * The words for each fault of a link, as the terminal UI and the replay page show them.
 *
 * @module
 */
import { probability } from '../../base/display/format.ts';
import { printDuration } from '../../cluster/chaos/language/argument-reader.ts';
import { bandwidthText } from '../../contract/bandwidth.ts';
import { hasFault, type LinkFaultName, type LinkFaults } from '../../contract/link-faults.ts';

/** One entry of the list of active faults. It covers all links that have the fault. */
export interface Summary {
  readonly has: (faults: LinkFaults) => boolean;
  /** Names the fault, given all links that have it. */
  readonly name: (all: readonly LinkFaults[]) => string;
}

/** Each function gets a link that has the fault. */
interface LinkFaultTexts {
  /** Receives all links, because each filtered type of message has an entry of its own. */
  readonly summaries: (all: readonly LinkFaults[]) => readonly Summary[];
  /** For the line under the matrix. */
  readonly short: (faults: LinkFaults) => string;
  /** For the replay page. */
  readonly phrase: (faults: LinkFaults) => string;
  /** The words that the `/` filter finds. */
  readonly keywords: (faults: LinkFaults) => string;
  /** For the explanation of a link. Absent for losses, with which the explanation begins. */
  readonly sentence?: (faults: LinkFaults) => string;
}

type Amount = {
  [Field in keyof LinkFaults]: LinkFaults[Field] extends number ? Field : never;
}[keyof LinkFaults];

/** Summarizes the amounts that are not 0, as one value or as a range. */
const amount = (field: Amount, word: string, format: (value: number) => string): Summary => ({
  has: faults => faults[field] > 0,
  name: all => {
    const values = all.map(faults => faults[field]);
    const [low, high] = [Math.min(...values), Math.max(...values)];
    return `${word} ${low === high ? format(low) : `${format(low)}–${format(high)}`}`;
  },
});

const percent = (share: number): string => `${Math.round(share * 100)} %`;

/** The worst faults come first. */
const TEXTS: Readonly<Record<LinkFaultName, LinkFaultTexts>> = {
  edit: {
    summaries: () => [
      { has: ({ drop }) => drop === 1, name: () => 'cut' },
      { ...amount('drop', 'loss', probability), has: ({ drop }) => drop > 0 && drop < 1 },
    ],
    short: ({ drop }) => `loss ${probability(drop)}`,
    phrase: ({ drop }) => (drop === 1 ? 'cut' : `${percent(drop)} lost`),
    keywords: ({ drop }) => (drop === 1 ? 'cut' : `loss ${drop}`),
  },
  clog: {
    summaries: () => [{ has: ({ clogged }) => clogged, name: () => 'clog' }],
    short: () => 'clogged',
    phrase: () => 'clogged',
    keywords: () => 'clogged',
    sentence: () => 'The link is clogged: messages are held back until the fault is removed.',
  },
  delay: {
    summaries: () => [amount('delayMs', 'delay', printDuration), amount('jitterMs', 'jitter', printDuration)],
    short: ({ delayMs, jitterMs }) => `delay ${delayMs}+${jitterMs}ms`,
    phrase: ({ delayMs, jitterMs }) => `${delayMs}${jitterMs > 0 ? `–${delayMs + jitterMs}` : ''} ms late`,
    keywords: ({ delayMs }) => `delay ${delayMs}`,
    sentence: ({ delayMs, jitterMs }) => `Each is delayed by ${delayMs} ms, plus up to ${jitterMs} ms.`,
  },
  bandwidth: {
    summaries: () => [amount('bytesPerSecond', 'bandwidth', bandwidthText)],
    short: ({ bytesPerSecond }) => bandwidthText(bytesPerSecond),
    phrase: ({ bytesPerSecond }) => `at most ${bandwidthText(bytesPerSecond)}`,
    keywords: ({ bytesPerSecond }) => `bandwidth ${bandwidthText(bytesPerSecond)}`,
    sentence: ({ bytesPerSecond }) =>
      `Messages queue for ${bandwidthText(bytesPerSecond)}, which the sender's links with this bandwidth share.`,
  },
  duplicate: {
    summaries: () => [amount('duplicate', 'duplicate', probability)],
    short: ({ duplicate }) => `twice ${probability(duplicate)}`,
    phrase: ({ duplicate }) => `${percent(duplicate)} twice`,
    keywords: () => 'duplicate twice',
    sentence: ({ duplicate }) => `Each is delivered twice with probability ${probability(duplicate)}.`,
  },
  reorder: {
    summaries: () => [amount('reorder', 'reorder', probability)],
    short: ({ reorder }) => `reorder ${probability(reorder)}`,
    phrase: ({ reorder }) => `${percent(reorder)} out of order`,
    keywords: () => 'reorder',
    sentence: ({ reorder }) => `Each may be reordered with probability ${probability(reorder)}.`,
  },
  filter: {
    summaries: all =>
      [...new Set(all.flatMap(({ filtered }) => filtered))].map(type => ({
        has: ({ filtered }) => filtered.includes(type),
        name: () => `filter ${type}`,
      })),
    short: ({ filtered }) => `no ${filtered.join(', ')}`,
    phrase: ({ filtered }) => `no ${filtered.join(', ')}`,
    keywords: ({ filtered }) => `filter ${filtered.join(' ')}`,
    sentence: ({ filtered }) => `Never delivered: ${filtered.join(', ')}.`,
  },
};

const NAMES = Object.keys(TEXTS) as readonly LinkFaultName[];

export const linkSummaries = (all: readonly LinkFaults[]): readonly Summary[] =>
  NAMES.flatMap(name => TEXTS[name].summaries(all));

/** Returns one text for each fault that the link has. */
export const linkFaultTexts = (
  faults: LinkFaults,
  form: Exclude<keyof LinkFaultTexts, 'summaries'>,
): readonly string[] =>
  NAMES.flatMap(name => (hasFault(faults, name) ? (TEXTS[name][form]?.(faults) ?? []) : []));
