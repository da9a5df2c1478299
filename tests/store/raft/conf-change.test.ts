/** Tests that membership changes can be encoded and decoded, and that their sizes match the limits. */

import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import {
  type ConfChange,
  decodeConfChange,
  EMPTY_DATA,
  encodeConfChange,
  encodeSimpleConfChange,
  LEAVE_JOINT,
  raftId,
} from '../../../src/store/raft/index.ts';
import { varintBytes } from '../../../src/store/raft/log/entry-size.ts';
import { fc } from '../../helpers/properties.ts';
import { codeOf } from './single-node.ts';

const codec = suite('conf change codec');

const operation = fc
  .record({
    kind: fc.constantFrom('add-voter' as const, 'add-learner' as const, 'remove' as const, 'update' as const),
    id: fc.integer({ min: 0, max: 2 ** 40 }).map(raftId),
  })
  .map(({ kind, id }) => ({ kind, id }));

const change: fc.Arbitrary<ConfChange> = fc.record(
  {
    transition: fc.constantFrom('auto' as const, 'implicit' as const, 'explicit' as const),
    operations: fc.array(operation, { maxLength: 20 }),
    context: fc.uint8Array({ minLength: 1, maxLength: 300 }),
  },
  { requiredKeys: ['transition', 'operations'] },
);

codec('what was encoded is decoded', async () => {
  await fc.assert(
    fc.property(change, one => {
      const decoded = decodeConfChange({ type: 'conf-change-v2', data: encodeConfChange(one) });
      assert.equal(decoded.operations, one.operations);
      assert.is(decoded.transition, one.transition);
      assert.equal([...(decoded.context ?? [])], [...(one.context ?? [])]);
    }),
  );
});

codec('the older format carries one operation, to be done at once', async () => {
  await fc.assert(
    fc.property(operation, one => {
      const data = encodeSimpleConfChange(one);
      assert.equal(decodeConfChange({ type: 'conf-change', data }), {
        transition: 'auto',
        operations: [one],
      });
      assert.is(data.length, 3 + varintBytes(one.id));
    }),
  );
});

codec('sizes: 2 bytes, and 5 and the id for each operation', async () => {
  await fc.assert(
    fc.property(fc.array(operation), operations => {
      const expected = operations.reduce((sum, { id }) => sum + 5 + varintBytes(id), 2);
      assert.is(encodeConfChange({ transition: 'auto', operations }).length, expected);
    }),
  );
});

codec('an entry without data leaves joint consensus', () => {
  assert.equal(decodeConfChange({ type: 'conf-change-v2', data: EMPTY_DATA }), LEAVE_JOINT);
});

const damaged: Readonly<Record<string, readonly number[]>> = {
  'an unknown field': [0x20, 1],
  'an unknown kind': [0x12, 4, 0x08, 9, 0x10, 1],
  'an unknown transition': [0x08, 7],
  'a number cut short': [0x08, 0x80],
  'a number too long': [0x08, 255, 255, 255, 255, 255, 255, 255, 255, 255, 1],
  'an operation cut short': [0x12, 40, 0x08, 0],
  'an unknown field of an operation': [0x12, 2, 0x18, 0],
};

for (const [name, bytes] of Object.entries(damaged)) {
  codec(`${name} is malformed`, () => {
    const data = Uint8Array.from(bytes);
    assert.is(
      codeOf(() => decodeConfChange({ type: 'conf-change-v2', data })),
      'malformed-conf-change',
    );
  });
}

codec('a normal entry is no change', () => {
  assert.is(
    codeOf(() => decodeConfChange({ type: 'normal', data: EMPTY_DATA })),
    'malformed-conf-change',
  );
});

codec('any bytes are decoded or refused, never anything else', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 24 }), data => {
      const code = codeOf(() => decodeConfChange({ type: 'conf-change-v2', data }));
      assert.ok(code === undefined || code === 'malformed-conf-change', code);
    }),
  );
});

codec('the bytes are those of protobuf, and an empty context takes none', () => {
  const operations = [{ kind: 'add-learner', id: raftId(128) }] as const;
  const bytes = [0x08, 2, 0x12, 5, 0x08, 3, 0x10, 0x80, 1];
  const encoded = (context: Uint8Array) => [
    ...encodeConfChange({ transition: 'explicit', operations, context }),
  ];
  assert.equal([encoded(EMPTY_DATA), encoded(Uint8Array.of(7))], [bytes, [...bytes, 0x1a, 1, 7]]);
  assert.equal(
    [...encodeSimpleConfChange({ kind: 'remove', id: raftId(128 * 128) })],
    [0x10, 1, 0x18, 0x80, 0x80, 1],
  );
  assert.equal(decodeConfChange({ type: 'conf-change-v2', data: Uint8Array.from(bytes) }), {
    transition: 'explicit',
    operations,
  });
});

codec(
  'a context that is cut short and an unknown field are malformed, although the rest could be read',
  () => {
    for (const bytes of [[0x1a, 2, 7], [0x22, 0], [0x20], [0x12, 1, 0x18]]) {
      const data = Uint8Array.from(bytes);
      assert.is(
        codeOf(() => decodeConfChange({ type: 'conf-change-v2', data })),
        'malformed-conf-change',
      );
    }
  },
);

codec.run();
