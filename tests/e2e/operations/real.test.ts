/** @module Runs the cells of the table of operations that need another program or real memory, on a server with a small memory. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { suite } from 'uvu';
import { freePorts } from '../../helpers/free-ports.ts';
import {
  hasProgram,
  LASTING_LEADER,
  PATIENT_REQUESTS,
  type Server,
  startServer,
  workspace,
} from '../../helpers/serve.ts';
import { ROWS } from './rows.ts';
import { COLUMNS, runCell } from './table.ts';

const test = suite('operations on a real server');
const run = hasProgram('redis-cli') ? test : test.skip;
const PORT = await freePorts(4);
const METRICS_PORT = PORT + 3;
/** With 512 MiB, the last 15 % of a node's limit are 10 MiB. Two downloads at once need almost all of that. */
const MEMORY_BYTES = 768 * 2 ** 20;
const { folder, config, data, remove } = workspace(3, PORT, [
  'servers: 127.0.0.1',
  `metrics_port: ${METRICS_PORT}`,
  'idle_cores: sleep',
  PATIENT_REQUESTS,
  ...LASTING_LEADER,
]);
const site = { ports: [PORT, PORT + 1, PORT + 2], folder };
let server: Server | undefined;

test.before(async () => {
  const preload = join(folder, 'small.cjs');
  writeFileSync(
    preload,
    `require('os').totalmem = () => ${MEMORY_BYTES}; require('module').syncBuiltinESMExports();`,
  );
  server = await startServer([config, '--data', data], {
    environment: { NODE_OPTIONS: `--require ${JSON.stringify(preload)}` },
  });
});
test.after(async () => {
  await server?.end('SIGKILL');
  remove();
});

async function usedShare(): Promise<number> {
  const text = await (await fetch(`http://127.0.0.1:${METRICS_PORT}/metrics`)).text();
  return Math.max(
    ...Array.from(text.matchAll(/^raftkv_store_used_ratio\S* (\S+)/gm), ([, share]) => Number(share)),
  );
}

/** All data are one stream, because an operation that copies a whole key then needs the most memory. */
async function fill(): Promise<void> {
  const client = new Redis(PORT, '127.0.0.1', { retryStrategy: () => null });
  const script =
    "for i = 1, 500 do redis.call('xadd', KEYS[1], '*', 'body', string.rep('v', 1000) .. ARGV[1] .. i) end";
  try {
    for (let step = 0; (await usedShare()) < 0.85; step++) await client.eval(script, 1, 'events', step);
  } finally {
    client.disconnect();
  }
}

for (const column of COLUMNS) {
  const isFull = column.stress === 'memory';
  if (isFull) run('the store fills to 85 % of its limit', fill);
  for (const row of ROWS.filter(({ needs }) => needs === 'programs' || (isFull && needs !== 'virtual')))
    run(`${row.name}, ${column.name}`, () => runCell(site, row, column, 1));
}

test.run();
