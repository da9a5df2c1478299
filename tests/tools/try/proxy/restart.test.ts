/**
 * Tests that the gateway restarts the server behind it with the command of the user.
 *
 * @module
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { type RunningTarget, startTarget } from '../../../../tools/try/proxy/start-target.ts';
import { isRedisInstalled } from '../../../store/kv/redis-process.ts';
import { freePort } from './redis-setup.ts';

const test = suite('a server with a restart command');

if (isRedisInstalled()) {
  const directory = mkdtempSync(join(tmpdir(), 'raftkv-restart-'));
  let running: RunningTarget | null = null;
  const pid = (): number => Number(readFileSync(join(directory, 'pid'), 'utf8'));
  const say = async (line: string): Promise<string> =>
    (await running?.cluster.execute(line))?.text ?? 'not started';

  test.after(async () => {
    await running?.cluster.stop();
    process.kill(pid(), 'SIGKILL');
    rmSync(directory, { recursive: true });
  });

  test('it is killed and revived; a command that fails is reported', async () => {
    const port = await freePort();
    const start = `redis-server --port ${port} --save '' --dir ${directory} --pidfile ${directory}/pid --daemonize yes`;
    const { runRestart } = await import('../../../../tools/try/proxy/target-runtime.ts');
    await runRestart(start);
    const target = { host: '127.0.0.1', port };
    for (let up = false; !up;)
      up = await startTarget({ target })
        .then(({ cluster }) => cluster.stop())
        .then(
          () => true,
          () => false,
        );
    // A killed server keeps its port until it is scheduled again.
    const untilGone = `while redis-cli -p ${port} ping >/dev/null 2>&1; do :; done`;
    running = await startTarget({
      target,
      restartCommand: `[ ! -e ${directory}/broken ] || { echo no more; exit 1; }; kill -9 $(cat ${directory}/pid); ${untilGone}; ${start}`,
    });
    const before = pid();
    assert.is(await say('put a 1'), 'OK');
    assert.match(await say('partition leader'), /: it has no links to other nodes; /);
    assert.match(await say('edit 0 1 0.5'), /: it has no links to other nodes; /);
    assert.is(await say('restart 0'), 'restarted: 0');
    assert.is.not(pid(), before);
    assert.is(await say('get a'), '(nil)', 'the server kept nothing');
    await runRestart(`touch ${directory}/broken`);
    assert.match(await say('restart 0'), /the restart command .*no more/);
  });
} else {
  test.skip('redis-server is not installed', () => undefined);
}

test.run();
