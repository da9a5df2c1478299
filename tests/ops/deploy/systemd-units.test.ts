/** Tests that no command-line argument can add a line to a systemd unit. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.ts';
import { DeployError } from '../../../src/ops/deploy/deploy-error.ts';
import { systemdUnit } from '../../../src/ops/deploy/systemd-units.ts';

const test = suite('units for systemd');

const unit = (options: { user?: string; directory?: string; node?: string }): string =>
  systemdUnit({
    config: DEFAULT_CONFIG,
    host: 'one',
    directory: '/srv/raftkv',
    node: '/usr/bin/node',
    entry: 'main.js',
    user: 'raftkv',
    ...options,
  });

test('a line break, or what joins lines, is refused and shown in one line', () => {
  for (const [options, option] of [
    [{ user: 'raftkv\nExecStartPre=/bin/id' }, '--user'],
    [{ user: 'a b' }, '--user'],
    [{ user: 'a\\' }, '--user'],
    [{ directory: '/srv\nUser=root' }, '--dir'],
    [{ directory: '/srv\r' }, '--dir'],
    [{ directory: '/srv\\' }, '--dir'],
    [{ directory: '/srv ' }, '--dir'],
    [{ node: '/usr/bin/node\n' }, '--node'],
  ] as const) {
    try {
      unit(options);
      assert.unreachable(JSON.stringify(options));
    } catch (error) {
      assert.instance(error, DeployError);
      assert.match((error as Error).message, new RegExp(`^${option}: expected .*, found [^\\n]+$`));
    }
  }
});

test('odd names that a unit can hold are held', () => {
  const text = unit({ user: 'svc-raft.kv@host$', directory: '/srv/a b/$x/100%' });
  assert.match(text, /^User=svc-raft\.kv@host\$$/m);
  assert.match(text, /^WorkingDirectory=\/srv\/a b\/\$x\/100%%$/m);
  assert.match(text, /^ReadWritePaths="\/srv\/a b\/\$x\/100%%"$/m);
  assert.match(text, /^ExecStart=\/usr\/bin\/node "\/srv\/a b\/\$\$x\/100%%\/current\/main.js" /m);
});

test.run();
