import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createServices } from '../../../tools/challenge/nodes/services.ts';
import { parseExactly, writeExactly } from '../../../tools/challenge/protocol/exact-json.ts';
import type { RpcBody } from '../../../tools/challenge/protocol/message.ts';

const test = suite('services');

const ask = (id: string, seed = 1) => {
  const service = createServices(seed).find(one => one.id === id);
  return (body: RpcBody, src = 'n0'): RpcBody | null | undefined => service?.handle({ src, dest: id, body });
};

for (const id of ['lin-kv', 'seq-kv']) {
  test(`${id}: compare and set tells a missing key from another value, and may create`, () => {
    const kv = ask(id);
    const swap = { type: 'cas', key: { a: 1 }, from: 1, to: 2 };
    assert.is(kv({ type: 'read', key: { a: 1 } })?.code, 20);
    assert.is(kv(swap)?.code, 20);
    assert.equal(kv({ ...swap, to: [1], create_if_not_exists: true }), { type: 'cas_ok' });
    assert.is(kv(swap)?.code, 22);
    assert.equal(kv({ ...swap, from: [1] }), { type: 'cas_ok' });
    assert.equal(kv({ type: 'read', key: { a: 1 } }), { type: 'read_ok', value: 2 });
  });
}

test('seq-kv: others may see the past, each client only goes forward', () => {
  const kv = ask('seq-kv');
  const seen: number[] = [];
  for (let value = 1; value <= 200; value += 1) {
    kv({ type: 'write', key: 'x', value });
    const told = kv({ type: 'read', key: 'x' }, 'n1');
    seen.push(told?.type === 'read_ok' ? (told.value as number) : 0);
    assert.is(kv({ type: 'read', key: 'x' })?.value, value, 'who wrote sees it');
  }
  assert.ok(seen.some((value, index) => value < index + 1));
  assert.equal(
    seen,
    [...seen].sort((a, b) => a - b),
  );
});

test('seq-kv: who only reads may be behind, and catches up', () => {
  const kv = ask('seq-kv');
  for (let value = 1; value <= 100; value += 1) kv({ type: 'write', key: 'x', value });
  const told = Array.from({ length: 40 }, () => kv({ type: 'read', key: 'x' }, 'n1')?.value as number);
  assert.ok((told[0] ?? 100) < 100);
  assert.is(told.at(-1), 100);
});

test('lww-kv: replicas agree in the end, also where two wrote at the same time', () => {
  for (let seed = 0; seed < 50; seed += 1) {
    const kv = ask('lww-kv', seed);
    for (const value of ['a', 'b', 'c']) kv({ type: 'write', key: 'x', value });
    const read = (): unknown => kv({ type: 'read', key: 'x' })?.value;
    for (let times = 0; times < 50; times += 1) read();
    assert.is(new Set(Array.from({ length: 30 }, read)).size, 1, `seed ${seed}`);
  }
});

test('lww-kv: compare and set creates no key', () => {
  const swap = { type: 'cas', key: 'x', from: 1, to: 2, create_if_not_exists: true };
  assert.is(ask('lww-kv')(swap)?.code, 20);
});

test('lww-kv: loses writes, and gets along with that', () => {
  const kv = ask('lww-kv');
  const lost = Array.from({ length: 200 }, (_, value) => {
    kv({ type: 'write', key: 'x', value });
    return kv({ type: 'read', key: 'x' })?.value !== value;
  });
  assert.ok(lost.includes(true) && lost.includes(false));
});

test('lin-tso: each number is greater than all before', () => {
  const tso = ask('lin-tso');
  assert.equal(
    [tso({ type: 'ts' }), tso({ type: 'ts' })],
    [
      { type: 'ts_ok', ts: 0 },
      { type: 'ts_ok', ts: 1 },
    ],
  );
  assert.is(tso({ type: 'read', key: 1 })?.code, 10);
});

test('numbers of 64 bits keep their digits', () => {
  const text =
    '{"id":[1734539612345678901,-9223372036854775808,12],"text":"1734539612345678901 \\"12345678901234567\\""}';
  assert.is(writeExactly(parseExactly(text)), text);
});

test.run();
