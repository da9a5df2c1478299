/**
 * Tests that the commands in docs/operate/operations.md do what the page describes.
 *
 * The test runs the text of the page on three hosts with loopback addresses, and replaces only addresses, ports and paths. A small script
 * replaces systemd, and starts the units that `raftkv deploy` writes.
 *
 * @module
 */
import { spawn, spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterClient, plain } from '../../src/base/client/index.ts';
import { DEFAULT_CONFIG } from '../../src/base/config/cluster-config.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { startCluster } from '../../src/index.ts';
import { systemdUnit, unitNameOf } from '../../src/ops/deploy/systemd-units.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { eventually, hasProgram, RAFTKV, type Ran, workspace } from '../helpers/serve.ts';

const test = suite('the page about operations');
const PORT = await freePorts(10);
const METRICS_PORT = await freePorts(10);
const HOSTS = [1, 2, 3];
const PAGE = readFileSync(new URL('../../docs/operate/operations.md', import.meta.url), 'utf8');
const HOSTS_PAGE = readFileSync(new URL('../../docs/operate/change-hosts.md', import.meta.url), 'utf8');

const space = workspace(1, PORT);
const programs = join(space.folder, 'bin');
const backups = join(space.folder, 'backups');
/** The root of the host's file system. */
const rootOf = (host: number): string => join(space.folder, `host-${host}`);
const dataOf = (host: number): string => join(rootOf(host), 'srv/data');
const configOf = (host: number): string => join(rootOf(host), 'srv/config/config.txt');
const serversOf = (host: number): readonly string[] =>
  /^servers: (.*)$/m.exec(readFileSync(configOf(host), 'utf8'))?.[1]?.split(' ') ?? [];
/** A further machine, with a cluster of its own. */
const SINGLE = 4;
const START = 'systemctl start "raftkv-$HOST"';
const STOP = 'systemctl stop "raftkv-$HOST"';
const logOf = (host: number): string => join(space.folder, `host-${host}`, 'log');

/** Runs the unit of the given name on the host whose files are in `ROOT`. */
const SYSTEMCTL = `#!/bin/bash
[ "$1" = daemon-reload ] && exit 0
command=$(sed -n 's/^ExecStart=//p' "$ROOT/units/\${*: -1}.service") || exit 5
case $1 in
  start | enable)
    eval "setsid $command </dev/null >>$ROOT/log 2>&1 &"
    echo $! >"$ROOT/pid" ;;
  stop | disable)
    kill "$(cat "$ROOT/pid")"
    while kill -0 "$(cat "$ROOT/pid")" 2>/dev/null; do sleep 0.1; done
    rm "$ROOT/pid" ;;
esac
`;

function program(name: string, text: string): void {
  writeFileSync(join(programs, name), text);
  chmodSync(join(programs, name), 0o755);
}

test.before(() => {
  for (const folder of [programs, backups]) mkdirSync(folder);
  program('raftkv', `#!/bin/sh\nexec '${process.execPath}' '${RAFTKV}' "$@"\n`);
  program('systemctl', SYSTEMCTL);
  const config = readFileSync(space.config, 'utf8');
  for (const host of [...HOSTS, SINGLE]) {
    const [directory, address] = [join(rootOf(host), 'srv'), `127.0.0.${host}`];
    for (const folder of ['srv/config', 'units']) mkdirSync(join(rootOf(host), folder), { recursive: true });
    symlinkSync(dirname(RAFTKV), join(directory, 'current'));
    writeFileSync(
      configOf(host),
      `${config.replace('localhost', '127.0.0.1 127.0.0.2 127.0.0.3')}metrics_port: ${METRICS_PORT + host}\n`,
    );
    const unit = {
      config: DEFAULT_CONFIG,
      host: address,
      directory,
      node: process.execPath,
      entry: basename(RAFTKV),
      user: null,
    };
    writeFileSync(join(rootOf(host), 'units', unitNameOf(address)), systemdUnit(unit));
  }
});
test.after(async () => {
  for (const host of HOSTS) await onHost(host, STOP);
  space.remove();
});

/** Adapts a command of the page to one of these hosts. */
const meant = (text: string, host: number): string =>
  text
    .replaceAll('10.0.0.', '127.0.0.')
    .replaceAll('10\\.0\\.0\\.', '127\\.0\\.0\\.')
    .replaceAll('10.1.0.', '127.0.1.')
    .replaceAll(':18001', `:${METRICS_PORT + host}`)
    .replaceAll('/etc/systemd/system', join(rootOf(host), 'units'))
    .replaceAll('/srv/raftkv', join(rootOf(host), 'srv'))
    .replaceAll('/backups', backups);

/** Variables for all commands of the present test. */
let variables: NodeJS.ProcessEnv = {};
test.after.each(() => {
  variables = {};
});

async function onHost(host: number, commands: string): Promise<Ran> {
  const env = {
    ...process.env,
    ...variables,
    PATH: `${programs}:${process.env.PATH}`,
    HOST: serversOf(host)[host - 1] ?? '',
    ROOT: rootOf(host),
  };
  // `repair` without `--yes` exits with 1 for a damaged node, so only the last command counts there.
  const child = spawn('bash', [host === SINGLE ? '-uc' : '-euc', meant(commands, host)], {
    env,
    timeout: HANG_MS,
  });
  const said = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) {
    child[name].on('data', (chunk: Buffer) => {
      said[name] += chunk.toString();
    });
  }
  const code = await new Promise<number | null>(resolve => child.once('close', resolve));
  return { code, ...said };
}

const sectionOf = (heading: string): string => {
  const sections = [...PAGE.split(/^## /m), ...HOSTS_PAGE.split(/^###? /m)];
  const section = sections.find(text => text.startsWith(`${heading}\n`));
  assert.ok(section, heading);
  return section;
};

/** `undo.test.ts` runs the commands of the first section in this set. */
const followed = new Set(['Undo a mistake']);

/**
 * Runs the commands below a heading, each on the host that the comment above it names.
 *
 * @param hosts hosts for the commands whose comment names no address
 * @returns the complete output
 */
async function follow(heading: string, hosts: readonly number[] = HOSTS): Promise<string> {
  followed.add(heading);
  let printed = '';
  for (const [, block = ''] of sectionOf(heading).matchAll(/^```sh\n([\s\S]*?)^```$/gm)) {
    assert.ok(block.startsWith('# on '), `${heading}: a block names no host`);
    for (const [, where = '', commands = ''] of block.matchAll(
      /^# on (.+)\n([\s\S]*?)(?=^# on |$(?![\s\S]))/gm,
    )) {
      const one = /^10\.0\.0\.(\d)$/.exec(where)?.[1];
      for (const host of one === undefined ? hosts : [Number(one)]) {
        const ran = await onHost(host, commands);
        assert.is(ran.code, 0, `${heading}, on ${host}: ${ran.stderr}`);
        printed += ran.stdout + ran.stderr;
      }
    }
  }
  return printed;
}

const everyLog = (): string =>
  HOSTS.map(host => (existsSync(logOf(host)) ? readFileSync(logOf(host), 'utf8') : '')).join('\n');

/** Retries a command until the reply is not an error. */
async function ask(...command: readonly string[]): Promise<unknown> {
  const nodes = serversOf(1).map(host => ({ host, port: PORT }));
  try {
    return await eventually(command.join(' '), async () => {
      const client = new ClusterClient({ nodes, timeoutMs: 2_000, deadlineMs: 4_000 });
      const outcome = await client.execute(command).finally(() => client.close());
      return outcome.kind === 'ok' ? { answer: plain(outcome.reply) } : undefined;
    }).then(({ answer }) => answer);
  } catch (error) {
    throw new Error(`${command.join(' ')}: no answer\n${everyLog()}`, { cause: error });
  }
}

const allVote = (): Promise<true> =>
  eventually('all nodes vote', async () => {
    const { nodes, leader } = JSON.parse(String(await ask('RAFT', 'STATUS'))) as ClusterStatus;
    const raft = nodes.find(({ node }) => node === leader)?.raft;
    return raft?.voters.length === 3 && nodes.every(({ state }) => state === 'up' || state === 'removed')
      ? true
      : undefined;
  });

test('a nightly backup, and what was written since is gone after it is restored', async () => {
  await Promise.all(HOSTS.map(host => onHost(host, START)));
  assert.is(await ask('SET', 'k', 'in the backup'), 'OK');
  await allVote();
  // All later procedures must work with this option.
  await follow('Unmounted volumes');
  assert.match(
    await follow('Back up every night'),
    /no problems[\s\S]*standard input: backup of cluster.*\nmemory: .*\nlargest key: .*\nno problems/,
  );
  assert.is(readdirSync(backups).length, 2);
  assert.is(await ask('SET', 'k', 'written later'), 'OK');
  assert.match(await follow('Restore a backup'), /warning: this is a new cluster/);
  assert.is(await ask('GET', 'k'), 'in the backup');
  await allVote();
});

test('an empty host does not join the cluster that it has left', async () => {
  await onHost(3, STOP);
  const [former, before] = [readFileSync(join(dataOf(3), 'cluster.json')), readFileSync(logOf(3), 'utf8')];
  rmSync(dataOf(3), { recursive: true });
  mkdirSync(dataOf(3));
  writeFileSync(join(dataOf(3), 'start-empty'), former);
  await onHost(3, START);
  await eventually('the refusal', async () =>
    readFileSync(logOf(3), 'utf8').includes('which this host has left', before.length) ? true : undefined,
  );
  assert.not(existsSync(join(dataOf(3), 'cluster.json')));
});

test('a host is replaced by an empty one', async () => {
  await onHost(3, STOP);
  rmSync(dataOf(3), { recursive: true });
  await follow('At the same address');
  await allVote();
  assert.match(
    readFileSync(logOf(3), 'utf8'),
    /there was no data in .*: the nodes of 127\.0\.0\.3 join cluster/,
  );
});

test('the commands for a full disk show the nodes and their files', async () => {
  // The status of the host that was just replaced reaches the first host a moment after that host can vote.
  const deadline = performance.now() + HANG_MS;
  let shown = '';
  do shown = await follow('Full disk');
  while (!shown.includes('3 of 3 up') && performance.now() < deadline);
  assert.match(shown, /3 of 3 up[\s\S]*node-0: incarnation/, shown);
});

const withCurl = hasProgram('curl') ? test : test.skip;
withCurl('health and liveness', async () => {
  assert.match(await follow('Health checks'), /"status":"ok".*\n.*"status":"alive"/);
});

test('a host that is left goes on with its data, and old members are not let in', async () => {
  assert.is(await ask('SET', 'k', 'on all hosts'), 'OK');
  await allVote();
  await eventually('the entry on every host', async () => {
    const { nodes } = JSON.parse(String(await ask('RAFT', 'STATUS'))) as ClusterStatus;
    return new Set(nodes.map(({ raft }) => raft?.applied)).size === 1 ? true : undefined;
  });
  for (const lost of [1, 3]) await onHost(lost, STOP);
  const printed = await follow('Lose a majority', [2]);
  assert.match(printed, /warning: 1 of 3 members are here/);
  assert.is(await ask('GET', 'k'), 'on all hosts');
  assert.is(await ask('SET', 'k', 'by the new cluster'), 'OK');
  // The first host returns with its old data.
  await onHost(1, START);
  await eventually('the refusal', async () =>
    /belongs to cluster .*, not to/.test(everyLog()) ? true : undefined,
  );
  assert.is(await ask('GET', 'k'), 'by the new cluster');
  await onHost(1, STOP);
  for (const lost of [1, 3]) {
    rmSync(dataOf(lost), { recursive: true });
    mkdirSync(dataOf(lost));
    writeFileSync(join(dataOf(lost), 'start-empty'), '');
    await onHost(lost, START);
  }
  await allVote();
  assert.is(await ask('GET', 'k'), 'by the new cluster');
});

test('a node is added and removed', async () => {
  await follow('Add or remove a node');
  await allVote();
  assert.is((JSON.parse(String(await ask('RAFT', 'STATUS'))) as ClusterStatus).nodes[3]?.state, 'removed');
});

test('all hosts move to new addresses with their data', async () => {
  await follow('Move to new addresses');
  assert.match(readFileSync(configOf(1), 'utf8'), /^servers: 127\.0\.1\.1 /m);
  assert.is(await ask('GET', 'k'), 'by the new cluster');
  await allVote();
});

const withLogrotate = hasProgram('logrotate') ? test : test.skip;
withLogrotate('the log is emptied in place, and the server goes on writing there', async () => {
  const [, settings = ''] = /^```text\n([\s\S]*?)^```$/m.exec(sectionOf('Log rotation')) ?? [];
  const file = join(space.folder, 'logrotate.conf');
  writeFileSync(file, settings.replace(/^\S+/, logOf(2)), { mode: 0o644 });
  const before = readFileSync(logOf(2), 'utf8');
  assert.match(before, /SIGTERM: stopping/);
  const ran = spawnSync('logrotate', ['--force', '--state', join(space.folder, 'state'), file]);
  assert.is(ran.status, 0, String(ran.stderr));
  await onHost(2, STOP);
  // The server may log at any moment, so the new file is not necessarily empty before the stop.
  const after = readFileSync(logOf(2), 'utf8');
  assert.is(after.match(/^\d{4}-\d\d-\d\dT[\d:.]+Z SIGTERM: stopping$/gm)?.length, 1);
  assert.not.ok(after.includes('\0'), 'the server writes at the start of the emptied file');
  await onHost(2, START);
});

test('a damaged node is rebuilt', async () => {
  const restored = await onHost(
    SINGLE,
    'raftkv restore /backups/raftkv-*.backup --data /srv/raftkv/data --nodes 3',
  );
  assert.is(restored.code, 0, restored.stderr);
  writeFileSync(join(dataOf(SINGLE), 'node-2', 'meta'), 'damaged');
  await follow('Repair a damaged node', [SINGLE]);
  assert.ok(readdirSync(dataOf(SINGLE)).some(name => name.startsWith('node-2.damaged-')));
});

test('an entry that crashes every node is left out', async () => {
  rmSync(dataOf(SINGLE), { recursive: true });
  const config = { electionTimeoutMinMs: 1_000, electionTimeoutMaxMs: 2_000 };
  const cluster = await startCluster({ nodes: 1, dataDirectory: dataOf(SINGLE), config });
  try {
    // The page names entry 41.
    for (let index = 0; index < 40;) index = (await cluster.command(['SET', 'k', 'kept'])).index ?? 0;
    const { index } = await cluster.command(['EVAL', "redis.call('del', 'k') return math.sqrt(42)", '0']);
    assert.is(index, 41);
  } finally {
    await cluster.stop();
  }
  const bug = join(space.folder, 'bug.cjs');
  writeFileSync(
    bug,
    "const { sqrt } = Math; Math.sqrt = x => { if (x === 42) throw new Error('planted'); return sqrt(x); };",
  );
  variables = { NODE_OPTIONS: `--require "${bug}"` };
  const printed = await follow('An entry crashes every node', [SINGLE]);
  assert.match(
    printed,
    /entry 41 cannot be applied: planted[\s\S]*rescued\.backup: 1 key [\s\S]*left out entry 41/,
  );
});

test('every section with commands was followed', () => {
  const withCommands = PAGE.split(/^## /m).filter(section => /^```sh$|^(raftkv|systemctl) /m.test(section));
  const left = withCommands
    .map(section => section.split('\n', 1)[0] ?? '')
    .filter(heading => !followed.has(heading));
  assert.equal(left, hasProgram('curl') ? [] : ['Health checks']);
});

test.run();
