/**
 * Tests `raftkv deploy` with a real ssh server on loopback. One command turns an empty directory into a running cluster, a second run
 * changes nothing, and a stop ends the servers. The test also covers what the command must refuse.
 */
import { spawnSync } from 'node:child_process';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../src/base/client/index.ts';
import { deployOver } from '../../helpers/deploy.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { hasProgram, type Ran, raftkv, workspace } from '../../helpers/serve.ts';
import { hasSshServer, SshServer } from '../../helpers/servers/ssh-server.ts';

const test = suite('deploy');
const SSH_PORT = await freePorts(10);
const PORT = await freePorts(10);
const HOSTS = ['127.0.0.2', '127.0.0.3'] as const;
const ADDED_HOST = '127.0.0.4';
/** A host of another config, at which no program listens. */
const ABSENT_HOST = '127.0.0.77';

const check = hasSshServer() ? test : test.skip;
const ssh = new SshServer(SSH_PORT);
const space = workspace(1, PORT, ['password_file: the password']);
/** All hosts share this machine, so each host has a folder with its name. */
const homes = join(space.folder, `o'dd $HOME "dir" %h %`);
const homeOf = (host: string): string => homes.replace('%h', host);

const deployWith = (config: string, ...args: readonly string[]): Promise<Ran> =>
  deployOver(ssh, config, '--dir', homes, ...args);
const deploy = (...args: readonly string[]): Promise<Ran> => deployWith(space.config, ...args);

/** Returns all files below the directory except those that the servers write themselves. */
function contents(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true })
    .map(String)
    .filter(name => !/^(data|run\/serve\.log)|\/dist\/threads$|\.compiled$/.test(name))
    .map(name => `${name} ${statSync(join(folder, name)).mtimeMs}`)
    .sort();
}

async function ask(host: string, ...command: readonly string[]): Promise<string> {
  using client = await connect({ host, port: PORT, timeoutMs: HANG_MS, password: 'secret' });
  const outcome = await client.execute(command);
  return outcome.kind === 'ok' ? String(plain(outcome.reply)) : outcome.error.message;
}

const processesIn = ({ stdout }: Ran): readonly string[] => stdout.match(/process \d+/g) ?? [];

/** Matches the same text for every host, in the order of the config. */
const eachHost = (text: string): RegExp =>
  new RegExp(`^${HOSTS.map(host => `${host}: ${text}\\n`).join('')}$`);

test.before(async () => {
  if (check !== test) return;
  writeFileSync(space.config, readFileSync(space.config, 'utf8').replace('localhost', HOSTS.join(', ')));
  writeFileSync(join(space.folder, 'the password'), 'secret\n');
  await ssh.start(...HOSTS, ADDED_HOST);
});

test.after(async () => {
  if (HOSTS.some(host => existsSync(homeOf(host)))) await deploy('--stop');
  await ssh.stop();
  space.remove();
});

check('a host whose key is not known is not talked to, and a plan changes nothing', async () => {
  const nobody = join(space.folder, 'nobody');
  writeFileSync(nobody, '');
  const interactive = join(space.folder, 'ssh-config');
  writeFileSync(interactive, 'RemoteCommand exec sh -l\nRequestTTY force\n');
  const [stranger, unsafe, plan] = await Promise.all([
    deploy('--known-hosts', nobody, '--only', HOSTS[0]),
    deploy('--ssh-option', 'StrictHostKeyChecking=no'),
    deploy('--dry-run', '--ssh-config', interactive),
  ]);
  assert.is(stranger.code, 1);
  assert.match(stranger.stderr, /127\.0\.0\.2: its host key is not known: check what ssh-keyscan/);
  assert.is(unsafe.code, 2);
  assert.match(unsafe.stderr, /host keys are always checked/);
  assert.is(plan.code, 0, plan.stderr);
  assert.match(plan.stdout, eachHost('would copy program and config and start: .*'));
  assert.not(existsSync(homeOf(HOSTS[0])));
});

check('one command makes a cluster; the same command again changes nothing', async () => {
  const first = await deploy();
  assert.is(first.code, 0, first.stderr);
  assert.match(first.stdout, eachHost('started, program and config copied, .*, ready: .* 2 on 2 hosts, .*'));
  assert.is(await ask(HOSTS[0], 'SET', 'k', 'kept'), 'OK');
  assert.is(await ask(HOSTS[1], 'GET', 'k'), 'kept');
  const secrets = HOSTS.map(host => readFileSync(join(homeOf(host), 'config/link.secret'), 'utf8'));
  assert.match(secrets[0] ?? '', /^[0-9a-f]{64}\n$/);
  assert.is(secrets[1], secrets[0]);
  const files = ['', 'config/config.txt', 'config/the password', 'config/link.secret'];
  const modes = files.map(name => statSync(join(homeOf(HOSTS[1]), name)).mode & 0o777);
  assert.equal(modes, [0o700, 0o600, 0o600, 0o600]);

  // This command loads all others. It works only if the copied program is complete without the packages of this machine.
  const program = join(homeOf(HOSTS[1]), 'bin/raftkv');
  const help = spawnSync(program, ['help', 'all'], { encoding: 'utf8', timeout: HANG_MS });
  assert.is(help.status, 0, help.stderr);

  assert.ok(existsSync(join(homeOf(HOSTS[0]), 'run/cluster-exists')));
  const before = HOSTS.map(host => contents(homeOf(host)));
  const second = await deploy();
  assert.is(second.code, 0, second.stderr);
  assert.match(second.stdout, eachHost('unchanged, .*'));
  assert.is(second.stderr, '');
  assert.equal(processesIn(second), processesIn(first));
  assert.equal(
    HOSTS.map(host => contents(homeOf(host))),
    before,
  );
});

check('another config restarts the servers with it, and their data is still there', async () => {
  appendFileSync(space.config, 'max_key_bytes: 10\n');
  const changed = await deploy('--only', HOSTS[0]);
  assert.is(changed.code, 0, changed.stderr);
  assert.match(changed.stdout, /^127\.0\.0\.2: restarted, config copied, .*\n$/);
  assert.is(await ask(HOSTS[0], 'GET', 'k'), 'kept');
  assert.match(await ask(HOSTS[0], 'SET', 'k'.repeat(11), 'v'), /exceeds the limit of 10 bytes/);
});

check('what runs is told, a foreign directory is left alone, an absent host keeps nobody', async () => {
  const foreign = join(space.folder, 'foreign');
  mkdirSync(foreign);
  writeFileSync(join(foreign, 'thesis.txt'), 'unsaved');
  const several = join(space.folder, 'several.txt');
  const text = readFileSync(space.config, 'utf8');
  writeFileSync(several, text.replace(HOSTS[1], ABSENT_HOST));
  const [logs, refused, partial] = await Promise.all([
    deploy('--logs', '--only', HOSTS[0]),
    deploy('--dir', foreign, '--only', HOSTS[0]),
    deployWith(several, '--status'),
  ]);
  assert.match(logs.stdout, /SIGTERM: stopping/);
  assert.is(refused.code, 1);
  assert.match(refused.stderr, /is not empty and was not made by raftkv deploy: choose another with --dir/);
  assert.equal(readdirSync(foreign), ['thesis.txt']);
  assert.is(partial.code, 1);
  assert.match(partial.stderr, /127\.0\.0\.77: not reachable: .*refused/i);
  assert.match(partial.stderr, /1 of 2 hosts failed/);
  assert.match(partial.stdout, /^127\.0\.0\.2: process \d+/);
});

check(
  'a host that was added is installed and started with the same config, and its full disk holds back a restart',
  async () => {
    const hosts = (...args: readonly string[]): void => {
      const { code, stderr } = raftkv('hosts', space.config, ...args);
      assert.is(code, 0, stderr);
    };
    hosts('add', ADDED_HOST);
    const added = await deploy('--only', ADDED_HOST);
    assert.match(added.stdout, /^127\.0\.0\.4: started, .* 3 on 3 hosts/, added.stderr);
    assert.is(await ask(ADDED_HOST, 'GET', 'k'), 'kept');
    assert.is(processesIn(await deploy('--status')).length, 3);

    const config = readFileSync(space.config, 'utf8');
    writeFileSync(space.config, `${config}# edited\n`);
    await ask(ADDED_HOST, 'CHAOS', 'disk', '2', 'full');
    const refused = await deploy('--only', HOSTS[0], '--within', '5');
    assert.match(refused.stderr, /not restarted, because writes would stop/);
    await ask(ADDED_HOST, 'CHAOS', 'disk', '2', 'ok');
    const restarted = await deploy('--only', HOSTS[0]);
    assert.match(restarted.stdout, /restarted/, restarted.stderr);
    hosts('remove', ADDED_HOST);
  },
);

check('a stop stops, and a second one finds nothing to do', async () => {
  const stopped = await deploy('--stop');
  assert.is(stopped.code, 0, stopped.stderr);
  assert.match(stopped.stdout, eachHost('stopped; its data stays'));
  for (const host of HOSTS) {
    const refused = await connect({ host, port: PORT, timeoutMs: HANG_MS }).catch((error: Error) => error);
    assert.instance(refused, Error);
    assert.ok(existsSync(join(homeOf(host), 'data')));
  }
  const [again, status] = await Promise.all([
    deploy('--stop'),
    deploy('--status', '--only', HOSTS[1], '--json'),
  ]);
  assert.match(again.stdout, eachHost('unchanged: nothing was running'));
  assert.is(status.code, 1);
  const { host, pid } = JSON.parse(status.stdout);
  assert.equal([host, pid], [HOSTS[1], null]);
});

check('a new address is remembered although nothing is copied', async () => {
  const marker = join(homeOf(HOSTS[0]), '.raftkv-deploy');
  const owner = readFileSync(marker, 'utf8');
  writeFileSync(marker, owner.replace(HOSTS[0], ABSENT_HOST));
  const renamed = await deploy('--no-start', '--only', HOSTS[0], '--renamed', `${ABSENT_HOST}=${HOSTS[0]}`);
  assert.is(readFileSync(marker, 'utf8'), owner, renamed.stderr);
});

check('units for systemd are valid where systemd can tell', async () => {
  const units = join(space.folder, 'units');
  const written = await deploy('--write-systemd', units);
  assert.is(written.code, 0, written.stderr);
  const names = HOSTS.map(host => `raftkv-${host}.service`);
  assert.equal(readdirSync(units).sort(), ['.raftkv-written', ...names]);
});

// The previous test writes the units, and needs sshd for that.
(hasProgram('systemd-analyze') ? check : test.skip)('systemd accepts the units', () => {
  const units = join(space.folder, 'units');
  const names = readdirSync(units).filter(name => name.endsWith('.service'));
  const paths = names.map(name => join(units, name));
  const { status, stderr } = spawnSync('systemd-analyze', ['verify', ...paths], { encoding: 'utf8' });
  assert.is(status, 0, stderr);
  for (const name of names) assert.not.match(stderr, name);
});

test.run();
