/**
 * Tells the user of a test about `config.txt` and `matrix` in the current folder. The original project's tests used these files, but this
 * one's tests use them only on request.
 *
 * @module
 */
import { connect } from 'node:net';
import { resolve } from 'node:path';
import { isLoopback } from '../base/addresses/listen-addresses.ts';
import { type Endpoint, endpointsOf } from '../base/config/cluster-config.ts';
import { ConfigError } from '../base/config/config-error.ts';
import { loadConfig, loadMatrix } from '../base/config/load-config.ts';
import { print, printError } from '../base/console/terminal.ts';
import { isFile } from '../base/system/search-path.ts';
import { type TestFlags, wantsScreen } from './test-flags.ts';
import { namesTarget } from './test-target.ts';

const CONFIG = 'config.txt';
const MATRIX = 'matrix';
const CONNECT_TIMEOUT_MS = 300;

/** Sends nothing, because the port may belong to any program. */
const isListening = (endpoint: Endpoint): Promise<boolean> =>
  new Promise(answer => {
    const socket = connect({ ...endpoint, timeout: CONNECT_TIMEOUT_MS });
    const end = (isOpen: boolean) => (): void => {
      socket.destroy();
      answer(isOpen);
    };
    socket.on('connect', end(true)).on('error', end(false)).on('timeout', end(false));
  });

/** Returns a port of the config on which a program of this machine listens. Other machines are not contacted unasked. */
async function listeningPort(): Promise<number | null> {
  try {
    const local = endpointsOf(loadConfig({ path: CONFIG }).config).filter(({ host }) => isLoopback(host));
    const areOpen = await Promise.all(local.map(isListening));
    return local[areOpen.indexOf(true)]?.port ?? null;
  } catch (error) {
    if (error instanceof ConfigError) return null;
    throw error;
  }
}

function mayLoseMessages(): boolean {
  try {
    return loadMatrix(MATRIX).some(row => row.some(loss => loss > 0));
  } catch (error) {
    if (error instanceof ConfigError) return true;
    throw error;
  }
}

async function runningNotes(): Promise<readonly string[]> {
  const port = isFile(CONFIG) ? await listeningPort() : null;
  const running = `The cluster of ${CONFIG} seems to run on port ${port}, but this test starts its own. To test the running one, pass --config ${CONFIG}`;
  return port === null ? [] : [running];
}

/** @param varied the names of the parameters of a series; null for a single test */
export async function unusedFileNotes(
  flags: TestFlags,
  varied: readonly string[] | null,
): Promise<readonly string[]> {
  const isMatrixUnused = isFile(MATRIX) && flags.matrix === undefined && varied?.includes('matrix') !== true;
  if (namesTarget(flags)) {
    const isOwnCluster = flags.config !== undefined && resolve(flags.config) === resolve(CONFIG);
    const note = `This test does not load the file ${MATRIX}: the running cluster keeps its own. To replace it, run: raftkv chaos ${CONFIG} upload ${MATRIX}`;
    // The screen of the result lists the losses that the cluster has.
    return isMatrixUnused && isOwnCluster && (!wantsScreen(flags) || mayLoseMessages()) ? [note] : [];
  }
  const isConfigUnused =
    isFile(CONFIG) && flags.clusterConfig === undefined && varied?.includes('config') !== true;
  // A series always starts its own clusters.
  const running = varied === null ? await runningNotes() : [];
  if (isConfigUnused && isMatrixUnused && varied === null && wantsScreen(flags))
    return [`${CONFIG} and ${MATRIX} are not used; see --cluster-config and --matrix`, ...running];
  const ofConfig = `This test does not use ${CONFIG}. For a new cluster with its settings, pass --cluster-config ${CONFIG}`;
  const ofMatrix = `This test does not use the file ${MATRIX}. For its loss rates, pass --matrix ${MATRIX}`;
  return [...(isConfigUnused ? [ofConfig] : []), ...running, ...(isMatrixUnused ? [ofMatrix] : [])];
}

/** Returns the rows of the terminal that the notes take. With `--json`, standard output carries only the JSON. */
export function printNotes(notes: readonly string[], { json }: TestFlags): number {
  const lines = notes.map(note => `Note: ${note}`);
  for (const line of lines) (json ? printError : print)(line);
  return lines.reduce((rows, line) => rows + Math.ceil(line.length / (process.stdout.columns || 80)), 0);
}
