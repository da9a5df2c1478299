/** @module Makes random mistakes among the writes of several clients, and compares the result of the undo with a model. */
import * as assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { suite } from 'uvu';
import type { ClientConnection } from '../../../src/base/client/index.ts';
import type { PlainReply } from '../../../src/base/client/reply.ts';
import { placeOf } from '../../../src/cli/log-flags.ts';
import type { DatabaseKey } from '../../../src/cluster/data/affected-keys.ts';
import { HostLog } from '../../../src/cluster/data/host-log.ts';
import type { LogPlace } from '../../../src/cluster/data/log-place.ts';
import { searchLog } from '../../../src/cluster/data/stored-entry.ts';
import { isLong } from '../../helpers/long-form.ts';
import { fc } from '../../helpers/properties.ts';
import { ALL_KEYS, DATABASES, KEYS, type Model, type Operation, operations } from './model.ts';
import { connectTo, ServedStore, type UndoOptions } from './served-store.ts';

const test = suite('random mistakes');
let store: ServedStore;
let clients: readonly ClientConnection[];

test.before(async () => {
  store = await ServedStore.start(['snapshot_entries: 200']);
  clients = await Promise.all(Array.from({ length: 4 }, () => connectTo(store.port)));
});
test.after(async () => {
  for (const client of clients) client.close();
  await store.stop();
});

/** Operations on different keys run at the same time from different clients, and so share entries. */
async function send(all: readonly Operation[]): Promise<void> {
  let running: Promise<unknown>[] = [];
  const owners = new Map<string, number>();
  for (const [at, { database, commands, keys }] of all.entries()) {
    const used = new Set(keys.flatMap(key => owners.get(key) ?? []));
    if (used.size > 1) {
      await Promise.all(running);
      running = [];
      owners.clear();
    }
    const [number = at % clients.length] = used;
    const client = clients[number] as ClientConnection;
    for (const key of keys) owners.set(key, number);
    client.cork();
    running.push(...[['SELECT', String(database)], ...commands].map(words => client.command(words)));
  }
  await Promise.all(running);
}

const READS: Readonly<Record<string, string>> = {
  s: 'MGET $',
  l: 'LRANGE $ 0 -1',
  h: 'HGETALL $',
  e: 'SMEMBERS $',
  z: 'ZRANGE $ 0 -1 WITHSCORES',
  x: 'XRANGE $ - +',
};

function itemsOf(type: string, reply: readonly PlainReply[]): string[] {
  if (type === 'x') return reply.map(entry => String(entry).split(',').at(-1) ?? '');
  const texts = reply.map(String);
  if (type === 'h' || type === 'z')
    return texts.flatMap((text, at) => (at % 2 === 0 ? [`${text}=${texts[at + 1]}`] : [])).sort();
  return type === 'e' ? texts.sort() : texts;
}

async function readStore(): Promise<Model> {
  const model: Model = new Map();
  for (const database of DATABASES) {
    const reads = KEYS.flatMap(key => [`PEXPIRETIME ${key}`, (READS[key.charAt(0)] ?? '').replace('$', key)]);
    const [, size, ...replies] = await store.send(`SELECT ${database}`, 'DBSIZE', ...reads, 'SELECT 0');
    const sizeBefore = model.size;
    for (const [at, key] of KEYS.entries()) {
      const deadlineMs = Number(replies[2 * at]);
      const items = itemsOf(key.charAt(0), replies[2 * at + 1] as PlainReply[]);
      if (deadlineMs !== -2) model.set(`${database} ${key}`, { items, deadlineMs });
    }
    assert.equal(size, model.size - sizeBefore, 'the undo has left a key of its own');
  }
  return model;
}

/** Applies operations to a copy. `changed` receives each key that any of them has changed. */
function after(start: Model, all: readonly Operation[], changed = new Set<string>()): Model {
  const model = new Map(start);
  for (const { apply, keys } of all) {
    const before = new Map(model);
    apply(model);
    for (const key of keys) if (!isDeepStrictEqual(before.get(key), model.get(key))) changed.add(key);
  }
  return model;
}

/** Finds the last command from `first` on that is this operation. */
function placeIn(first: LogPlace, { database, commands }: Operation): LogPlace {
  const wanted = commands
    .filter(([name]) => name !== 'MULTI' && name !== 'EXEC')
    .join()
    .toLowerCase();
  const entries = searchLog(HostLog.at(store.space.data), '*', { first, last: { index: Infinity } });
  const places = [...entries].flatMap(entry =>
    [...Map.groupBy(entry.commands, (_, at) => entry.places[at] ?? '')]
      .filter(([, words]) => entry.database === database && words.join().toLowerCase() === wanted)
      .map(([place]) => place),
  );
  return placeOf(places.at(-1) ?? '');
}

const nameOf = ({ database, key }: DatabaseKey): string => `${database} ${key}`;
const WRITES = operations(1);
const STORIES = fc.record({
  earlier: fc.array(WRITES, { minLength: 20, maxLength: 60, size: 'max' }),
  mistakes: fc.array(operations(25), { minLength: 1, maxLength: 8 }),
  later: fc.array(WRITES, { maxLength: 15, size: 'max' }),
  /** Null: the mistake is one command. */
  letters: fc.option(fc.constantFrom('slhezx', 'sl', 'hx', 'ez'), { freq: 2 }),
  rule: fc.constantFrom('refuse', 'keep', 'keep', 'overwrite' as const),
});

test('the store equals the model, or the undo has named each difference', async () => {
  const seen = { undos: 0, conflicts: 0, sharedEntries: 0 };
  const property = fc.asyncProperty(STORIES, async ({ earlier, later, letters, rule, ...story }) => {
    const mistakes = letters === null ? story.mistakes.slice(0, 1) : story.mistakes;
    const isSelected = (name: string): boolean => letters?.includes(name.charAt(2)) ?? true;
    await store.ask('FLUSHALL');
    let selection: UndoOptions;
    if (letters === null) {
      const first = await store.next();
      await send([...earlier, ...mistakes]);
      const place = placeIn(first, mistakes[0] as Operation);
      if (place.command !== 1) seen.sharedEntries++;
      selection = { places: [place] };
    } else {
      await send(earlier);
      const since = await store.next();
      await send(mistakes);
      selection = { patterns: [`[${letters}]?`], since, until: { index: (await store.next()).index - 1 } };
    }
    await send(later);

    const [damaged, rewritten] = [new Set<string>(), new Set<string>()];
    const before = after(new Map(), earlier);
    const wrong = after(before, mistakes, damaged);
    const present = after(wrong, later, rewritten);
    assert.deepEqual(await readStore(), present, 'the model is wrong');
    const isMistaken = (name: string): boolean => isSelected(name) && damaged.has(name);
    const undone = await store
      .undo({ ...selection, apply: rule, withExpiring: true })
      .catch((error: Error) => {
        assert.match(error.message, /changed (no|a matching) key/);
        assert.deepEqual(ALL_KEYS.filter(isMistaken), []);
      });
    if (undone === undefined) return;
    const conflicts = new Set(undone.plan.conflicts.items.map(nameOf));
    const uses = (all: readonly Operation[], name: string): boolean =>
      all.some(({ keys }) => keys.includes(name));
    for (const name of conflicts)
      assert.ok(isSelected(name) && uses(mistakes, name) && uses(later, name), `${name} is no conflict`);
    const found = await readStore();
    if (rule === 'refuse' && conflicts.size > 0) {
      assert.deepEqual(found, present);
      return;
    }
    const repaired = new Map([...wrong].filter(([name]) => !isSelected(name)));
    for (const [name, value] of before) if (isSelected(name)) repaired.set(name, value);
    const withoutMistake = after(repaired, later);
    for (const name of ALL_KEYS) {
      if (isMistaken(name) && rewritten.has(name)) assert.ok(conflicts.has(name), `${name} is not named`);
      const isRestored = conflicts.has(name) ? rule === 'overwrite' : isMistaken(name);
      assert.deepEqual(found.get(name), (isRestored ? before : present).get(name), name);
      if (!conflicts.has(name) && !later.some(({ reactive }) => reactive.includes(name)))
        assert.deepEqual(found.get(name), withoutMistake.get(name), `${name} differs, and is not named`);
    }
    const { restored = 0, deleted = 0, failure, left } = undone.result ?? {};
    assert.deepEqual([failure, left?.count], [null, 0]);
    if (restored + deleted === 0 || isDeepStrictEqual(found, present)) return;

    const { plan } = await store.undo({ ...selection, withExpiring: true });
    const rest = [plan.restore.count, plan.delete.count, plan.conflicts.count];
    assert.deepEqual(rest, [0, 0, rule === 'keep' ? conflicts.size : 0], 'a rerun has work to do');
    await store.undo({
      patterns: [undone.plan.marker],
      since: selection.since ?? selection.places?.[0],
      apply: 'refuse',
    });
    assert.deepEqual(await readStore(), present, 'the undo of the undo');
    seen.undos++;
    seen.conflicts += conflicts.size;
  });
  await fc.assert(property, { numRuns: isLong ? 200 : 25, endOnFailure: true });
  for (const [what, count] of Object.entries(seen)) assert.ok(count > 0, `no ${what}`);
});

test.run();
