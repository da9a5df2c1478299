/** @module Runs the sample of each command, and compares its effect with its row. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { SAMPLES, sampleData, sampleWords } from '../../../bench/loads/command-samples.ts';
import { blockingMsOf } from '../../../src/base/blocking-commands.ts';
import { itemsOf, wholeReply } from '../../../src/contract/calls/recorded-reply.ts';
import { COMMANDS, commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { dryRun } from '../../../src/store/kv/dry-run.ts';
import { type Command, type Context, keysByUse, keysOf } from '../../../src/store/kv/execution/command.ts';
import { CommandContext } from '../../../src/store/kv/execution/context.ts';
import { hasTrait, type Trait } from '../../../src/store/kv/execution/usage.ts';
import { Sessions } from '../../../src/store/kv/sessions.ts';
import { Databases } from '../../../src/store/kv/store/databases.ts';
import { copyOf, type Value } from '../../../src/store/kv/values/value-types.ts';

const SETTING = { database: 0, nowMs: 1_000_000, aheadMs: 0, valueLimit: 2 ** 20 };
const TTLS =
  'expire string 9000;hexpire hash 9000 fields 1 m1;hset hash m1 4711;hexpire hash 9000 fields 1 m1;copy string3 far db 1';

const execute = (context: Context, [name = '', ...args]: readonly string[]) =>
  commandNamed(name)?.execute(context, args) ?? null;

/** Returns each key as `DATABASE KEY`. */
function contentOf({ databases }: Context) {
  const entries = databases.used.flatMap(store =>
    Array.from({ length: store.size }, (_, slot) => {
      const head = store.headAt(slot);
      const given = {
        database: store.database,
        key: head.key,
        value: copyOf(store.valueOf(head)),
        deadlineMs: head.deadlineMs,
      };
      return [`${store.database} ${head.key}`, given] as const;
    }),
  );
  return new Map<string, (typeof entries)[number][1]>(entries);
}

const hashOf = (value: Value | undefined) =>
  typeof value === 'object' ? `${value.size} ${value.contentHash}` : value;
const sizeOf = (value: Value | undefined): number => (typeof value === 'object' ? value.size : 0);

function newContext(): Context {
  const context = new CommandContext(new Databases(), new Sessions(), commandNamed);
  context.valueLimit = SETTING.valueLimit;
  context.databases.shared.nowMs = SETTING.nowMs;
  return context;
}

const DATA = [...sampleData(120), ...sampleWords(TTLS, 0)];
const filled = newContext();
for (const words of DATA) execute(filled, words);
const KEYS = contentOf(filled);

/** Runs the sample up to its first call of the command. */
function runSample({ name, family }: Command, { seed = 1, laterMs = 0 } = {}) {
  const context = newContext();
  if (family === 'scripting') for (const words of DATA) execute(context, words);
  for (const { database, key, value, deadlineMs } of KEYS.values())
    context.databases.at(database).put(key, copyOf(value), deadlineMs);
  const sample = sampleWords(SAMPLES[name] ?? assert.fail('no sample'), 1);
  const at = sample.findIndex(([word]) => word === name);
  for (const words of sample.slice(0, at)) execute(context, words);
  context.clockMs = context.databases.shared.nowMs += laterMs;
  context.seedRandom(seed);
  const [words = [], before, { database }] = [sample[at], contentOf(context), context];
  const reply = itemsOf(wholeReply(execute(context, words)));
  const after = contentOf(context);
  const stateIn = (content: typeof before, id: string) =>
    `${hashOf(content.get(id)?.value)} ${content.get(id)?.deadlineMs}`;
  const changed = [...new Set([...before.keys(), ...after.keys()])].filter(
    id => stateIn(before, id) !== stateIn(after, id),
  );
  return { args: words.slice(1), database, reply, before, after, changed };
}

for (const command of COMMANDS.filter(({ family }) => family !== 'raft')) {
  test(`${command.name} does what its row says`, () => {
    const { args, database, reply, before, after, changed } = runSample(command);
    const has = (...traits: readonly Trait[]): boolean => traits.some(trait => hasTrait(command, trait));
    const idOf = (key: string): string => `${database} ${key}`;
    const written = (keysByUse(command, args).written ?? []).map(idOf);
    const [first = ''] = keysOf(command, args).map(idOf);
    const [old, next] = [before.get(first)?.value, after.get(first)?.value];
    const growth = sizeOf(next) - sizeOf(old);
    const isKept = hashOf(old) === hashOf(next);
    const differs = (other: Parameters<typeof runSample>[1]): boolean =>
      String(runSample(command, other).reply) !== String(reply);
    const implies = (cause: boolean, effect: boolean, rule: string): void =>
      assert.ok(!cause || effect, rule);

    implies(changed.length > 0, command.access === 'write', 'only a write changes keys');
    implies(
      changed.some(id => !id.startsWith(idOf(''))),
      has('crosses-databases'),
      'crosses-databases',
    );
    implies(
      changed.some(id => !written.includes(id)),
      has('changes-databases', 'crosses-databases'),
      'keys and keyFlags',
    );
    implies(has('changes-databases'), changed.length > 0 && written.length === 0, 'changes-databases');
    implies(has('deletes-key'), old !== undefined && next === undefined, 'deletes-key');
    implies(
      has('deletes-if-equal'),
      typeof old === 'string' && !args.includes(old) && isKept,
      'deletes-if-equal',
    );
    implies(
      old !== undefined && next === undefined && changed.length > 1,
      has('renames-key', 'crosses-databases'),
      'renames-key',
    );
    implies(has('sets-expiry'), isKept && changed.includes(first), 'sets-expiry');
    implies(has('replaces-string'), typeof next === 'string' && args.includes(next), 'replaces-string');
    implies(has('replaces-element'), !isKept && growth === 0, 'replaces-element');
    implies(
      has('seeks-element'),
      typeof old === 'object' && old.type === command.family && old.texts().some(text => args.includes(text)),
      'seeks-element',
    );
    implies(has('adds-elements'), !isKept && growth >= 0, 'adds-elements');
    implies(growth > 0 && old !== undefined, has('adds-elements'), 'a command that adds elements says so');
    implies(
      growth < 0 && command.keys?.last === 1,
      /delete/.test(command.keyFlags ?? '') || has('crosses-databases'),
      'a command that removes elements says so',
    );
    implies(
      has('removes-named-elements'),
      growth < 0 && reply[0] === String(-growth),
      'removes-named-elements',
    );
    implies(
      has('counts-elements'),
      Number(reply[0]) > 0 && Number(reply[0]) <= sizeOf(old),
      'counts-elements',
    );
    implies(growth < 0 && reply.some(item => /^m\d/.test(item ?? '')), command.takes === true, 'takes');
    implies(has('reads-string'), typeof old === 'string' && reply.includes(old) && isKept, 'reads-string');
    implies(
      typeof old === 'string' && reply.includes(old) && command.access === 'read' && command.name !== 'lcs',
      has('reads-string'),
      'a read of a whole string says so',
    );
    implies(
      command.family === 'hash' && reply.includes('4711') && args.includes('m1') && growth === 0,
      has('reads-values'),
      'a read of a field says so',
    );
    assert.equal(
      [2, 3].some(seed => differs({ seed })),
      has('draws'),
      'draws',
    );
    implies(command.access === 'read' && differs({ laterMs: 5_000 }), has('shows-time'), 'shows-time');
    const timeoutMs = command.waiting?.timeoutMs(args) ?? 0;
    assert.equal(blockingMsOf([command.name, ...args]), timeoutMs, 'the timeout');
    assert.equal(
      command.script !== undefined,
      command.family === 'scripting' && command.keys !== null,
      'script',
    );
    if (command.family === 'scripting' || has('draws', 'crosses-databases', 'changes-databases')) return;

    const keys = [...new Set(keysOf(command, args))].map(
      key => before.get(idOf(key)) ?? { database, key, value: undefined },
    );
    const dry = dryRun(command, args, keys, SETTING).keys;
    const found = keys.filter((_, at) => dry[at]?.isChanged).map(({ key }) => idOf(key));
    assert.deepEqual(found.sort(), changed.sort(), 'the dry run');
  });
}

test('XREADGROUP reads pending entries with an id or with CLAIM', () => {
  const reads = (line: string) => commandNamed('xreadgroup')?.readsPending?.(line.split(' '));
  const lines = ['group g claim streams s >', 'group g c streams s 0', 'group g c claim 5 streams s >'];
  assert.deepEqual(lines.map(reads), [false, true, true]);
});

test.run();
