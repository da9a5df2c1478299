/**
 * Reads a reply that must be a JSON object, such as that of `RAFT STATUS`.
 *
 * @module
 */
import { ClientError } from './client-error.ts';

/** @throws ClientError `protocol` for any other text */
export function objectOfReply(text: string): object {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === 'object' && value !== null) return value;
  } catch {
    // Another kind of server may answer with any text.
  }
  throw new ClientError('protocol', `expected a JSON object from the server, found ${text.slice(0, 40)}`);
}
