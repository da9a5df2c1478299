/**
 * Executes commands with any number of keys directly on the bytes of the batch: MSET and DEL.
 *
 * @module
 */
import { shrinkable } from '../thresholds.ts';
import type { Context, PausingReply } from './execution/command.ts';
import { Lookahead } from './lookahead.ts';
import { STEP_ELEMENTS } from './pausing.ts';
import { OK, type Reply } from './replies/reply.ts';
import type { Store } from './store/store.ts';

/** Number of keys handled in one step, which takes about a millisecond. */
let KEYS_IN_A_STEP = 2 * STEP_ELEMENTS;

shrinkable(size => {
  KEYS_IN_A_STEP = size(KEYS_IN_A_STEP, 2);
});

const ahead = new Lookahead();

/** Walks through the keys of one command. */
class KeyWalk {
  readonly #store: Store;
  readonly #data: Uint8Array;
  readonly #view: DataView;
  #at: number;
  /** Number of existing keys that were removed. */
  removed = 0;

  /** @param at position of the length prefix of the first key */
  constructor(store: Store, data: Uint8Array, view: DataView, at: number) {
    this.#store = store;
    this.#data = data;
    this.#view = view;
    this.#at = at;
  }

  /** Sets the next `pairs` keys to the values that follow them. */
  put(pairs: number): void {
    const [store, data, view] = [this.#store, this.#data, this.#view];
    const { table } = store;
    let at = this.#at;
    for (let left = pairs; left > 0;) {
      const near = ahead.lookAtKeys(table, data, view, at, left, 1);
      for (let i = 0; i < near; i++) {
        const keyEnd = at + 4 + view.getUint32(at, true);
        const valueEnd = keyEnd + 4 + view.getUint32(keyEnd, true);
        store.putBytes(ahead.hashOf(i, table.index), data, at + 4, keyEnd, data, keyEnd + 4, valueEnd);
        at = valueEnd;
      }
      left -= near;
    }
    this.#end(at);
  }

  remove(keys: number): void {
    const [store, data, view] = [this.#store, this.#data, this.#view];
    const { table } = store;
    let at = this.#at;
    for (let left = keys; left > 0;) {
      const near = ahead.lookAtKeys(table, data, view, at, left, 0);
      for (let i = 0; i < near; i++) {
        const end = at + 4 + view.getUint32(at, true);
        if (store.removeBytes(ahead.hashOf(i, table.index), data, at + 4, end)) this.removed++;
        at = end;
      }
      left -= near;
    }
    this.#end(at);
  }

  #end(at: number): void {
    this.#at = at;
    ahead.forget();
  }
}

/** Executes the MSET at `at`. All its values must be short. */
export function putPairs(
  context: Context,
  data: Uint8Array,
  view: DataView,
  at: number,
): Reply | PausingReply {
  const pairs = view.getUint32(at + 2, true) / 2;
  const walk = new KeyWalk(context.store, data, view, at + 6);
  return inParts(
    context,
    pairs,
    count => walk.put(count),
    () => OK,
  );
}

/** Executes the DEL at `at`. */
export function removeKeys(
  context: Context,
  data: Uint8Array,
  view: DataView,
  at: number,
): Reply | PausingReply {
  const keys = view.getUint32(at + 2, true);
  const walk = new KeyWalk(context.store, data, view, at + 6);
  return inParts(
    context,
    keys,
    count => walk.remove(count),
    () => walk.removed,
  );
}

/** Handles `count` keys in steps. The first step runs at once; for few keys, it is the only one. */
function inParts(
  context: Context,
  count: number,
  work: (count: number) => void,
  reply: () => Reply,
): Reply | PausingReply {
  work(Math.min(count, KEYS_IN_A_STEP));
  return count > KEYS_IN_A_STEP ? rest(context, count - KEYS_IN_A_STEP, work, reply) : reply();
}

function* rest(
  context: Context,
  count: number,
  work: (count: number) => void,
  reply: () => Reply,
): PausingReply {
  let left = count;
  for (; left > KEYS_IN_A_STEP; left -= KEYS_IN_A_STEP) {
    work(KEYS_IN_A_STEP);
    yield* context.pauseHalfDone();
  }
  work(left);
  return reply();
}
