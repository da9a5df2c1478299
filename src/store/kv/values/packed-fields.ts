/**
 * The packed fields of a hash: each name is followed by its value. The methods are those of `OrderedMap`.
 *
 * @module
 */
import { OrderedMap } from './ordered-map.ts';
import { framed, PackedReader, PackedTexts } from './packed-texts.ts';

export class PackedFields extends PackedTexts {
  constructor(packed: string, size: number) {
    super(packed, size, 2);
  }

  get(name: string): string | undefined {
    const place = this.find(name, true);
    return place < 0 ? undefined : this.textAt(this.after(place));
  }

  has(name: string): boolean {
    return this.find(name, true) >= 0;
  }

  set(name: string, value: string): string | undefined {
    const place = this.find(name, true);
    if (place < 0) {
      this.packed += framed(name) + framed(value);
      this.size++;
      return undefined;
    }
    const valuePlace = this.after(place);
    const before = this.textAt(valuePlace);
    this.splice(valuePlace, this.after(valuePlace), framed(value));
    return before;
  }

  delete(name: string): boolean {
    const place = this.find(name, true);
    if (place < 0) return false;
    this.splice(place, this.after(this.after(place)), '');
    this.size--;
    return true;
  }

  copy(): PackedFields {
    return new PackedFields(this.packed, this.size);
  }

  /** Returns names and values in turn. */
  pairs(): string[] {
    return PackedReader.of(this.packed).texts(2 * this.size);
  }

  /** Returns a map without an index. */
  unpack(): OrderedMap<string> {
    const reader = PackedReader.of(this.packed);
    const [names, values] = [new Array<string>(this.size), new Array<string>(this.size)];
    for (let at = 0; at < this.size; at++) {
      names[at] = reader.text();
      values[at] = reader.text();
    }
    return OrderedMap.of(names, values);
  }
}
