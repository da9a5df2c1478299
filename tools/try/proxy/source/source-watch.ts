/**
 * Watches the counters of the server of `--from`, where `source-fence.ts` does not work. The watch prevents no write. It stops `try`
 * after the first run in which the server both got a new connection and changed, so that no later run repeats the harm.
 *
 * @module
 */
import { printHostPort } from '../../../../src/base/addresses/host-port.ts';
import { fieldIn } from '../../../../src/base/client/server-memory.ts';
import { OperationFailed } from '../../../../src/base/console/cli-error.ts';
import { count } from '../../../../src/base/text/count.ts';
import type { TargetServer } from '../open-server.ts';
import { ServerData } from '../shared/server-data.ts';
import { readInfo } from '../shared/server-state.ts';
import { READ_THE_URL, type SourceGuard } from './source-guard.ts';

interface Counters {
  readonly connections: number;
  /** Differs after any write. A snapshot resets the number of changes, so the snapshots and the keys count too. */
  readonly changes: string;
}

/** Returns an empty text if the server is away or refuses INFO. The call itself adds one connection. */
async function infoOf(server: TargetServer): Promise<string> {
  using data = new ServerData(server);
  try {
    await data.open();
    return await readInfo(data);
  } catch {
    return '';
  }
}

/** Returns true only if the server says that it refuses every write. */
export async function isReadOnlyReplica(server: TargetServer): Promise<boolean> {
  const info = await infoOf(server);
  return fieldIn(info, 'role') === 'slave' && fieldIn(info, 'slave_read_only') === '1';
}

async function readCounters(server: TargetServer): Promise<Counters | null> {
  const info = await infoOf(server);
  const connections = fieldIn(info, 'total_connections_received');
  const changes = ['rdb_changes_since_last_save', 'rdb_last_save_time', 'rdb_saves'].map(name =>
    fieldIn(info, name),
  );
  const keys = info.match(/^db\d+:keys=\d+/gm) ?? [];
  return connections === null
    ? null
    : { connections: Number(connections), changes: [...changes, ...keys].join() };
}

/** Returns null if the server does not show its counters. */
export async function createWatch(server: TargetServer): Promise<SourceGuard | null> {
  const first = await readCounters(server);
  if (first === null) return null;
  const compare = async (before: Counters): Promise<Counters> => {
    const now = await readCounters(server);
    if (now === null) return before;
    const connections = now.connections - before.connections - 1;
    if (connections <= 0 || now.changes === before.changes) return now;
    throw new OperationFailed(
      `${printHostPort(server)}, the server of --from, got ${count(connections, 'connection')} during a run, and its data changed. ` +
        `If the program did that, ${READ_THE_URL}. If other clients did, add --program-uses-url`,
    );
  };
  // Several jobs share the counters, so their comparisons run one after the other.
  let latest = Promise.resolve(first);
  const end = async (): Promise<undefined> => {
    latest = latest.then(compare);
    await latest;
  };
  return { kind: 'watch', beginRun: () => ({ end }) };
}
