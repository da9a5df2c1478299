/**
 * Short hashes that show whether a migration has written a value. A value has one fingerprint for each command that writes a part of it, so
 * a list that a killed run has left half written is recognised too. A field with a TTL has its own, because the field may expire.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { isFarDeadline, type StoredRecord } from './moving-key.ts';
import { comparedTexts, partsOf } from './stored-record.ts';
import { streamPieces } from './stream-parts.ts';

export type Fingerprint = Buffer;

const FINGERPRINT_BYTES = 8;

export function fingerprintOf(kind: string, name: string, texts: readonly string[]): Fingerprint {
  const hash = createHash('sha256').update(`${kind} ${name.length}:${name}`, 'latin1');
  return hash
    .update(texts.map(text => `${text.length}:${text}`).join(''), 'latin1')
    .digest()
    .subarray(0, FINGERPRINT_BYTES);
}

/** Returns the fingerprints of all parts of a record, and of its TTL. */
export function fingerprintsOf(record: StoredRecord): Fingerprint[] {
  const { key, type, fieldDeadlines } = record;
  const texts = comparedTexts(record);
  if (type === 'stream') {
    const pieces = texts.length === 1 ? [texts] : streamPieces(key, texts);
    return [...pieces.map(piece => fingerprintOf(type, key, piece)), ...ofDeadline(record)];
  }
  const expiring: Fingerprint[] = [];
  const lasting = withoutFields(texts, pair => {
    if (!fieldDeadlines.has(pair[0])) return false;
    expiring.push(fingerprintOf('field', key, pair));
    return true;
  });
  return [
    ...partsOf(lasting).map(part => fingerprintOf(type, key, part)),
    ...expiring,
    ...ofDeadline(record),
  ];
}

const ofDeadline = ({ key, deadlineMs }: StoredRecord): Fingerprint[] =>
  deadlineMs === null || isFarDeadline(deadlineMs)
    ? []
    : [fingerprintOf('deadline', key, [String(deadlineMs)])];

/** @param texts fields and values in turn */
function withoutFields(
  texts: readonly string[],
  isLeftOut: (pair: readonly [string, string]) => boolean,
): string[] {
  const rest: string[] = [];
  for (let at = 0; at < texts.length; at += 2) {
    if (!isLeftOut([texts[at] ?? '', texts[at + 1] ?? ''])) rest.push(...texts.slice(at, at + 2));
  }
  return rest;
}

/** A set that needs eight bytes per fingerprint. */
export class Fingerprints {
  readonly #sorted: BigUint64Array;

  /** @param runs buffers with any number of fingerprints each */
  constructor(runs: readonly Buffer[]) {
    const all = Buffer.concat(runs.filter(({ length }) => length % FINGERPRINT_BYTES === 0));
    this.#sorted = new BigUint64Array(all.length / FINGERPRINT_BYTES)
      .map((_, at) => all.readBigUInt64LE(at * FINGERPRINT_BYTES))
      .sort();
  }

  has(fingerprint: Fingerprint): boolean {
    const wanted = fingerprint.readBigUInt64LE();
    let [low, high] = [0, this.#sorted.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#sorted[middle] ?? 0n) < wanted) low = middle + 1;
      else high = middle;
    }
    return this.#sorted[low] === wanted;
  }

  /**
   * Returns whether the record consists only of parts in this set.
   * @param hasExactDeadline false if the store tells only roughly when the key expires
   */
  covers(record: StoredRecord, hasExactDeadline = true): boolean {
    const { key, type } = record;
    if (hasExactDeadline && !ofDeadline(record).every(each => this.has(each))) return false;
    const hasPart = (part: readonly string[]): boolean => this.has(fingerprintOf(type, key, part));
    const texts = comparedTexts(record);
    if (type === 'stream')
      return (texts.length === 1 && hasPart(texts)) || streamPieces(key, texts).every(hasPart);
    if (type !== 'hash') return partsOf(texts).every(hasPart);
    // A killed run may have written a field without its TTL.
    return partsOf(withoutFields(texts, pair => this.has(fingerprintOf('field', key, pair)))).every(hasPart);
  }
}
