/**
 * Tests that each recorded call gets the note of its own sender, in whatever order the calls reach the store.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../../src/base/random.ts';
import { matchNotes } from '../../../tools/try/match-notes.ts';
import { Recording } from './verdict/findings/recording.ts';

/** Merges the lists at random, and keeps the order within each. */
function merged<Item>(random: Random, lists: readonly (readonly Item[])[]): readonly Item[] {
  const left = lists.map(list => [...list]);
  const items: Item[] = [];
  while (left.some(({ length }) => length > 0))
    items.push(...(left[random.below(left.length)]?.splice(0, 1) ?? []));
  return items;
}

/** The threads of one process make transactions of their own. All processes poll the same key. */
function notesOf(random: Random, connection: number) {
  const polls = connection % 2 === 0 ? ['get shared'] : [];
  const batches = Array.from({ length: 6 }, (_, at) =>
    random.below(2) === 0 ? polls : ['multi', `incr own:${connection}:${at}`, 'expire shared 9', 'exec'],
  );
  return [[`get name:${connection}`], ...batches].flatMap(lines =>
    lines.map((line, at) => ({
      words: line.split(' '),
      process: String(connection >> 1),
      request: String(connection),
      joinsBatch: at > 0,
      connection,
    })),
  );
}

test('equal calls of several processes, and the MULTI and EXEC of several threads, keep their own notes', () => {
  for (let seed = 1; seed <= 200; seed++) {
    const random = new Random(seed);
    const senders = [0, 1, 2, 3, 4].map(connection => notesOf(random, connection));
    const arrived = merged(random, senders);
    const recording = new Recording();
    for (const [at, { words, connection }] of arrived.entries())
      recording.call(at, words.join(' '), { connection });
    const calls = recording.events.filter(event => event.kind === 'call');
    const matched = matchNotes(calls, merged(random, senders));
    assert.is(
      calls.findIndex((call, at) => matched.get(call) !== arrived[at]),
      -1,
      `seed ${seed}`,
    );
  }
});

test('a transaction that the library sends again keeps its notes, and the next one gets its own', () => {
  const lines = ['multi', 'incr a', 'exec'];
  const notes = [1, 2].flatMap(number =>
    lines.map((line, at) => ({ words: line.split(' '), process: '1', joinsBatch: at > 0, number })),
  );
  const recording = new Recording();
  for (const line of lines) recording.lost(0, line);
  for (const line of [...lines, ...lines]) recording.call(10, line, { connection: 2 });
  const matched = matchNotes(
    recording.events.filter(event => event.kind === 'call'),
    notes,
  );
  assert.equal([...matched.values()].map(({ number }) => number).join(''), '111111222');
});

test('a client without a hook does not get the note of another client that sends the same words', () => {
  const bundled = { connection: 2 };
  const { events } = new Recording()
    .call(0, 'del a')
    .call(1, 'get a', bundled)
    .call(2, 'set a 1', bundled)
    .call(3, 'get a');
  const notes = ['del a', 'get a'].map(line => ({ words: line.split(' '), process: '1', joinsBatch: false }));
  const matched = matchNotes(
    events.filter(event => event.kind === 'call'),
    notes,
  );
  assert.equal(
    [...matched.keys()].map(({ atMs }) => atMs),
    [events[0]?.atMs, events[3]?.atMs],
  );
});

test.run();
