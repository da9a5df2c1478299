/**
 * Tests that no process of a node survives the cluster, however the cluster ends. This includes processes that the node program has
 * started.
 */

import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startOwnNodes } from '../../../tools/challenge/start-own-nodes.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { commandLines } from '../../helpers/processes.ts';
import { eventually, RAFTKV } from '../../helpers/serve.ts';

const test = suite('processes of own nodes');
const check = process.platform === 'linux' ? test : test.skip;
const PROGRAM = join(import.meta.dirname, '../../helpers/own-node.ts');

/** Starts a shell that waits for the node program. */
const programMarked = (mark: string): string => `sh -c 'node ${PROGRAM} ${mark}; true'`;

/** Counts the running processes whose command line contains the mark. */
const running = (mark: string): number => commandLines().filter(line => line.includes(mark)).length;

const noneLeft = (mark: string): Promise<true> =>
  eventually('the end of all processes', async () => (running(mark) === 0 ? true : undefined));

check('killed, stopped: nothing is left', async () => {
  const mark = `stopped-${process.pid}`;
  const { cluster } = await startOwnNodes({ program: programMarked(mark), nodes: 2 });
  assert.is(running(mark), 4);
  await cluster.kill(0);
  await eventually('the end of a node', async () => (running(mark) === 2 ? true : undefined));
  await cluster.stop();
  assert.is(running(mark), 0);
});

check('also when this program is killed before it can do anything', async () => {
  const mark = `orphan-${process.pid}`;
  const words = [
    'serve',
    '--node',
    programMarked(mark),
    '--nodes',
    '2',
    '--port',
    String(await freePorts(10)),
  ];
  const server = spawn(process.execPath, [RAFTKV, ...words], { stdio: 'ignore' });
  await eventually('both nodes', async () => (running(mark) >= 5 ? true : undefined));
  server.kill('SIGKILL');
  await noneLeft(mark);
});

test.run();
