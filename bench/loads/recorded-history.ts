/**
 * Generates histories like those of a test against a correct store. Concurrent clients make one call at a time. Every call takes effect at
 * some moment between its start and its return, and a few calls receive no reply.
 *
 * @module
 */
import { closeSync, openSync, writeSync } from 'node:fs';
import { LoadRandom } from '../../src/base/load-random.ts';
import { formatOperation, type Operation } from '../../src/harness/check.ts';

export interface RecordedHistoryOptions {
  readonly operations: number;
  readonly keys: number;
  readonly clients: number;
  readonly seed: number;
}

const CALL_NS = 2_000_000;
const READ_SHARE = 0.5;
const SWAP_SHARE = 0.1;
/** One in this many calls has an unknown outcome. */
const UNKNOWN_EVERY = 1_000;
const LINES_AT_ONCE = 5_000;

interface Call {
  readonly client: number;
  readonly key: number;
  readonly callNs: number;
  readonly effectNs: number;
  readonly returnNs: number;
}

/** Returns the calls of all clients in the order in which they take effect. */
function callsOf({ operations, keys, clients }: RecordedHistoryOptions, random: LoadRandom): Call[] {
  const freeNs = new Float64Array(clients);
  const calls = Array.from({ length: operations }, (_, index): Call => {
    const client = index % clients;
    const callNs = (freeNs[client] ?? 0) + random.below(CALL_NS / 10);
    const lasts = CALL_NS / 2 + random.below(CALL_NS);
    freeNs[client] = callNs + lasts + 1;
    const effectNs = callNs + random.below(lasts);
    return { client, key: random.below(keys), callNs, effectNs, returnNs: callNs + lasts };
  });
  return calls.sort((a, b) => a.effectNs - b.effectNs);
}

/** Writes a history of register calls with unique values to `path`, in the order in which the calls returned. */
export function writeRecordedHistory(path: string, options: RecordedHistoryOptions): void {
  const random = new LoadRandom(options.seed);
  const values: (string | null)[] = Array.from({ length: options.keys }, () => null);
  const operations = callsOf(options, random).map((call, index): Operation => {
    const { client, key, callNs, returnNs } = call;
    const base = { client, key: `t1a2b3c:register:${key}.0`, callNs, returnNs } as const;
    const drawn = random.next();
    const present = values[key] ?? null;
    if (drawn < READ_SHARE) return { ...base, op: 'get', output: present, ok: true };
    const value = `m${client}-${index}`;
    if (random.below(UNKNOWN_EVERY) === 0) {
      if (random.next() < 0.5) values[key] = value;
      return { ...base, op: 'put', value, ok: 'unknown', returnNs: null };
    }
    values[key] = value;
    if (present === null || drawn < 1 - SWAP_SHARE) {
      return { ...base, op: 'put', value, ok: true, output: 'OK' };
    }
    return { ...base, op: 'cas', value: [present, value], ok: true, output: true };
  });
  operations.sort((a, b) => (a.returnNs ?? a.callNs + CALL_NS) - (b.returnNs ?? b.callNs + CALL_NS));
  writeOperations(path, operations);
}

function writeOperations(path: string, operations: readonly Operation[]): void {
  const file = openSync(path, 'w');
  try {
    for (let at = 0; at < operations.length; at += LINES_AT_ONCE) {
      const lines = operations.slice(at, at + LINES_AT_ONCE).map(operation => {
        const recorded = { ...operation, node: operation.client % 5, phase: 'mixed' };
        return formatOperation(recorded);
      });
      writeSync(file, `${lines.join('\n')}\n`);
    }
  } finally {
    closeSync(file);
  }
}
