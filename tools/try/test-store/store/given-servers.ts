/**
 * The running servers that the options of `startRedis` name: its target, or the source of its data.
 *
 * @module
 */
import { parseRedisUrl } from '../../../../src/base/addresses/redis-url.ts';
import { credentialsFor } from '../../../../src/base/console/store-credentials.ts';
import { ControlError } from '../../../../src/cluster/common/rpc/control-error.ts';
import type { TargetServer } from '../../proxy/open-server.ts';
import { readSource } from '../../proxy/source/read-source.ts';
import type { SourceData } from '../../proxy/source/source-data.ts';
import { databaseIn } from '../../proxy/target-options.ts';
import type { StoreSpec } from '../entry/protocol.ts';
import { report } from './report.ts';

const PROGRESS_EVERY_MS = 2_000;

/** @throws ControlError `bad-value` */
export function serverAt(option: 'target' | 'from', url: string): TargetServer {
  const found = parseRedisUrl(url);
  if (found === null) {
    throw new ControlError('bad-value', `${option}: expected an address such as redis://localhost:6379`);
  }
  const { isEncrypted, ...address } = found;
  return { ...address, ...(isEncrypted ? { tls: {} } : {}) };
}

/** @throws ControlError `bad-value`, `refused` */
export async function sourceOf({
  url,
  database,
  match,
}: NonNullable<StoreSpec['from']>): Promise<SourceData> {
  const server = { ...credentialsFor('FROM', process.env), ...serverAt('from', url) };
  let reportedAtMs = performance.now();
  const onProgress = (share: number, text: string): void => {
    if (performance.now() - reportedAtMs < PROGRESS_EVERY_MS) return;
    reportedAtMs = performance.now();
    report(`${text}, ${Math.round(100 * share)} % done`);
  };
  const source = await readSource({ server, database: database ?? databaseIn(url), match }, { onProgress });
  for (const note of source.notes) report(note);
  return source;
}
