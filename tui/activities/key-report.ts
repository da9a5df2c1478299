/**
 * Describes one key, line by line: type, size, TTL and content.
 *
 * @module
 */
import { type ClientConnection, plain } from '../../src/base/client/index.js';
import { bytes, count, duration } from '../../src/base/display/format.js';
import { printable, storedText } from '../../src/base/display/text.js';
import { textOfStart } from '../../src/base/stored-text.js';

/** Maximum number of bytes that are read from a value. */
const MAX_BYTES = 16_384;
const MAX_ELEMENTS = 100;

interface Contents {
  /** Formatted size, such as `3 elements`. */
  readonly size: string;
  readonly lines: readonly string[];
  /** Formatted amount of data that is not shown; empty: everything is shown. */
  readonly more: string;
}

type Ask = (...args: readonly string[]) => Promise<unknown>;

const textsOf = (value: unknown): readonly string[] =>
  Array.isArray(value) ? value.flat(3).map(String) : [];

const pairs = (
  texts: readonly string[],
  show: (first: string, second: string) => string,
): readonly string[] =>
  texts.flatMap((text, at) =>
    at % 2 === 0 ? [show(storedText(text), storedText(texts[at + 1] ?? ''))] : [],
  );

const moreThan = (total: number, shown: number): string =>
  total > shown ? `${count(total - shown, 'other')}` : '';

/** Splits a text into its lines. Binary data stays in one line. */
function valueLines(value: string): readonly string[] {
  const text = textOfStart(value);
  return text === null ? [storedText(value)] : text.split(/\r?\n/).map(printable);
}

const READERS: Readonly<Record<string, (ask: Ask, key: string) => Promise<Contents>>> = {
  string: async (ask, key) => {
    const length = Number(await ask('STRLEN', key));
    const value = String(await ask('GETRANGE', key, '0', String(MAX_BYTES - 1)));
    const more = length > MAX_BYTES ? `${bytes(length - MAX_BYTES)} more bytes` : '';
    return { size: count(length, 'byte'), lines: valueLines(value), more };
  },
  list: async (ask, key) => {
    const length = Number(await ask('LLEN', key));
    const values = textsOf(await ask('LRANGE', key, '0', String(MAX_ELEMENTS - 1)));
    const lines = values.map((value, at) => `${at}  ${storedText(value)}`);
    return { size: count(length, 'element'), lines, more: moreThan(length, lines.length) };
  },
  hash: async (ask, key) => {
    const length = Number(await ask('HLEN', key));
    const [, ...fields] = textsOf(await ask('HSCAN', key, '0', 'COUNT', String(MAX_ELEMENTS)));
    const lines = pairs(fields, (field, value) => `${field}: ${value}`);
    return { size: count(length, 'field'), lines, more: moreThan(length, lines.length) };
  },
  set: async (ask, key) => {
    const length = Number(await ask('SCARD', key));
    const [, ...members] = textsOf(await ask('SSCAN', key, '0', 'COUNT', String(MAX_ELEMENTS)));
    return {
      size: count(length, 'member'),
      lines: members.map(storedText),
      more: moreThan(length, members.length),
    };
  },
  zset: async (ask, key) => {
    const length = Number(await ask('ZCARD', key));
    const members = textsOf(await ask('ZRANGE', key, '0', String(MAX_ELEMENTS - 1), 'WITHSCORES'));
    const lines = pairs(members, (member, score) => `${score}  ${member}`);
    return { size: count(length, 'member'), lines, more: moreThan(length, lines.length) };
  },
  stream: async (ask, key) => {
    const length = Number(await ask('XLEN', key));
    const entries = await ask('XRANGE', key, '-', '+', 'COUNT', String(MAX_ELEMENTS));
    const lines = (Array.isArray(entries) ? entries : []).map(entry => {
      const [id = '', ...fields] = textsOf(entry);
      return `${id}  ${pairs(fields, (field, value) => `${field}: ${value}`).join(', ')}`;
    });
    return {
      size: length === 1 ? '1 entry' : `${length} entries`,
      lines,
      more: moreThan(length, lines.length),
    };
  },
};

function expiryText(leftMs: number): string {
  return leftMs < 0 ? 'it does not expire' : `it expires in ${duration(leftMs)}`;
}

export interface KeyReport {
  readonly lines: readonly string[];
  /** Whether the lines name the remaining time, which changes although the key does not. */
  readonly expires: boolean;
}

/** @throws ClientError if the node does not reply */
export async function keyReport(connection: ClientConnection, key: string): Promise<KeyReport> {
  const ask: Ask = async (...args) => plain(await connection.command(args));
  const type = String(await ask('TYPE', key));
  const read = READERS[type];
  if (read === undefined)
    return { lines: [type === 'none' ? 'The key no longer exists.' : `It is a ${type}.`], expires: false };
  const { size, lines, more } = await read(ask, key);
  const leftMs = Number(await ask('PTTL', key));
  return {
    lines: [
      `${type}, ${size}; ${expiryText(leftMs)}`,
      '',
      ...lines,
      ...(more === '' ? [] : [`… and ${more}`]),
    ],
    expires: leftMs >= 0,
  };
}
