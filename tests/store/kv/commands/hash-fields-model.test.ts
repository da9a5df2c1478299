/**
 * Compares random commands about hashes with expiring fields with a simple model of fields and deadlines. A second replica applies the same
 * log and restarts from its own snapshots.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../random/random.ts';
import { Replica, type Words } from '../replica.ts';

const test = suite('fields that expire, beside a model');

interface Field {
  readonly value: string;
  readonly deadlineMs: number;
}

type Hash = Map<string, Field>;

const KEYS = ['a', 'b', 'c', 'd', 'e'];
const FIELDS = ['f1', 'f2', 'f3', 'f4', 'f5', 'f6'];
const NEVER = Number.POSITIVE_INFINITY;
const COMMANDS = 3000;
const RESTART_EVERY = 3;

class Model {
  readonly hashes = new Map<string, Hash>();
  nowMs = 0;

  at(key: string): Hash {
    const hash = this.hashes.get(key) ?? new Map<string, Field>();
    for (const [field, { deadlineMs }] of hash) if (deadlineMs <= this.nowMs) hash.delete(field);
    return hash;
  }

  set(key: string, field: string, value: string, deadlineMs: number): void {
    const hash = this.at(key);
    hash.set(field, { value, deadlineMs });
    this.hashes.set(key, hash);
  }

  /** Changes the model, and returns the command for the same change of a replica. */
  change(random: Random): Words {
    const [key, field] = [random.pick(KEYS), random.pick(FIELDS)];
    const value = String(random.draw(100));
    const ms = random.draw(300);
    const hash = this.at(key);
    const found = hash.get(field);
    const end = (deadlineMs: number): void => {
      if (found !== undefined) hash.set(field, { ...found, deadlineMs });
    };
    switch (random.draw(10)) {
      case 0:
      case 1:
        this.set(key, field, value, NEVER);
        return ['hset', key, field, value];
      case 2:
        hash.delete(field);
        return [random.pick(['hdel', 'hdel']), key, field];
      case 3:
        end(this.nowMs + ms);
        return ['hpexpire', key, String(ms), 'fields', '1', field];
      case 4:
        if (found !== undefined && found.deadlineMs < this.nowMs + ms) end(this.nowMs + ms);
        return ['hpexpire', key, String(ms), 'gt', 'fields', '1', field];
      case 5:
        end(NEVER);
        return ['hpersist', key, 'fields', '1', field];
      case 6:
        this.set(key, field, String(Number(found?.value ?? 0) + 1), found?.deadlineMs ?? NEVER);
        return ['hincrby', key, field, '1'];
      case 7:
        this.set(key, field, value, this.nowMs + ms);
        return ['hsetex', key, 'px', String(ms), 'fields', '1', field, value];
      case 8: {
        const to = random.pick(KEYS.filter(other => other !== key));
        if (hash.size > 0) this.hashes.set(to, new Map(hash));
        return ['copy', key, to, 'replace'];
      }
      default:
        end(this.nowMs + ms);
        return ['hgetex', key, 'px', String(ms), 'fields', '1', field];
    }
  }
}

for (const seed of [1, 2, 3, 4, 5]) {
  test(`seed ${seed}`, () => {
    const random = new Random(seed);
    const [model, replica, other] = [new Model(), new Replica(), new Replica()];
    for (let at = 0; at < COMMANDS; at++) {
      replica.nowMs += random.draw(8) === 0 ? random.draw(300) : random.draw(5);
      model.nowMs = replica.nowMs;
      const words = model.change(random);
      replica.run(...words);
      other.apply(replica.lastBatch.slice());
      if (at % RESTART_EVERY === 0) other.restart();
      for (const key of KEYS) {
        const hash = model.at(key);
        const told = replica.read('hgetall', key);
        const items =
          typeof told === 'object' && told !== null && 'kind' in told && told.kind === 'map'
            ? told.items
            : [];
        const fields = [...hash].sort(([one], [next]) => (one < next ? -1 : 1));
        const pairs = FIELDS.filter(field => items.includes(field)).flatMap(field => [
          field,
          items[items.indexOf(field) + 1],
        ]);
        const what = `command ${at}: ${words.join(' ')}`;
        assert.equal(
          pairs,
          fields.flatMap(([field, { value }]) => [field, value]),
          what,
        );
        assert.is(replica.read('exists', key), hash.size > 0 ? 1 : 0, what);
        const left = FIELDS.map(field => {
          const found = hash.get(field);
          if (found === undefined) return -2;
          return found.deadlineMs === NEVER ? -1 : found.deadlineMs - model.nowMs;
        });
        assert.equal(replica.read('hpttl', key, 'fields', String(FIELDS.length), ...FIELDS), left, what);
      }
      assert.is(other.machine.hash(), replica.machine.hash());
    }
  });
}

test.run();
