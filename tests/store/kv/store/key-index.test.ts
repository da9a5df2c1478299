/**
 * Tests the hash tables of the keys against the map of the JavaScript engine, and their hash function against the published one.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { NO_REF } from '../../../../src/store/kv/store/entry-log.ts';
import { hashKey, hashOfKeyBytes, setHashKey } from '../../../../src/store/kv/store/key-hash.ts';
import { KeyTable } from '../../../../src/store/kv/store/key-table.ts';
import { fc } from '../../../helpers/properties.ts';

const map = suite('key index');

/** References by key, with keys as texts. */
class Keys {
  readonly #table = new KeyTable();

  get(key: string): number {
    const [bytes, hash] = this.#hashed(key);
    return this.#table.index.find(bytes, 0, bytes.length, hash);
  }

  add(key: string): number {
    const [bytes, hash] = this.#hashed(key);
    const ref = this.#table.create(hash, bytes, 0, bytes.length, bytes, 0, 0);
    this.#table.log.setSlot(ref, 0);
    return ref;
  }

  delete(key: string): void {
    this.#table.remove(this.get(key), this.#hashed(key)[1]);
  }

  candidate(key: string): number {
    return this.#table.index.candidate(this.#hashed(key)[1]);
  }

  #hashed(key: string): [Uint8Array, number] {
    const bytes = Buffer.from(key, 'latin1');
    return [bytes, this.#table.index.hashOf(bytes, 0, bytes.length)];
  }
}

/** HalfSipHash according to its authors, with large integers: 1 round per word and 3 final rounds. */
function halfSipHash(text: string, low: number, high: number): number {
  const word = (value: bigint): bigint => BigInt.asUintN(32, value);
  const turned = (value: bigint, by: bigint): bigint => word((value << by) | (value >> (32n - by)));
  const [k0, k1] = [word(BigInt(low)), word(BigInt(high))];
  let [v0, v1, v2, v3] = [k0, k1, 0x6c796765n ^ k0, 0x74656462n ^ k1];
  const round = (): void => {
    v0 = word(v0 + v1);
    v1 = turned(v1, 5n) ^ v0;
    v0 = turned(v0, 16n);
    v2 = word(v2 + v3);
    v3 = turned(v3, 8n) ^ v2;
    v0 = word(v0 + v3);
    v3 = turned(v3, 7n) ^ v0;
    v2 = word(v2 + v1);
    v1 = turned(v1, 13n) ^ v2;
    v2 = turned(v2, 16n);
  };
  const bytes = Buffer.from(text, 'latin1');
  const padded = Buffer.alloc((bytes.length & ~3) + 4);
  bytes.copy(padded);
  padded[padded.length - 1] = bytes.length & 0xff;
  for (let at = 0; at < padded.length; at += 4) {
    const m = BigInt(padded.readUInt32LE(at));
    v3 ^= m;
    round();
    v0 ^= m;
  }
  v2 ^= 0xffn;
  for (let i = 0; i < 3; i++) round();
  return Number(BigInt.asIntN(32, v1 ^ v3));
}

map('keys hash as the published function says, whatever their length and bytes', async () => {
  const byte = fc.integer({ min: 0, max: 255 });
  const words = fc.tuple(fc.integer(), fc.integer());
  await fc.assert(
    fc.property(fc.array(byte, { maxLength: 300 }), words, (bytes, [low, high]) => {
      const text = String.fromCharCode(...bytes);
      const framed = Uint8Array.of(7, ...bytes, 7);
      assert.equal(hashOfKeyBytes(framed, 1, bytes.length + 1, low, high), halfSipHash(text, low, high));
    }),
    { numRuns: 400 },
  );
});

map('it does what a map does, with any key of the hash', async () => {
  const usual = hashKey();
  const step = fc.tuple(
    fc.constantFrom('add', 'delete', 'get', 'candidate'),
    fc.integer({ min: 0, max: 80 }),
  );
  const steps = fc.array(step, { maxLength: 600 });
  await fc.assert(
    fc.property(steps, fc.tuple(fc.integer(), fc.integer()), (all, key) => {
      setHashKey(key);
      const ours = new Keys();
      const model = new Map<string, number>();
      for (const [what, number] of all) {
        // Uses few different characters, so that many keys share a table.
        const name = 'k'.repeat(number % 3) + number;
        const present = model.get(name);
        if (what === 'add') {
          if (present === undefined) model.set(name, ours.add(name));
        } else if (what === 'delete') {
          if (present !== undefined) ours.delete(name);
          model.delete(name);
        } else if (what === 'candidate' && present !== undefined) assert.equal(ours.candidate(name), present);
        else assert.equal(ours.get(name), present ?? NO_REF);
      }
      for (let number = 0; number <= 80; number++) {
        const name = 'k'.repeat(number % 3) + number;
        assert.equal(ours.get(name), model.get(name) ?? NO_REF);
      }
    }),
    { numRuns: 60 },
  );
  setHashKey(usual);
});

map('a key longer than any before is hashed whole', () => {
  for (const length of [1_023, 1_024, 1_028, 5_000, 70_000]) {
    const text = Array.from({ length }, (_, i) => String.fromCharCode(i % 251)).join('');
    assert.equal(hashOfKeyBytes(Buffer.from(text, 'latin1'), 0, length, 1, 2), halfSipHash(text, 1, 2));
  }
});

map('a hundred thousand keys come, half of them go, and the others are found', () => {
  const ours = new Keys();
  const names = Array.from({ length: 100_000 }, (_, i) => `key:${i}`);
  const refs = names.map(name => ours.add(name));
  for (const [i, name] of names.entries()) if (i % 2 === 0) ours.delete(name);
  for (const [i, name] of names.entries()) assert.equal(ours.get(name), i % 2 === 0 ? NO_REF : refs[i]);
});

map.run();
