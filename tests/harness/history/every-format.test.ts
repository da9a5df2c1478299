/** Saves random histories in every format and with every clock. The verdict on each file must be that of brute force on the history. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Operation } from '../../../src/harness/check.ts';
import { checkHistoryFile } from '../../../src/harness/check-file.ts';
import { triesOf } from '../../helpers/long-form.ts';
import { fc } from '../../helpers/properties.ts';
import { bruteForce, type ModelName } from '../brute-force.ts';
import { MODEL_NAMES, randomHistory, randomSource } from '../random-histories.ts';
import { CLOCKS, type Format, KEYED_FORMATS, OWN_FORMATS, REGISTER_FORMATS } from './saved-formats.ts';

const test = suite('one history in every format');

const folder = mkdtempSync(join(tmpdir(), 'raftkv-formats-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

type Random = ReturnType<typeof randomSource>;

const HISTORIES = 300;
/** Two of the values look like the syntax of another format. */
const VALUES = ['1', '2', ':1', 'a 7 :ok :read "b"'] as const;

/** A correct store executes each call at a tick between its call and its return. In half of the histories, one reply is then corrupted. */
function registerHistory(random: Random, keys: readonly string[], ops: readonly string[]): Operation[] {
  const pick = <Item>(items: readonly Item[]): Item => items[random(items.length)] as Item;
  const store = new Map<string, string>();
  let tick = 3;
  const history = Array.from({ length: 2 + random(7) }, (_, client): Operation => {
    tick += random(3);
    const [op, key, written] = [pick(ops), pick(keys), pick(VALUES)];
    const ok = pick([true, true, true, true, false, 'unknown'] as const);
    const found = store.get(key) ?? null;
    const call = { client, op, key, ok, callNs: tick - random(3) };
    const returnNs = ok === 'unknown' ? null : tick + random(2);
    if (op === 'get') return { ...call, returnNs, ...(ok === true && { output: found }) };
    if (ok === true || (ok === 'unknown' && random(2) === 0))
      store.set(key, op === 'append' ? (found ?? '') + written : written);
    return { ...call, returnNs, value: op === 'cas' ? [found, written] : written };
  });
  const reads = history.filter(({ op, ok }) => op === 'get' && ok === true);
  const corrupted = random(2) === 0 ? pick(reads) : undefined;
  return history.map(each => (each === corrupted ? { ...each, output: pick([...VALUES, null]) } : each));
}

const isLinearizable = (history: readonly Operation[], model: ModelName): boolean =>
  [...new Set(history.map(({ key }) => key))].every(key =>
    bruteForce(
      history.filter(operation => operation.key === key),
      model,
    ),
  );

async function compare(
  formats: Readonly<Record<string, Format>>,
  draw: (random: Random) => readonly [ModelName, readonly Operation[]],
): Promise<void> {
  const path = join(folder, 'history');
  let violations = 0;
  const clocks = fc.constantFrom(...Object.values(CLOCKS));
  const property = fc.property(fc.noBias(fc.nat()), fc.noBias(clocks), async (seed, clock) => {
    const [model, history] = draw(randomSource(seed));
    const expected = isLinearizable(history, model) ? 'linearizable' : 'not-linearizable';
    if (expected === 'not-linearizable') violations++;
    for (const [name, format] of Object.entries(formats)) {
      const text = format(history, clock);
      writeFileSync(path, text);
      const { verdict } = await checkHistoryFile(path, { isInThisThread: true });
      assert.is(verdict, expected, `${name}: ${verdict} for\n${text}`);
    }
  });
  await fc.assert(property, { numRuns: HISTORIES, endOnFailure: true });
  const share = violations / triesOf(HISTORIES);
  assert.ok(share > 0.1 && share < 0.9, `${violations} histories have a violation`);
}

test('a register has one verdict in all formats', () =>
  compare({ ...OWN_FORMATS, ...KEYED_FORMATS, ...REGISTER_FORMATS }, random => [
    'register',
    registerHistory(random, ['k'], ['get', 'get', 'put', 'cas']),
  ]));

test('several keys with appends have one verdict in all formats that have keys', () =>
  compare({ ...OWN_FORMATS, ...KEYED_FORMATS }, random => [
    'register',
    registerHistory(
      random,
      ['a', 'b'],
      random(2) === 0 ? ['get', 'append'] : ['get', 'get', 'put', 'append'],
    ),
  ]));

test('every kind of data has one verdict in the formats of raftkv', () =>
  compare(OWN_FORMATS, random => {
    const model = MODEL_NAMES[random(MODEL_NAMES.length)] ?? 'register';
    return [model, randomHistory(model, random)];
  }));

test.run();
