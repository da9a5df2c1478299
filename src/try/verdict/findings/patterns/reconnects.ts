/**
 * Finds clients that reconnect again and again without a delay.
 *
 * @module
 */

import { plainCount } from '../../../../base/text/count.js';
import type { Finding } from '../../../../check/calls/finding.js';
import { retryProfileOf } from '../client-library.js';
import type { ProgramRecord } from '../record.js';

const WINDOW_MS = 1_000;
/** Maximum number of attempts per connection within the window. With increasing delays from 50 ms on, there are six attempts. */
const MAX_ATTEMPTS = 10;

/**
 * Finds the first storm. All connections are counted together, because a client identifies itself only after it has
 * connected.
 */
export function reconnectStorm(record: ProgramRecord): readonly Finding[] {
  // Some programs open a connection for each command, as PHP pages do.
  const useful = new Set(
    record.operations.flatMap(({ call, isAnswered }) => (isAnswered ? [call.connection] : [])),
  );
  // A pool connects as often as it has connections, so the largest number of simultaneous connections counts.
  let [open, max] = [0, 1];
  for (const { kind } of record.connections) {
    open = Math.max(0, open + (kind === 'opened' ? 1 : -1));
    max = Math.max(max, open);
  }
  const failed = record.connections.filter(each => each.kind === 'opened' && !useful.has(each.connection));
  for (const [at, first] of failed.entries()) {
    const { length } = failed.slice(at).filter(({ atMs }) => atMs < first.atMs + WINDOW_MS);
    if (length <= MAX_ATTEMPTS * max) continue;
    const text = `The program connected ${length} times within a second for ${plainCount(max, 'connection')}, beginning ${record.momentOf(first)}`;
    const remedy = `Increase the delay between attempts, with a random part, so that a restarted store is not overloaded: ${retryProfileOf(record.libraryOf(first)).reconnects}`;
    return [{ kind: 'reconnect-storm', level: 'risk', text, remedy, atMs: record.since(first), calls: [] }];
  }
  return [];
}
