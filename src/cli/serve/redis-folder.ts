/**
 * Keeps `serve` from starting an empty cluster in a folder of Redis or etcd. The cluster would not have the folder's data, and would restrict the
 * permissions of Redis's files.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { OperationFailed } from '../../base/console/cli-error.ts';
import { CLUSTER_FILE } from '../../cluster/data/cluster-file.ts';
import { START_EMPTY } from '../../cluster/data/empty-directory.ts';
import { ETCD_STAMP } from '../../cluster/external/etcd/etcd-cluster-spec.ts';
import { describeRedisFolder } from '../../ops/backup/wrong-file.ts';

const OWN_FILES = [CLUSTER_FILE, 'node-0', START_EMPTY];

/** @throws OperationFailed if the folder has files of Redis or etcd, and no cluster */
export function refuseRedisFolder(directory: string): void {
  if (OWN_FILES.some(name => existsSync(join(directory, name)))) return;
  if (existsSync(join(directory, ETCD_STAMP)))
    throw new OperationFailed(
      `${directory} has the data of etcd: add --engine etcd --spawn COUNT, or choose another --data`,
    );
  const folder = describeRedisFolder(directory);
  if (folder === null) return;
  throw new OperationFailed(
    `${directory} is no data directory, but ${folder}. raftkv restore FILE --data NEW-DIRECTORY loads that file. To start here without data, create the file ${START_EMPTY} in the folder`,
  );
}
