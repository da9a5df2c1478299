/** Tests that a history has the same operations and the same verdict in every accepted form. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readPieces } from '../../../src/base/text/read-pieces.ts';
import { formatOperation, type Operation, parseHistory } from '../../../src/harness/check.ts';
import { foreignFormOf } from '../../../src/harness/history/foreign/foreign-history.ts';
import { readNumberedHistory } from '../../../src/harness/history/history-text.ts';
import { fc } from '../../helpers/properties.ts';
import { readForeignHistory } from './read-foreign.ts';

const test = suite('forms of a history');

const folder = mkdtempSync(join(tmpdir(), 'raftkv-forms-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

type Step = readonly [
  process: number,
  kind: 'read' | 'write' | 'cas',
  a: number,
  b: number,
  end: 'ok' | 'fail' | 'info',
];
interface Event {
  readonly process: number;
  readonly type: string;
  readonly f: string;
  readonly value: null | number | readonly number[];
}

const steps = fc.array(
  fc.tuple(
    fc.integer({ min: 0, max: 3 }),
    fc.constantFrom('read', 'write', 'cas'),
    fc.integer({ min: 0, max: 9 }),
    fc.integer({ min: 0, max: 9 }),
    fc.constantFrom('ok', 'ok', 'fail', 'info'),
  ),
  { minLength: 1, maxLength: 30 },
) as fc.Arbitrary<readonly Step[]>;

/** Each process receives its reply only when it makes its next call, so that calls overlap. */
function eventsOf(drawn: readonly Step[]): readonly Event[] {
  const open = new Map<number, Event>();
  const events: Event[] = [];
  let lives = 4;
  const names = [0, 1, 2, 3];
  for (const [slot, kind, a, b, end] of drawn) {
    const process = names[slot] as number;
    const answer = open.get(process);
    if (answer !== undefined) {
      events.push(answer);
      open.delete(process);
      // After an unknown outcome the process continues under another number.
      if (answer.type === 'info') names[slot] = lives++;
    }
    const caller = names[slot] as number;
    const value = kind === 'cas' ? [a, b] : a;
    events.push({ process: caller, type: 'invoke', f: kind, value: kind === 'read' ? null : value });
    open.set(caller, { process: caller, type: end, f: kind, value });
  }
  return [...events, ...open.values()];
}

const ednValue = (value: Event['value']): string =>
  value === null ? 'nil' : Array.isArray(value) ? `[${value.join(' ')}]` : String(value);
const edn = ({ process, type, f, value }: Event): string =>
  `{:process ${process}, :type :${type}, :f :${f}, :value ${ednValue(value)}}`;

const FOREIGN: Readonly<Record<string, (events: readonly Event[]) => string>> = {
  'EDN, a line each': events => events.map(edn).join('\n'),
  'EDN in one vector': events => `[${events.map(edn).join(' ')}]`,
  'EDN over many lines': events =>
    `(${events.map(event => edn(event).replaceAll(', ', ',\n  ')).join('\n\n')})`,
  'JSON, a line each': events => events.map(event => JSON.stringify(event)).join('\n'),
  'one JSON list': events => JSON.stringify(events, null, 2),
};

test('histories of other tools', () =>
  fc.assert(
    fc.property(steps, drawn => {
      const events = eventsOf(drawn);
      const read = Object.entries(FOREIGN).map(([form, write]) => {
        const text = write(events);
        const known = foreignFormOf(text);
        assert.ok(known, form);
        return readForeignHistory(text, known);
      });
      assert.is(read[0]?.length, events.filter(({ type }) => type === 'invoke').length);
      for (const operations of read) assert.equal(operations, read[0]);
    }),
    { numRuns: 60 },
  ));

const operation: fc.Arbitrary<Operation> = fc
  .record({
    client: fc.integer({ min: 0, max: 9 }),
    key: fc.string({ unit: 'grapheme', maxLength: 5 }),
    value: fc.string({ unit: 'grapheme', maxLength: 8 }),
    callNs: fc.nat(),
    lastsNs: fc.nat(),
    isKnown: fc.boolean(),
  })
  .map(({ lastsNs, isKnown, ...call }) => ({
    ...call,
    op: 'put',
    ok: isKnown ? true : 'unknown',
    returnNs: isKnown ? call.callNs + lastsNs : null,
  }));

test('our own, in lines, as a list and with Windows line ends', () =>
  fc.assert(
    fc.property(fc.array(operation, { minLength: 1, maxLength: 10 }), history => {
      const lines = history.map(formatOperation);
      const list = lines.map(line => JSON.parse(line) as unknown);
      assert.equal(parseHistory(lines.join('\n')), history);
      for (const text of [lines.join('\r\n'), JSON.stringify(list), JSON.stringify(list, null, 2)])
        assert.equal(readNumberedHistory(text).operations, history);
    }),
    { numRuns: 60 },
  ));

test('a file that is larger than one piece is read whole, whatever it is saved in', () => {
  const path = join(folder, 'large');
  const text = Array.from({ length: 400_000 }, (_, line) => `${line}: é€😀`).join('\n');
  const savings: Readonly<Record<string, Buffer>> = {
    'UTF-8': Buffer.from(text),
    'UTF-8 for Windows': Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`),
    'UTF-8 in one line': Buffer.from(text.replaceAll('\n', ' ')),
    'UTF-16': Buffer.from(`\ufeff${text}`, 'utf16le'),
  };
  for (const [saved, bytes] of Object.entries(savings)) {
    writeFileSync(path, bytes);
    const pieces = [...readPieces(path)];
    assert.ok(pieces.length > 1, saved);
    assert.ok(pieces.join('') === (saved.endsWith('line') ? text.replaceAll('\n', ' ') : text), saved);
  }
  writeFileSync(path, Buffer.concat([Buffer.from(`${text}\nab`), Buffer.from([0xff]), Buffer.from('\n')]));
  assert.throws(() => [...readPieces(path)], /large: expected text: save the file as UTF-8/);
});

test.run();
