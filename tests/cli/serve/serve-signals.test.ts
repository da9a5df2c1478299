/** Tests the signals that must not stop a server or open its debugger. */
import { readdirSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { freePorts } from '../../helpers/free-ports.ts';
import { eventually, startServer, workspace } from '../../helpers/serve.ts';

const test = suite('signals of serve');

test('without a terminal SIGHUP is ignored, and SIGUSR1 opens no debugger', async () => {
  const space = workspace(1, await freePorts(10));
  const server = await startServer([space.config, '--memory']);
  try {
    for (const signal of ['SIGUSR1', 'SIGHUP'] as const) {
      server.child.kill(signal);
      await eventually(signal, async () =>
        server.output().includes(`${signal}: ignored`) ? true : undefined,
      );
    }
  } finally {
    assert.is(await server.end('SIGTERM'), 0);
    space.remove();
  }
  assert.not.match(server.output(), /debugger|inspector/i);
});

test('the copy of a signal that npm forwards does not cut the stop short', async () => {
  const space = workspace(3, await freePorts(10));
  const server = await startServer([space.config, '--data', space.data]);
  try {
    // Two pending signals would merge, so the copy follows the handling of the first.
    for (const stream of [server.child.stdout, server.child.stderr])
      stream?.on('data', text => String(text).includes('SIGINT: stopping') && server.child.kill('SIGINT'));
    assert.is(await server.end('SIGINT'), 0, server.output());
    assert.match(server.output(), 'SIGINT: stopping');
    assert.not.ok(readdirSync(space.data).includes('lock'));
  } finally {
    space.remove();
  }
});

test.run();
