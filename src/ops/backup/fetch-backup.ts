/**
 * Copies a backup from a running node to a file, and verifies its checksum and the hash of its state.
 *
 * @module
 */

import { type ClientConnection, plain } from '../../base/client/index.ts';
import { objectOfReply } from '../../base/client/json-reply.ts';
import { OperationFailed } from '../../base/console/cli-error.ts';
import type { BackupOffer } from '../../cluster/node-worker/backups.ts';
import { KvError } from '../../store/kv/kv-error.ts';
import { SnapshotCheck } from '../../store/kv/snapshot/snapshot-restorer.ts';
import { checksum } from '../../store/storage/checksum.ts';
import { isRdbName, type Saved, saveBackup } from './save-backup.ts';

/** @throws OperationFailed if the transfer is incomplete or damaged, ClientError */
export const fetchBackup = async (
  connection: ClientConnection,
  file: string,
): Promise<BackupOffer & Saved> => {
  const offer = objectOfReply(await textOf(connection, 'BEGIN')) as BackupOffer;
  try {
    return { ...offer, ...(await store(connection, offer, file)) };
  } finally {
    // A node keeps only a few backups open at the same time.
    await connection.execute(['RAFT', 'BACKUP', 'END', offer.id]);
  }
};

const store = async (connection: ClientConnection, offer: BackupOffer, file: string): Promise<Saved> => {
  const { level, clusterId, index, term, nodes, bytes } = offer;
  const description = { level, clusterId, index, term, nodes, stateBytes: bytes, takenAtMs: Date.now() };
  try {
    // The export of an RDB file checks the snapshot itself.
    return await saveBackup(file, description, () =>
      chunksOf(connection, offer, isRdbName(file) ? null : new SnapshotCheck()),
    );
  } catch (error) {
    throw error instanceof KvError ? new OperationFailed(`no backup was written: ${error.message}`) : error;
  }
};

async function* chunksOf(
  connection: ClientConnection,
  offer: BackupOffer,
  check: SnapshotCheck | null,
): AsyncGenerator<Buffer> {
  const { id, bytes } = offer;
  let sum = 0;
  for (let offset = 0; offset < bytes;) {
    const chunk = Buffer.from(await textOf(connection, 'READ', id, String(offset)), 'latin1');
    if (chunk.length === 0) throw new OperationFailed(`the backup ended after ${offset} of ${bytes} bytes`);
    sum = checksum(chunk, sum);
    check?.push(chunk);
    yield chunk;
    offset += chunk.length;
  }
  if (sum !== offer.checksum)
    throw new OperationFailed('the backup was damaged during the transfer: the checksums differ');
  check?.finish();
}

const textOf = async (connection: ClientConnection, ...words: readonly string[]): Promise<string> =>
  String(plain(await connection.command(['RAFT', 'BACKUP', ...words])));
