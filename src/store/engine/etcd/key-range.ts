/**
 * Converts keys of the store to keys of etcd, which all begin with one prefix.
 *
 * @module
 */
import { DeadlineLeases } from './deadline-lease.ts';

export interface ByteRange {
  readonly key: Buffer;
  readonly range_end: Buffer;
}

const SMALLEST_KEY = Buffer.from([0]);
/** Carries the messages of PUBLISH. All keys of the store sort before it, so no range contains it. */
const MESSAGE_KEY = '\xff'.repeat(64);

export class KeyRange {
  readonly prefix: string;
  readonly leases: DeadlineLeases;

  /** @param prefix one character per byte */
  constructor(prefix: string) {
    this.prefix = prefix;
    this.leases = new DeadlineLeases(prefix);
  }

  /** A range that costs etcd nothing to read. etcd counts all keys of a range, whatever the limit of the request. */
  get oneKey(): ByteRange {
    return { key: this.messageKey, range_end: Buffer.concat([this.messageKey, SMALLEST_KEY]) };
  }

  get messageKey(): Buffer {
    return this.toEtcd(MESSAGE_KEY);
  }

  /** The key in which a gateway says what its subscribers want (`presence.ts`). */
  presenceKey(id: string): Buffer {
    return this.toEtcd(`${MESSAGE_KEY}/${id}`);
  }

  get presenceKeys(): ByteRange {
    return { key: this.presenceKey(''), range_end: this.toEtcd(`${MESSAGE_KEY}0`) };
  }

  /** Returns false for an empty key, because etcd keys have at least one byte, and for the reserved keys. */
  canHold(key: string): boolean {
    return key.length + this.prefix.length > 0 && key < MESSAGE_KEY;
  }

  toEtcd(key: string): Buffer {
    return Buffer.from(this.prefix + key, 'latin1');
  }

  fromEtcd(key: Buffer): string {
    return key.toString('latin1', this.prefix.length);
  }

  /** Range of all keys that begin with `start`. With `after`, only keys after that one. */
  beginningWith(start: string, after: string | null = null): ByteRange {
    const first = this.toEtcd(start);
    const from = after === null ? first : Buffer.concat([this.toEtcd(after), SMALLEST_KEY]);
    // Without a prefix, the range starts at the smallest key, which is one zero byte.
    return {
      key: from.length === 0 ? SMALLEST_KEY : from,
      range_end: this.toEtcd(endOf(start) ?? MESSAGE_KEY),
    };
  }
}

/** Returns the first key after all keys that begin with `prefix`, or null if there is none. */
function endOf(prefix: string): string | null {
  const kept = prefix.replace(/(?<!\xff)\xff+$/, '');
  return kept === '' ? null : kept.slice(0, -1) + String.fromCharCode(kept.charCodeAt(kept.length - 1) + 1);
}
