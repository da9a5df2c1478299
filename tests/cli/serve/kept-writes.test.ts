/** Tests for each engine of `serve` that writes survive a restart unless `--memory` is given, and that the server says which holds. */
import { execFileSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../src/base/client/index.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { hasProgram, PATIENT_REQUESTS, raftkv, startServer, workspace } from '../../helpers/serve.ts';

const test = suite('kept writes');
const PORT = await freePorts(3);
const ETCD = ['--engine', 'etcd', '--spawn', '1'];
const hasEtcd = hasProgram('etcd');

for (const flags of [[], ['--memory'], ETCD, [...ETCD, '--memory']]) {
  const isKept = !flags.includes('--memory');
  (hasEtcd || !flags.includes('etcd') ? test : test.skip)(`serve ${flags.join(' ')}`, async () => {
    const { config, folder, remove } = workspace(1, PORT, [PATIENT_REQUESTS]);
    const session = async (...lines: readonly string[]): Promise<readonly string[]> => {
      await using server = await startServer([config, ...flags], { folder });
      // A member of etcd serves its data to everyone who reaches one of its ports.
      if (flags.includes('etcd')) {
        const members = execFileSync('ps', ['-o', 'args=', '--ppid', `${server.child.pid}`]).toString();
        assert.equal(members.match(/(?<=--listen-\w+-urls=)\S+/g), ['unix://client:0', 'unix://peer:0']);
      }
      const client = await connect({ host: '127.0.0.1', port: PORT, timeoutMs: HANG_MS });
      const replies = await Promise.all(lines.map(line => client.command(line.split(' '))));
      client.close();
      return replies.map(reply => String(plain(reply)));
    };
    try {
      const [, setting, info = ''] = await session('set k v', 'config get appendonly', 'info persistence');
      assert.is(setting, `appendonly,${isKept ? 'yes' : 'no'}`);
      assert.match(info, `aof_enabled:${Number(isKept)}`);
      if (!isKept)
        for (const line of ['save', 'config set appendonly yes'])
          assert.match(await session(line).then(String, String), 'keeps nothing on disk');
      assert.equal(await session('get k'), [isKept ? 'v' : 'null']);
      if (flags === ETCD)
        assert.match(
          raftkv('serve', config, '--data', `${folder}/raftkv-data`).stderr,
          'has the data of etcd',
        );
    } finally {
      remove();
    }
  });
}

test.run();
