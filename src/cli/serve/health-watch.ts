/**
 * Prints `ready` once this host can serve and its nodes vote, and keeps the health of all hosts in a file.
 * A `deploy` before version 0.12 reads that file, asks for a roll call with the file `FILE.may-stop`, and finds the result in `FILE.roll-call`.
 *
 * @module
 */
import { existsSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { messageOf } from '../../base/text/errors.js';
import { hostRows } from '../../cluster/control/status/host-states.js';
import { futureVoters } from '../../cluster/control/status/votes.js';
import type { Cluster } from '../../cluster/library/cluster.js';
import type { ClusterStatus } from '../../contract/status/status.js';
import { rollCallOf } from './health-socket.js';
import { log } from './server-log.js';

const LOOK_MS = 250;
/** A host whose start has just ended gets this long to serve, before the log says why it does not. */
const GRACE_MS = 1_000;
const GRACE_LOOK_MS = 10;

interface HealthWatch {
  readonly cluster: Pick<Cluster, 'status' | 'checkHostStop'>;
  /** The status at the end of the start. */
  readonly first: ClusterStatus;
  readonly host: string;
  readonly file: string | undefined;
  /** Called at most once. */
  readonly announce: (status: ClusterStatus) => void;
}

/** Returns a function that ends the watch. */
export function watchHealth({ cluster, first, host, file, announce }: HealthWatch): () => void {
  let isReady = false;
  let isOver = false;
  let problem = '';
  let written = '';
  let timer: NodeJS.Timeout | undefined;
  const graceEndMs = performance.now() + GRACE_MS;
  const report = (now: string): void => {
    if (now !== problem) log(`this host is not ready: ${now}`);
    problem = now;
  };
  const look = (status: ClusterStatus): void => {
    if (isOver) return;
    const rows = hostRows(status);
    const text = `${JSON.stringify(rows)}\n`;
    if (file !== undefined && text !== written) replaceFile(file, text);
    written = text;
    if (file !== undefined && existsSync(`${file}.may-stop`)) void takeRollCall(cluster, host, file);
    const own = rows.find(({ name }) => name === host);
    // The start has waited for the vote already, unless the nodes were sick. A host without nodes has nothing to wait for.
    const serves =
      own === undefined || own.role === 'empty' || (status === first ? own.canServe : own.servingVoters > 0);
    const [awaited] = futureVoters(status, host);
    if (!isReady && serves && awaited === undefined) {
      announce(status);
      isReady = true;
    }
    const isInGrace = !isReady && performance.now() < graceEndMs;
    const votes = awaited === undefined ? 'its nodes do not vote' : `node ${awaited} does not vote yet`;
    if (!isReady && !isInGrace) report(own?.problem || votes);
    if (isReady && file === undefined) return;
    // The status fails only while the cluster stops.
    timer = setTimeout(() => void cluster.status().then(look, () => {}), isInGrace ? GRACE_LOOK_MS : LOOK_MS);
  };
  look(first);
  return () => {
    isOver = true;
    clearTimeout(timer);
    if (file !== undefined) removeFile(file);
  };
}

async function takeRollCall(cluster: HealthWatch['cluster'], host: string, file: string): Promise<void> {
  removeFile(`${file}.may-stop`);
  const result = await rollCallOf(cluster, host);
  replaceFile(`${file}.roll-call`, `${JSON.stringify(result)}\n`);
}

/** A reader never sees half of the text, and no old text after a failure. */
function replaceFile(file: string, text: string): void {
  try {
    writeFileSync(`${file}.tmp`, text);
    renameSync(`${file}.tmp`, file);
  } catch (error) {
    log(`cannot write ${file}: ${messageOf(error)}`);
    removeFile(file);
  }
}

function removeFile(file: string): void {
  try {
    rmSync(file, { force: true });
  } catch (error) {
    log(`cannot delete ${file}: ${messageOf(error)}`);
  }
}
