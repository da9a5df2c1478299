/** @module Tests a process whose clients want more file descriptors than it may open. */
import * as assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { test } from 'uvu';
import { hasProc, listProc } from '../../src/base/system/proc-files.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { eventually, LASTING_LEADER, PATIENT_REQUESTS, startServer, workspace } from '../helpers/serve.ts';

const FILES = 256;
const UNDER_LIMIT = ['-c', `ulimit -n ${FILES}; exec "$@"`, 'sh'];
const onLinux = hasProc() ? test : test.skip;

async function ask(socket: Socket, line: string): Promise<string> {
  socket.write(`${line}\r\n`);
  return String(await once(socket, 'data'));
}

onLinux('surplus clients are refused, and the nodes can still take snapshots and restart', async () => {
  const port = await freePorts(4);
  const place = workspace(3, port, [...LASTING_LEADER, PATIENT_REQUESTS, `control_port: ${port + 3}`]);
  const server = await startServer([place.config, '--data', place.data], { prefix: ['sh', ...UNDER_LIMIT] });
  const sockets: Socket[] = [];
  const open = (offset: number): Socket => {
    const socket = connect(port + offset, '127.0.0.1').on('error', () => {});
    sockets.push(socket);
    return socket;
  };
  try {
    const writer = open(0);
    assert.match(await ask(writer, 'config get maxclients'), /\b192\b/);
    assert.match(await ask(writer, 'config set maxclients 1000'), /at most 192 clients/);
    const replies = new Set<string>();
    for (let count = 0; count < FILES; count++) replies.add(await ask(open(count % 3), 'ping'));
    assert.deepEqual([...replies], ['+PONG\r\n', '-ERR max number of clients reached\r\n']);
    assert.ok(listProc(`${server.child.pid}/fd`).length < FILES - 50);
    assert.equal(await ask(writer, 'incr n'), ':1\r\n');
    const operator = open(3);
    for (const line of ['snapshot 0', 'restart 1'])
      assert.match(await ask(operator, `chaos ${line}`), /^[^-]/);
    assert.equal(await ask(writer, 'incr n'), ':2\r\n');
    const lowered = /lowered max_clients from 10000 to 192/;
    await eventually('the line in the log', async () => lowered.exec(server.output()) ?? undefined);
    assert.doesNotMatch(server.output(), /EMFILE/);
  } finally {
    for (const socket of sockets) socket.destroy();
    await server.end('SIGKILL');
    place.remove();
  }
});

onLinux('a measurement of the memory keeps its last value while no file can be opened', () => {
  const program = `
    import { openSync, writeSync } from 'node:fs';
    import { anonymousBytes, memoryUsage } from '${new URL('../../src/base/system/this-process.ts', import.meta.url).href}';
    const measure = () => String([anonymousBytes(), memoryUsage().rss]);
    const before = measure();
    try { for (;;) openSync('/dev/null'); } catch {}
    writeSync(1, String(measure() === before));`;
  const ran = spawnSync('sh', [...UNDER_LIMIT, process.execPath, '--input-type=module', '-e', program]);
  assert.equal(String(ran.stdout), 'true', String(ran.stderr));
});

test.run();
