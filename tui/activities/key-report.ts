/**
 * Describes one key, line by line: type, size, TTL and content.
 *
 * @module
 */
import { bytes, count, duration } from '../../src/base/display/format.ts';
import { printable, storedText } from '../../src/base/display/text.ts';
import { textOfStart } from '../../src/base/stored-text.ts';
import { CONTENT_BYTES, type KeyContent } from '../../src/store/node/status/key-content.ts';

interface Contents {
  /** Formatted size, such as `3 elements`. */
  readonly size: string;
  readonly lines: readonly string[];
  /** Formatted amount of data that is not shown; empty: everything is shown. */
  readonly more: string;
}

const pairs = (
  texts: readonly string[],
  show: (first: string, second: string) => string,
): readonly string[] =>
  texts.flatMap((text, at) =>
    at % 2 === 0 ? [show(storedText(text), storedText(texts[at + 1] ?? ''))] : [],
  );

const listed = (total: number, lines: readonly string[], one: string, many = `${one}s`): Contents => ({
  size: count(total, one, many),
  lines,
  more: total > lines.length ? count(total - lines.length, 'other') : '',
});

const fieldLines = (texts: readonly string[]): readonly string[] =>
  pairs(texts, (field, value) => `${field}: ${value}`);

/** Splits a text into its lines. Binary data stays in one line. */
function valueLines(value: string): readonly string[] {
  const text = textOfStart(value);
  return text === null ? [storedText(value)] : text.split(/\r?\n/).map(printable);
}

/** The first word of a hash or a set is the cursor of its scan. */
const FORMATS: Readonly<Record<string, (content: KeyContent) => Contents>> = {
  string: ({ size, items }) => ({
    size: count(size, 'byte'),
    lines: valueLines(items[0]?.[0] ?? ''),
    more: size > CONTENT_BYTES ? `${bytes(size - CONTENT_BYTES)} more bytes` : '',
  }),
  list: ({ size, items }) =>
    listed(
      size,
      items.flat().map((value, at) => `${at}  ${storedText(value)}`),
      'element',
    ),
  hash: ({ size, items }) => listed(size, fieldLines(items.flat().slice(1)), 'field'),
  set: ({ size, items }) => listed(size, items.flat().slice(1).map(storedText), 'member'),
  zset: ({ size, items }) =>
    listed(
      size,
      pairs(items.flat(), (member, score) => `${score}  ${member}`),
      'member',
    ),
  stream: ({ size, items }) => {
    const lines = items.map(([id = '', ...fields]) => `${id}  ${fieldLines(fields).join(', ')}`);
    return listed(size, lines, 'entry', 'entries');
  },
};

function expiryText(leftMs: number): string {
  return leftMs < 0 ? 'it does not expire' : `it expires in ${duration(leftMs)}`;
}

export function keyReport(content: KeyContent): readonly string[] {
  const { type, leftMs } = content;
  const format = FORMATS[type];
  if (format === undefined) return [type === 'none' ? 'The key no longer exists.' : `It is a ${type}.`];
  const { size, lines, more } = format(content);
  return [`${type}, ${size}; ${expiryText(leftMs)}`, '', ...lines, ...(more === '' ? [] : [`… and ${more}`])];
}
