/**
 * The secret key with which the nodes of a thread hash the keys of clients.
 *
 * @module
 */
import { randomBytes } from 'node:crypto';
import { setHashKey } from '../../store/kv/store/key-hash.ts';

/**
 * Sets a random hash key. Clients choose their keys, and without a secret hash key they could cause collisions on
 * purpose. Call this before the first node of a thread starts.
 */
export function drawHashKey(): void {
  setHashKey([randomBytes(4).readInt32LE(), randomBytes(4).readInt32LE()]);
}
