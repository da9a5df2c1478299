/**
 * Measures CPU time and memory of the export of an RDB file while the data grows, beside those of an ordinary backup. The time must be linear,
 * and the memory of the encoder must not grow.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { collectGarbage } from '../../src/base/system/collect-garbage.ts';
import { exportRdb } from '../../src/cluster/common/rdb-export.ts';
import { threadMemory } from '../../src/cluster/common/threads/thread-memory.ts';
import { isLockFile } from '../../src/cluster/data/directory-lock.ts';
import { readBackup } from '../../src/ops/backup/backup-file.ts';
import { InputFile } from '../../src/ops/backup/input-file.ts';
import { leaderPort } from '../cluster-leader.ts';
import type { BenchFlags } from '../flags.ts';
import { usageOf } from '../process-usage.ts';
import { keepResult, say } from '../results.ts';
import { runFill } from '../run-load.ts';
import { scratchFolder } from '../scratch.ts';
import { serve } from '../serve.ts';
import { thousands } from '../statistics/spread.ts';

const PROGRAM = fileURLToPath(new URL('../../dist/src/cli/main.js', import.meta.url));
const SIZES = [100_000, 300_000, 1_000_000];
const SAMPLE_MS = 10;
const PIECES_A_SAMPLE = 50;
const MIB = 2 ** 20;

interface Cost {
  readonly cpuSeconds: number;
  /** Highest memory. For the node and the encoder: above the memory before the export. */
  readonly peakBytes: number;
}

interface Row extends Cost {
  readonly keys: number;
  readonly way: string;
  readonly fileBytes: number;
}

export async function benchRdbExport(flags: BenchFlags): Promise<void> {
  const rows: Row[] = [];
  for (const keys of SIZES.filter(size => size <= flags.maxKeys)) rows.push(...(await measure(keys, flags)));
  const lines = [
    '| export | keys | file MiB | CPU s | CPU µs a key | peak MiB |',
    '|---|---|---|---|---|---|',
    ...rows.toSorted((a, b) => a.way.localeCompare(b.way)).map(line),
  ];
  process.stdout.write(flags.json ? `${JSON.stringify(rows)}\n` : `${lines.join('\n')}\n`);
  say(`kept in ${keepResult('rdb-export', rows, [])}`);
}

const line = ({ way, keys, fileBytes, cpuSeconds, peakBytes }: Row): string =>
  `| ${way} | ${thousands(keys)} | ${(fileBytes / MIB).toFixed(0)} | ${cpuSeconds.toFixed(2)} | ${((1e6 * cpuSeconds) / keys).toFixed(1)} | ${(peakBytes / MIB).toFixed(0)} |`;

async function measure(keys: number, flags: BenchFlags): Promise<Row[]> {
  using scratch = scratchFolder('rdb-export');
  await using served = await serve({ nodes: 1, durable: true, portStart: flags.port });
  const backup = async (name: string, flag: string, value: string): Promise<Row> => {
    const file = join(scratch.path, `${flag.slice(2)}-${name}`);
    const child = spawn(process.execPath, [PROGRAM, 'backup', file, flag, value], {
      stdio: ['ignore', 'ignore', 'inherit'],
    });
    const cost = await costOf(child.pid ?? 0, once(child, 'exit'));
    return { keys, way: `backup ${flag}: ${name}`, fileBytes: statSync(file).size, ...cost };
  };
  const port = await leaderPort(served.ports);
  await runFill(port, keys);
  const rows = [
    await backup('x.backup', '--port', String(port)),
    await backup('x.rdb', '--port', String(port)),
  ];
  const before = usageOf([served.pid]);
  const socket = connect(port, '127.0.0.1').resume();
  socket.write('REPLCONF rdb-only 1\r\nSYNC\r\n');
  const { cpuSeconds, peakBytes } = await costOf(served.pid, once(socket, 'close'));
  rows.push({
    keys,
    way: 'redis-cli --rdb: added to the node',
    fileBytes: socket.bytesRead,
    cpuSeconds: cpuSeconds - before.cpuSeconds,
    peakBytes: peakBytes - before.residentBytes,
  });
  rows.push({
    keys,
    way: 'the encoder, after garbage collections',
    ...(await liveCost(join(scratch.path, 'port-x.backup'))),
  });
  const copy = join(scratch.path, 'data');
  cpSync(served.dataDirectory, copy, { recursive: true, filter: path => !isLockFile(basename(path)) });
  return [...rows, await backup('x.backup', '--data', copy), await backup('x.rdb', '--data', copy)];
}

/** Exports a backup in this process. Resident memory includes garbage, and this figure does not. */
async function liveCost(file: string): Promise<Cost & Pick<Row, 'fileBytes'>> {
  const state: Buffer[] = [];
  const input = new InputFile(file);
  readBackup(input, bytes => state.push(Buffer.from(bytes)));
  input.close();
  const live = (): number => {
    // Buffers are freed after the collection that has found them.
    collectGarbage();
    collectGarbage();
    return threadMemory().usedBytes;
  };
  const [before, cpu] = [live(), process.cpuUsage()];
  let [peakBytes, fileBytes, pieces] = [0, 0, 0];
  const rdb = await exportRdb(() => state, Date.now(), {
    pause: async () => {
      if (++pieces % PIECES_A_SAMPLE === 0) peakBytes = Math.max(peakBytes, live() - before);
    },
  });
  for await (const piece of rdb.pieces()) fileBytes += piece.length;
  const { user, system } = process.cpuUsage(cpu);
  return { cpuSeconds: (user + system) / 1e6, peakBytes, fileBytes };
}

/** Samples a process until `end`. A child that has ended stays in `/proc` until its `exit` event. */
async function costOf(pid: number, end: Promise<unknown>): Promise<Cost> {
  let cost: Cost = { cpuSeconds: 0, peakBytes: 0 };
  const timer = setInterval(() => {
    const { cpuSeconds, residentBytes } = usageOf([pid]);
    cost = { cpuSeconds, peakBytes: Math.max(cost.peakBytes, residentBytes) };
  }, SAMPLE_MS);
  await end.finally(() => clearInterval(timer));
  return cost;
}
