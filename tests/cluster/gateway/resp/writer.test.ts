/**
 * Tests that the small pieces of a long reply together equal the reply written at once.
 *
 * @module
 */

import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { isLong, type Protocol, ReplyWriter } from '../../../../src/cluster/gateway/resp/writer.ts';
import type { Reply } from '../../../../src/store/kv/replies/reply.ts';
import { fc } from '../../../helpers/properties.ts';

const test = suite('reply writer');

const MAX_IN_A_PIECE = 256 * 1024;

function atOnce(reply: Reply, protocol: Protocol): string {
  let text = '';
  const writer = new ReplyWriter(full => {
    text += full;
  });
  writer.protocol = protocol;
  writer.write(reply);
  return text + writer.take();
}

function inPieces(reply: Reply, protocol: Protocol): readonly string[] {
  const writer = new ReplyWriter(() => assert.unreachable('a piece became too long'));
  writer.protocol = protocol;
  const pieces: string[] = [];
  for (const _ of writer.pieces(reply)) pieces.push(writer.take());
  return [...pieces, writer.take()];
}

const words = (count: number): readonly string[] => Array.from({ length: count }, (_, at) => `word ${at}`);

const LONG: Readonly<Record<string, Reply>> = {
  array: words(100_000),
  set: { kind: 'set', items: words(100_000) },
  map: { kind: 'map', items: words(100_000) },
  pairs: {
    kind: 'pairs',
    items: words(100_000).map((word, at) => (at % 2 === 0 ? word : { kind: 'double', value: at })),
  },
  named: { kind: 'named', items: words(100_000) },
  text: 'x'.repeat(8 * 1024 * 1024),
  'answer to a transaction': ['short', words(100_000), 7],
  entries: Array.from({ length: 50_000 }, (_, at) => [`${at}-0`, ['field', `${at}`]]),
};

for (const [name, reply] of Object.entries(LONG)) {
  for (const protocol of [2, 3] as const) {
    test(`a long ${name} in RESP${protocol} comes in pieces of which none is long`, () => {
      assert.ok(isLong(reply));
      const pieces = inPieces(reply, protocol);
      assert.ok(pieces.every(piece => piece.length <= MAX_IN_A_PIECE));
      assert.ok(pieces.length > 10, `${pieces.length} pieces`);
      assert.ok(pieces.join('') === atOnce(reply, protocol));
    });
  }
}

test('whatever the reply, its pieces are the whole', async () => {
  const { reply } = fc.letrec<{ readonly reply: Reply; readonly items: readonly Reply[] }>(tie => ({
    reply: fc.oneof(
      { maxDepth: 3 },
      fc.string({ unit: 'binary-ascii' }),
      fc.integer(),
      fc.constant(null),
      fc.double().map(value => ({ kind: 'double' as const, value })),
      tie('items'),
      fc.record({ kind: fc.constantFrom('map', 'set', 'pairs', 'named'), items: tie('items') }),
    ),
    items: fc
      .array(tie('reply'), { maxLength: 6 })
      .map(items => (items.length % 2 === 0 ? items : items.slice(1))),
  }));
  const property = fc.property(reply, fc.constantFrom(2, 3), (given, protocol) => {
    assert.is(inPieces(given, protocol).join(''), atOnce(given, protocol));
  });
  await fc.assert(property);
});

test.run();
