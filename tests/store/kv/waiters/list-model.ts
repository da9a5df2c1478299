/**
 * Lists in which a blocked client only hides its items. An item that returns is visible again, so it cannot miss its place. An item of a list
 * that was replaced is in no list any more.
 *
 * @module
 */
import type { Words } from '../replica.ts';

interface Item {
  readonly text: string;
  isHidden: boolean;
}

interface Taken {
  readonly key: string;
  readonly items: readonly Item[];
  /** The item that BLMOVE has added to its destination. */
  readonly moved: { readonly key: string; readonly item: Item } | null;
}

export class ListModel {
  readonly #lists = new Map<string, readonly Item[]>();
  readonly #taken = new Map<number, Taken>();

  texts(key: string): readonly string[] {
    return this.#visible(key).map(({ text }) => text);
  }

  run([name, key = '', ...args]: Words): void {
    const [first = '', second = '', third = ''] = args;
    const visible = this.#visible(key);
    switch (name) {
      case 'LPUSH':
      case 'RPUSH':
        for (const text of args) this.#push(key, name === 'LPUSH' ? 'LEFT' : 'RIGHT', text);
        break;
      case 'LPOP':
      case 'RPOP':
        this.#remove(key, this.#outermost(key, name === 'LPOP' ? 'LEFT' : 'RIGHT', Number(first)));
        break;
      case 'LMOVE':
        for (const item of this.#outermost(key, second, 1)) {
          this.#remove(key, [item]);
          this.#push(first, third, item.text);
        }
        break;
      case 'LREM': {
        const count = Number(first);
        const equal = visible.filter(({ text }) => text === second);
        this.#remove(key, count > 0 ? equal.slice(0, count) : equal.slice(count));
        break;
      }
      case 'LTRIM': {
        const kept = new Set(visible.slice(Number(first), Number(second) + 1 || undefined));
        this.#remove(
          key,
          visible.filter(item => !kept.has(item)),
        );
        break;
      }
      case 'LINSERT': {
        const added = { text: third, isHidden: false };
        const pivot = visible.find(({ text }) => text === second);
        this.#replace(key, pivot, item => (first === 'BEFORE' ? [added, item] : [item, added]));
        break;
      }
      case 'LSET':
        this.#replace(key, visible.at(Number(first)), () => [{ text: second, isHidden: false }]);
        break;
      case 'DEL':
        this.#lists.delete(key);
        break;
      default:
        throw new Error(`the model lacks ${name}`);
    }
  }

  take(id: number, key: string, end: string, count: number, to?: { key: string; end: string }): void {
    const items = this.#outermost(key, end, count);
    for (const item of items) item.isHidden = true;
    const moved =
      to === undefined ? null : { key: to.key, item: this.#push(to.key, to.end, items[0]?.text ?? '') };
    this.#taken.set(id, { key, items, moved });
  }

  giveBack(id: number): void {
    const taken = this.#taken.get(id);
    if (taken === undefined) throw new Error(`client ${id} has taken nothing`);
    const { key, items, moved } = taken;
    const isInSource = this.#all(key).some(item => item === items[0]);
    const isInDestination = moved === null || this.#visible(moved.key).includes(moved.item);
    if (!isInSource || !isInDestination) return;
    if (moved !== null) this.#remove(moved.key, [moved.item]);
    for (const item of items) item.isHidden = false;
  }

  #all(key: string): readonly Item[] {
    return this.#lists.get(key) ?? [];
  }

  #visible(key: string): readonly Item[] {
    return this.#all(key).filter(({ isHidden }) => !isHidden);
  }

  #outermost(key: string, end: string, count: number): readonly Item[] {
    return end === 'LEFT' ? this.#visible(key).slice(0, count) : this.#visible(key).slice(-count);
  }

  #push(key: string, end: string, text: string): Item {
    const item = { text, isHidden: false };
    this.#lists.set(key, end === 'LEFT' ? [item, ...this.#all(key)] : [...this.#all(key), item]);
    return item;
  }

  #remove(key: string, items: readonly Item[]): void {
    const removed = new Set(items);
    this.#lists.set(
      key,
      this.#all(key).filter(item => !removed.has(item)),
    );
  }

  #replace(key: string, old: Item | undefined, by: (item: Item) => readonly Item[]): void {
    this.#lists.set(
      key,
      this.#all(key).flatMap(item => (item === old ? by(item) : item)),
    );
  }
}
