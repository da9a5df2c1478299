/**
 * The packed members of a set. The methods are those of `OrderedMap`.
 *
 * @module
 */
import { OrderedMap } from './ordered-map.ts';
import { framed, PackedReader, PackedTexts } from './packed-texts.ts';

export class PackedMembers extends PackedTexts {
  constructor(packed: string, size: number) {
    super(packed, size, 1);
  }

  has(name: string): boolean {
    return this.find(name, false) >= 0;
  }

  add(name: string): boolean {
    if (this.has(name)) return false;
    this.packed += framed(name);
    this.size++;
    return true;
  }

  delete(name: string): boolean {
    const place = this.find(name, false);
    if (place < 0) return false;
    this.splice(place, this.after(place), '');
    this.size--;
    return true;
  }

  names(): string[] {
    return PackedReader.of(this.packed).texts(this.size);
  }

  copy(): PackedMembers {
    return new PackedMembers(this.packed, this.size);
  }

  /** Returns a map without an index. */
  unpack(): OrderedMap<undefined> {
    return OrderedMap.of(this.names(), new Array<undefined>(this.size).fill(undefined));
  }
}
