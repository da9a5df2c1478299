/**
 * Computes the hash of the keys in a snapshot from its bytes, without keeping the keys.
 *
 * The running hash of a store uses cached hashes, so it does not see a bit that faulty memory has changed. This hash does.
 *
 * @module
 */
import { hashOfDatabases, type KeysHash } from '../store/databases.ts';
import { HashTerms } from '../store/hash-terms.ts';
import type { LoadedPlace } from '../store/key-table.ts';
import { wholeDeadline } from '../store/unix-deadline.ts';
import { joinedListHash } from '../values/list-value.ts';
import { hashPiece } from '../values/stream/stream-pieces.ts';
import type { CollectionValue } from '../values/value-types.ts';

/** Hashes a collection part by part. Only the groups and consumers of a stream are kept until its end. */
export class CollectionDigest {
  readonly #create: () => CollectionValue;
  #stream: CollectionValue | null = null;
  contentHash = 0;
  size = 0;

  constructor(create: () => CollectionValue) {
    this.#create = create;
  }

  addTexts(texts: readonly string[]): void {
    const part = this.#stream ?? this.#create();
    if (part.type === 'stream') {
      for (const text of texts) hashPiece(part, text);
      this.#stream = part;
      this.contentHash = part.contentHash;
      this.size = part.size;
      return;
    }
    part.addTexts(texts);
    this.contentHash =
      part.type === 'list'
        ? joinedListHash(this.contentHash, this.size, part.contentHash)
        : (this.contentHash + part.contentHash) | 0;
    this.size += part.size;
  }
}

export class KeyDigest {
  readonly #databases: { readonly terms: HashTerms; size: number }[] = [];

  /** @param kind length of a string, or minus the size of a collection */
  add(
    database: number,
    { deadlineMs, version }: LoadedPlace,
    keyHash: number,
    content: number,
    kind: number,
  ): void {
    const sum = this.#databases[database] ?? { terms: new HashTerms(), size: 0 };
    this.#databases[database] = sum;
    sum.size++;
    sum.terms.add(1, keyHash, content, kind, wholeDeadline(deadlineMs), version, version / 0x1_0000_0000);
  }

  hash(): KeysHash {
    return hashOfDatabases(
      this.#databases.flatMap(({ terms, size }, database) => ({ database, size, hash: () => terms.sum() })),
    );
  }
}
