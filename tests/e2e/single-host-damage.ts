/**
 * Crosses every kind of file with every kind of damage, on a cluster of one host. The damage hits a minority, a majority, or the only node.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { connect, plain } from '../../src/base/client/index.ts';
import {
  DAMAGES,
  type Damage,
  type DiskImage,
  damaged,
  FILE_KINDS,
  type FileKind,
  filesOf,
} from '../../src/sim/hosts/disk-damage.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { eventually, type Server, startServer, workspace } from '../helpers/serve.ts';
import { keptAsideIn, readImage, writeImage, writeUndelivered } from './disk-images.ts';

const PORT = await freePorts(12);
export const place = workspace(1, PORT, ['snapshot_entries: 1000']);

interface Cell {
  readonly nodes: number;
  /** The nodes below this number are damaged. */
  readonly victims: number;
  readonly file: FileKind;
  readonly damage: Damage;
  readonly signal: 'SIGTERM' | 'SIGKILL';
}

const SIZES = [
  [1, 1],
  [3, 1],
  [3, 2],
  [10, 4],
  [10, 5],
] as const;

/** Only another host could notice that a whole disk is gone or reverted. */
const HARMS = FILE_KINDS.flatMap(file => DAMAGES.map(damage => ({ file, damage }))).filter(
  ({ file, damage }) => file !== 'whole disk' || (damage !== 'missing' && damage !== 'older copy'),
);

export const CELLS: readonly Cell[] = SIZES.flatMap(([nodes, victims]) =>
  (['SIGTERM', 'SIGKILL'] as const).flatMap(signal =>
    HARMS.map(harm => ({ ...harm, nodes, victims, signal })),
  ),
);

export const nameOf = ({ nodes, victims, file, damage, signal }: Cell): string =>
  `${victims} of ${nodes}, ${file}: ${damage}, ${signal === 'SIGKILL' ? 'crash' : 'clean stop'}`;

const serve = (nodes: number): Promise<Server> =>
  startServer([place.config, '--nodes', String(nodes), '--data', place.data]);

/** Repeats the command until it succeeds. */
const ask = (node: number, ...words: readonly string[]): Promise<unknown> =>
  eventually(`${words[0]} at node ${node}`, async () => {
    const client = await connect({ host: 'localhost', port: PORT + node, timeoutMs: 10_000 });
    const outcome = await client.execute(words);
    client.close();
    return outcome.kind === 'ok' ? plain(outcome.reply) : undefined;
  });

const upTo = (count: number): readonly number[] => Array.from({ length: count }, (_, at) => at);
const keysOf = (run: string): readonly string[] => upTo(10).map(at => `${run}-${at}`);
const partOf = (image: DiskImage, node: number): DiskImage =>
  new Map([...image].filter(([path]) => path.startsWith(`node-${node}/`)));

/** Runs the cluster until each node has every kind of file. */
async function imageAfterRun({ nodes, file, signal }: Cell, run: string): Promise<DiskImage> {
  const server = await serve(nodes);
  try {
    await ask(0, 'SET', run, '');
    for (const node of upTo(nodes)) await ask(node, 'RAFT', 'SNAPSHOT');
    for (const _ of upTo(file === 'older segment' && run === 'second' ? 17 : 0))
      await ask(0, 'SET', 'large', 'x'.repeat(2 ** 20));
    for (const key of keysOf(run)) await ask(0, 'SET', key, 'value'.repeat(200));
    for (const node of upTo(nodes)) await ask(node, 'DBSIZE');
  } finally {
    // A clean stop writes `state-hashes`.
    await server.end(run === 'first' ? 'SIGTERM' : signal);
  }
  if (file === 'undelivered') for (const node of upTo(nodes)) writeUndelivered(place.data, node);
  return readImage(place.data);
}

let prepared = { name: '', older: new Map() as DiskImage, current: new Map() as DiskImage };

/** Neighbouring cells share their images. */
async function imagesFor(cell: Cell): Promise<typeof prepared> {
  const name = [cell.nodes, cell.signal, cell.file === 'older segment', cell.file === 'undelivered'].join();
  if (prepared.name === name) return prepared;
  rmSync(place.data, { recursive: true, force: true });
  prepared = {
    name,
    older: await imageAfterRun(cell, 'first'),
    current: await imageAfterRun(cell, 'second'),
  };
  return prepared;
}

async function damagedImage(cell: Cell): Promise<DiskImage> {
  const { older, current } = await imagesFor(cell);
  const harm = { file: cell.file, damage: cell.damage, share: 0.6 };
  if (['witness', 'cluster.json', 'whole disk'].includes(cell.file))
    return damaged(current, { ...harm, older });
  const image = new Map(current);
  for (const node of upTo(cell.victims)) {
    const part = partOf(current, node);
    assert.notEqual(filesOf(part, cell.file).length, 0, `node ${node} has no ${cell.file}`);
    for (const path of part.keys()) image.delete(path);
    for (const [path, bytes] of damaged(part, { ...harm, older: partOf(older, node) }))
      image.set(path, bytes);
  }
  return image;
}

function checkRefusal({ nodes, victims, file }: Cell, image: DiskImage, output: string): void {
  if (file === 'cluster.json' || file === 'whole disk')
    assert.match(output, /cluster\.json.*put that file back/);
  else {
    assert.ok(2 * victims >= nodes, output);
    const rule = nodes === 1 ? 'A single node has no peer' : `the cluster has ${nodes - victims} of ${nodes}`;
    assert.match(
      output,
      new RegExp(`${rule}.*nothing was moved or rebuilt|is gone, the rest is no majority`),
    );
  }
  assert.doesNotMatch(output, /is being rebuilt/);
  assert.deepEqual(keptAsideIn(place.data), []);
  assert.equal(readImage(place.data).get('cluster.json')?.join(), image.get('cluster.json')?.join());
}

async function checkService({ nodes, victims, file, damage }: Cell, server: Server): Promise<void> {
  const keys = [...keysOf('first'), ...keysOf('second')];
  for (const node of upTo(nodes)) assert.equal(await ask(node, 'EXISTS', ...keys), keys.length);
  const nodesIn = (pattern: RegExp): readonly number[] =>
    [...server.output().matchAll(pattern)].map(([, node]) => Number(node)).sort((a, b) => a - b);
  const rebuilt = nodesIn(/node (\d+) is being rebuilt/g);
  assert.ok(2 * rebuilt.length < nodes && rebuilt.every(node => node < victims), server.output());
  assert.deepEqual(nodesIn(/node (\d+): has caught up, and votes again/g), rebuilt);
  // A flipped bit may lie in padding.
  if ((file === 'newest segment' || file === 'node directory') && damage !== 'flipped bit')
    assert.deepEqual(rebuilt, upTo(victims));
  if (['synced', 'witness', 'state-hashes', 'undelivered'].includes(file)) assert.deepEqual(rebuilt, []);
  const hadFiles = file !== 'node directory' || damage !== 'missing';
  assert.equal(keptAsideIn(place.data).length, hadFiles ? rebuilt.length : 0);
}

export async function runCell(cell: Cell): Promise<void> {
  const image = await damagedImage(cell);
  writeImage(place.data, image);
  const server = await serve(cell.nodes).catch((error: Error) => error);
  if (server instanceof Error) return checkRefusal(cell, image, server.message);
  try {
    await checkService(cell, server);
  } finally {
    await server.end('SIGKILL');
  }
}
