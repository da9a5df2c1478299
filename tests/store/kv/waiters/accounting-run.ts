/**
 * A random run of blocked clients at several nodes, which `ElementModel` follows. The log refuses, loses, delays and repeats their records. Nodes
 * stall, crash, stop as planned, and load snapshots.
 *
 * @module
 */
import * as assert from 'uvu/assert';
import { EventQueue } from '../../../../src/sim/event-queue.ts';
import type { Place } from '../../../../src/store/engine/waiting/blocked-request.ts';
import { AppliedState } from '../../../../src/store/kv/applied-state.ts';
import { encodeTimeTick, stampTime } from '../../../../src/store/kv/batch/batch.ts';
import { ByteReader } from '../../../../src/store/kv/bytes/byte-reader.ts';
import { ByteWriter } from '../../../../src/store/kv/bytes/byte-writer.ts';
import { OPCODE_RETURN } from '../../../../src/store/kv/commands/log-commands.ts';
import { isArrayReply, OK, type Reply } from '../../../../src/store/kv/replies/reply.ts';
import { Restorer } from '../../../../src/store/kv/snapshot/snapshot-restorer.ts';
import { StateMachine } from '../../../../src/store/kv/state-machine.ts';
import { readWaiters } from '../../../../src/store/kv/waiters/waiters-format.ts';
import { Random } from '../random/random.ts';
import { appendWords, START_MS, takeChunks, type Words } from '../replica.ts';
import { ElementModel, type Holder, NEVER, type SeenKey } from './element-model.ts';
import { type Submitted, WaitingNode } from './waiting-node.ts';

const LISTS = ['high', 'low'];
const SETS = ['soon', 'late'];
const STREAMS = ['feed', 'news'];
const KEYS = [...LISTS, ...SETS, ...STREAMS];
const DESTINATION = 'working';
const ENDS = ['LEFT', 'RIGHT'];
const NODES = 3;

/** Each element has a text of its own, such as `#7`. In a stream, that element has the id `7-0`. */
const textsIn = (reply: Reply): readonly string[] => JSON.stringify(reply).match(/#\d+/g) ?? [];

/** Returns a line of each blocking command. */
export function blockingLines(random: Random): readonly string[] {
  const some = (keys: readonly string[]): readonly string[] =>
    random.pick([keys, keys, keys.toReversed(), [random.pick(keys)]]);
  const counted = (keys: readonly string[]): string => `${keys.length} ${keys.join(' ')}`;
  const streams = (id: string, keys = some(STREAMS)): string =>
    `STREAMS ${[...keys, ...keys.map(() => id)].join(' ')}`;
  const count = `COUNT ${1 + random.draw(3)}`;
  return [
    `BLPOP ${some(LISTS).join(' ')} 0`,
    `BRPOP ${some(LISTS).join(' ')} 0`,
    `BLMPOP 0 ${counted(some(LISTS))} ${random.pick(ENDS)} ${count}`,
    `BLMOVE ${random.pick(LISTS)} ${DESTINATION} ${random.pick(ENDS)} ${random.pick(ENDS)} 0`,
    `BRPOPLPUSH ${random.pick(LISTS)} ${DESTINATION} 0`,
    `BZPOPMIN ${some(SETS).join(' ')} 0`,
    `BZPOPMAX ${some(SETS).join(' ')} 0`,
    `BZMPOP 0 ${counted(some(SETS))} ${random.pick(['MIN', 'MAX'])} ${count}`,
    `XREADGROUP GROUP group worker ${count} BLOCK 0 ${streams('>')}`,
    `XREAD BLOCK 0 ${streams('$')}`,
  ];
}

const waitName = ({ origin, epoch }: { origin: number; epoch: number }, id: number): string =>
  `${origin}.${epoch}.${id}`;

export class AccountingRun {
  readonly model = new ElementModel(STREAMS);
  readonly #random: Random;
  readonly #queue = new EventQueue();
  /** The replica that the model reads. It belongs to no node, and loads no snapshot. */
  readonly #state = new AppliedState();
  readonly #machine = new StateMachine(this.#state);
  readonly #nodes: WaitingNode[];
  /** A run concentrates on some keys, so that its clients compete. */
  readonly #keys: readonly string[];
  readonly #places = new Set<Place>();
  /** Batches that may enter the log later, for the first time or again. */
  readonly #copies: Uint8Array[] = [];
  #stalled: WaitingNode | null = null;
  #elements = 0;
  #term = 1;

  constructor(seed: number) {
    this.#random = new Random(seed);
    this.#keys = this.#random.pick([LISTS, LISTS, SETS, STREAMS, KEYS]);
    this.#nodes = Array.from(
      { length: NODES },
      (_, at) => new WaitingNode(at + 1, 1, new StateMachine(), this.#queue),
    );
    this.#pass(1);
  }

  step(): void {
    const random = this.#random;
    const node = random.pick(this.#nodes);
    const weighted: readonly (readonly [number, () => void])[] = [
      [30, () => node === this.#stalled || this.#handleRecord(node)],
      [12, () => this.#block(node)],
      [10, () => this.#push(node)],
      [8, () => this.#changeKey(node)],
      [4, () => this.#endClient()],
      [4, () => this.#applyCopy()],
      [6, () => this.#pass(random.pick([1, 100, 300, 2100]))],
      [2, () => this.#stall(node)],
      [1, () => this.#restart(node, random.draw(2) === 0)],
      [1, () => this.#loadSnapshot(node)],
      [1, () => this.#term++],
    ];
    random.pick(weighted.flatMap(([weight, action]) => Array.from({ length: weight }, () => action)))();
    this.#pass(0);
  }

  /** Lets all clients leave and all records arrive. No wait may stay, and the groups must deliver what the model has in their streams. */
  finish(): void {
    for (const place of this.#places) place.leave();
    for (let round = 0; round < 4; round++) {
      this.#pass(2100);
      for (const node of this.#nodes) {
        this.#apply(node.batchOf(() => {}));
        for (let next = node.submitted.shift(); next !== undefined; next = node.submitted.shift())
          this.#commit(node, next);
      }
    }
    assert.is(this.#machine.waiterCount, 0, 'no wait stays');
    assert.equal(this.model.textsAt('reserved'), []);
    for (const node of this.#nodes)
      assert.not.ok(node.clients.hasLoggedWaits, 'each node has ended its waits');
    for (const key of STREAMS) {
      const read = ['XREADGROUP', 'GROUP', 'group', 'worker', 'STREAMS', key, '>'];
      this.#command(this.#random.pick(this.#nodes), read, reply => this.#popped(reply));
      assert.equal(this.model.textsAt('key', key), [], `the group delivers each entry of ${key}`);
    }
  }

  // ── clients ─────────────────────────────────────────────────────────────────────────────────────────────────

  #block(node: WaitingNode): void {
    const lines = blockingLines(this.#random).filter(line => this.#keys.some(key => line.includes(key)));
    const line = this.#random.pick(lines);
    const place = node.block(line, this.#random.pick([0, 0, 50, 3000]), reply => {
      this.#places.delete(place);
      if (!line.startsWith('XREAD ')) for (const text of textsIn(reply)) this.model.received(text);
    });
    this.#places.add(place);
  }

  #endClient(): void {
    if (this.#places.size === 0) return;
    const place = this.#random.pick([...this.#places]);
    if (this.#random.draw(3) === 0) place.unblock(false);
    else {
      this.#places.delete(place);
      place.leave();
    }
  }

  #push(node: WaitingNode): void {
    const random = this.#random;
    const key = random.pick(this.#keys);
    const text = `#${++this.#elements}`;
    let words = [random.pick(['LPUSH', 'RPUSH']), key, text];
    if (SETS.includes(key)) words = ['ZADD', key, String(random.draw(4)), text];
    if (STREAMS.includes(key)) {
      const create = ['XGROUP', 'CREATE', key, 'group', '0', 'MKSTREAM'];
      this.#command(node, create, reply => reply === OK && this.model.created(key));
      words = ['XADD', key, `${this.#elements}-0`, 'job', text];
    }
    const waiting = node.submitted.length;
    node.clients.pushed(0, key);
    const accept = random.draw(3) === 0 ? undefined : node.submitted.splice(waiting)[0];
    this.#command(node, words, () => this.model.pushed(key, text), accept);
  }

  #changeKey(node: WaitingNode): void {
    const { model } = this;
    const random = this.#random;
    const key = random.pick(this.#keys);
    const deadlineMs = START_MS + this.#queue.nowMs + 1 + random.draw(6000);
    const [moved = '#0'] = textsIn(this.#machine.readWords(['LINDEX', DESTINATION, '0']));
    const expire = [['PEXPIREAT', key, String(deadlineMs)], () => model.expires(key, deadlineMs)] as const;
    const [words, follow] = random.pick<readonly [Words, (reply: Reply) => void]>([
      expire,
      expire,
      expire,
      [['PERSIST', key], () => model.expires(key, NEVER)],
      [['DEL', key], () => model.deleted(key)],
      [[SETS.includes(key) ? 'ZPOPMIN' : 'LPOP', key], reply => this.#popped(reply)],
      [['LREM', DESTINATION, '1', moved], () => model.acknowledged(moved)],
    ]);
    this.#command(node, words, follow);
  }

  #popped(reply: Reply): void {
    for (const text of textsIn(reply)) this.model.popped(text);
  }

  // ── the log ─────────────────────────────────────────────────────────────────────────────────────────────────

  /** Applies a command, and perhaps a record in the same batch. `follow` tells the model about the command. */
  #command(node: WaitingNode, words: Words, follow: (reply: Reply) => void, record?: Submitted): void {
    // The model follows one command at a time, so the elements of an earlier start return in an entry of their own.
    if (this.#machine.hasWaitsBefore(node)) this.#apply(node.batchOf(() => {}));
    const batch = node.batchOf(builder => {
      appendWords(builder, words);
      record?.encode(builder);
    });
    const [, reply = null] = this.#apply(batch, ([first = null]) => follow(first));
    record?.done({ kind: 'reply', reply });
  }

  #commit(node: WaitingNode, { encode, done }: Submitted): void {
    const batch = node.batchOf(encode);
    const [reply = null] = this.#apply(batch);
    if (this.#random.draw(8) === 0) this.#copies.push(batch);
    done({ kind: 'reply', reply });
  }

  #handleRecord(node: WaitingNode): void {
    const record = node.submitted.shift();
    if (record === undefined) return;
    const fate = this.#random.pick(['done', 'done', 'done', 'done', 'refused', 'unanswered', 'delayed']);
    if (fate === 'done') this.#commit(node, record);
    else {
      if (fate === 'unanswered') this.#apply(node.batchOf(record.encode));
      if (fate === 'delayed') this.#copies.push(node.batchOf(record.encode));
      record.done({ kind: fate === 'refused' ? 'refused' : 'unknown' });
    }
  }

  #applyCopy(): void {
    for (const copy of this.#copies.splice(this.#random.draw(this.#copies.length + 1), 1)) this.#apply(copy);
  }

  #pass(milliseconds: number): void {
    const endMs = this.#queue.nowMs + milliseconds;
    while (this.#queue.runNext(endMs));
    if (milliseconds > 0) this.#apply(encodeTimeTick(START_MS + endMs));
  }

  #apply(batch: Uint8Array, follow: (replies: readonly Reply[]) => void = () => {}): readonly Reply[] {
    stampTime(batch, START_MS + this.#queue.nowMs);
    const index = this.#machine.lastApplied + 1;
    const { replies } = this.#machine.apply(index, this.#term, batch);
    this.#machine.verify();
    follow(replies);
    this.#compare();
    const hash = this.#machine.hash();
    for (const { machine } of this.#nodes) {
      machine.apply(index, this.#term, batch);
      assert.is(machine.hash(), hash, 'the replicas agree');
    }
    return replies;
  }

  // ── nodes ───────────────────────────────────────────────────────────────────────────────────────────────────

  #stall(node: WaitingNode): void {
    this.#stalled = node === this.#stalled ? null : node;
  }

  #loadSnapshot({ machine }: WaitingNode): void {
    const restorer = new Restorer();
    for (const chunk of takeChunks(this.#machine, 65_536)) restorer.push(chunk);
    machine.restore(restorer.finish());
    machine.verify();
  }

  /** Records of the old start may still enter the log, before or after the first batch of the new start. */
  #restart(old: WaitingNode, isPlanned: boolean): void {
    const { undelivered } = old.clients;
    old.hasEnded = true;
    old.machine.observe(null);
    if (!isPlanned) this.model.crashed(undelivered.map(id => waitName(old, id)));
    for (const { encode } of old.submitted.splice(0)) {
      if (this.#random.draw(2) === 0) this.#apply(old.batchOf(encode));
      else this.#copies.push(old.batchOf(encode));
    }
    const node = new WaitingNode(old.origin, old.epoch + 1, old.machine, this.#queue);
    this.#nodes[old.origin - 1] = node;
    if (!isPlanned) return;
    const list = [String(old.epoch), undelivered.join(' ')];
    this.#apply(node.batchOf(builder => builder.append(OPCODE_RETURN, list)));
    this.#copies.push(node.batchOf(builder => builder.append(OPCODE_RETURN, list)));
  }

  // ── what the model sees ─────────────────────────────────────────────────────────────────────────────────────

  #compare(): void {
    this.model.compare({
      nowMs: this.#machine.logTimeMs,
      keys: new Map(this.#keys.map(key => [key, this.#see(key)])),
      holders: this.#holders(),
      moved: textsIn(this.#machine.readWords(['LRANGE', DESTINATION, '0', '-1'])),
    });
    const claiming = this.model.claimingWaits();
    for (const node of this.#nodes) {
      const unresolved = node.clients.undelivered.map(id => waitName(node, id));
      for (const wait of claiming.filter(each => each.startsWith(`${node.origin}.${node.epoch}.`)))
        assert.ok(unresolved.includes(wait), `the node knows that wait ${wait} may have taken an element`);
    }
  }

  #see(key: string): SeenKey {
    const read = (...words: Words): Reply => this.#machine.readWords(words);
    const expiresAt = Number(read('PEXPIRETIME', key));
    if (expiresAt === -2) return { deadlineMs: null, texts: [] };
    const deadlineMs = expiresAt === -1 ? NEVER : expiresAt;
    if (!STREAMS.includes(key))
      return { deadlineMs, texts: textsIn(read(SETS.includes(key) ? 'ZRANGE' : 'LRANGE', key, '0', '-1')) };
    const pending = read('XPENDING', key, 'group', '-', '+', '10000', 'worker');
    const ids: readonly string[] = JSON.stringify(pending).match(/\d+(?=-0)/g) ?? [];
    assert.ok(isArrayReply(pending));
    return {
      deadlineMs,
      texts: textsIn(read('XRANGE', key, '-', '+')).filter(text => !ids.includes(text.slice(1))),
    };
  }

  /** Reads the results from the bytes that a snapshot would store. */
  #holders(): ReadonlyMap<string, Holder> {
    const out = new ByteWriter(4096, 4096);
    this.#state.waiters.write(out);
    const holders = new Map<string, Holder>();
    for (const room of readWaiters(new ByteReader(out.memory, 0), this.#state.databases).rooms) {
      for (const { id, args, result } of room.waits.values()) {
        for (const text of textsIn(result?.reply ?? null)) {
          assert.not.ok(holders.has(text), `one wait holds ${text}`);
          const isClaimed = result?.state === 'claimed';
          holders.set(text, { wait: waitName(room, id), isClaimed, isMove: args.includes(DESTINATION) });
        }
      }
    }
    return holders;
  }
}
