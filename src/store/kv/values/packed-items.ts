/**
 * The packed items of a list. The methods are those of `ItemDeque`.
 *
 * @module
 */
import { ItemDeque } from './item-deque.ts';
import { framed, PackedReader, PackedTexts } from './packed-texts.ts';

export class PackedItems extends PackedTexts {
  constructor(packed: string, size: number) {
    super(packed, size, 1);
  }

  get length(): number {
    return this.size;
  }

  at(position: number): string | undefined {
    return position < 0 || position >= this.size ? undefined : this.textAt(this.placeOf(position));
  }

  /** Returns the items from `start` (included) to `end` (not included). */
  slice(start: number, end: number): string[] {
    const first = Math.max(0, start);
    const count = Math.min(end, this.size) - first;
    if (!(count > 0)) return [];
    const reader = PackedReader.of(this.packed);
    for (let left = first; left > 0; left--) reader.skip();
    return reader.texts(count);
  }

  replaceAt(position: number, item: string): void {
    const place = this.placeOf(position);
    this.splice(place, this.after(place), framed(item));
  }

  pushHead(item: string): void {
    this.packed = framed(item) + this.packed;
    this.size++;
  }

  pushTail(item: string): void {
    this.packed += framed(item);
    this.size++;
  }

  popHead(): string | undefined {
    return this.#take(0);
  }

  popTail(): string | undefined {
    return this.#take(this.size - 1);
  }

  copy(): PackedItems {
    return new PackedItems(this.packed, this.size);
  }

  unpack(): ItemDeque {
    const deque = new ItemDeque();
    for (const item of this.slice(0, this.size)) deque.pushTail(item);
    return deque;
  }

  #take(position: number): string | undefined {
    if (this.size === 0) return undefined;
    const place = this.placeOf(position);
    const item = this.textAt(place);
    this.splice(place, this.after(place), '');
    this.size--;
    return item;
  }
}
