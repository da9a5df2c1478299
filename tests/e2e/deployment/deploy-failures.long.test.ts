/** Fails each remote step of `deploy`, and compares its report with what runs on the host. */
import { existsSync, mkdirSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { PROGRAM_ENTRY } from '../../../src/ops/deploy/program-files.ts';
import { DeployedSite } from '../../helpers/deployed-site.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { eventually } from '../../helpers/serve.ts';

const HOST = '127.0.11.1';
const site = new DeployedSite([HOST], await freePorts(1));
const directory = site.directoryOf(HOST);
let round = 0;
let inForce = 'password-0';

/** Each fault hits one ssh connection. */
const CONNECTION_FAULTS = {
  'is refused': 'exit 255',
  'runs nothing': 'exit 0',
  'ends while its script runs': 'sh -c "$*" | head -n 1; exit 255',
  'loses an answer': `sh -c "$*" | awk '!/^raftkv:/ || seen++'; exit 0`,
};
const COMMANDS = ['cat', 'chmod', 'date', 'ln', 'mkdir', 'mv', 'nohup', 'setsid', 'touch', 'tr', 'wc'];

const failConnection = (number: number, fault: string): void =>
  site.write({
    count: '0',
    login: `n=$(($(cat "$ROOT/count") + 1)); echo $n >"$ROOT/count"; if [ $n = ${number} ]; then ${fault}; fi`,
  });
const connections = (): number => Number(readFileSync(join(site.root, 'count'), 'utf8'));

const failCommand = (name: string): void =>
  site.write({ [`no-${name}/${name}`]: '#!/bin/sh\nexit 1', login: `PATH="$ROOT/no-${name}:$PATH"` });

/** Deploys a new password. A server must serve afterwards, and the report must not claim what has not happened. */
async function deployAndCompare(): Promise<number | null> {
  round += 1;
  const password = `password-${round}`;
  site.write({ password });
  const before = site.pids;
  const { code, said } = await site.deploy();
  inForce = await eventually(
    `a server after: ${said}`,
    async () => (await site.accepted(HOST, [inForce, password]))[0],
  );
  await eventually('ready', async () => existsSync(join(directory, 'run/serve.ready')) || undefined);
  if (code === 0) {
    assert.is(inForce, password, said);
    assert.match(said, `process ${site.pids[0]}`);
  }
  if (!said.includes('restarting')) assert.equal(site.pids, before, said);
  return code;
}

test.before.each(() => site.write({ login: '' }));
test.after(() => site.remove());

test('a directory that cannot be created is named as the cause', async () => {
  site.configure();
  site.write({ password: inForce });
  assert.match(await site.refused('--dir', join(site.root, 'password/below')), /mkdir.*password/);
});

test('a new volume counts as empty, and a login may print half a line', async () => {
  for (const name of ['lost+found', 'data/lost+found']) mkdirSync(join(directory, name), { recursive: true });
  site.write({ login: 'printf welcome' });
  await site.deployed();
  assert.match(await site.deployed('--stop'), 'stopped; its data stays');
  await site.deployed();
});

for (const [name, fault] of Object.entries(CONNECTION_FAULTS)) {
  test(`each connection in turn ${name}`, async () => {
    for (let number = 1; ; number++) {
      failConnection(number, fault);
      const code = await deployAndCompare();
      if (connections() >= number) continue;
      assert.is(code, 0);
      assert.ok(number > 5);
      break;
    }
    failConnection(2, fault);
    await site.refused('--status');
    failConnection(2, fault);
    assert.is((await site.deploy('--stop')).code, 1);
    await site.deployed();
  });
}

for (const name of COMMANDS) {
  test(`${name} fails on the host`, async () => {
    failCommand(name);
    await deployAndCompare();
  });
}

test('a truncated release is copied again, also after a failed upload and a failed tar', async () => {
  truncateSync(join(directory, 'current', PROGRAM_ENTRY));
  failConnection(3, 'head -c 1000 | sh -c "$*"; exit');
  assert.match(await site.refused(), 'cannot fill');
  failCommand('tar');
  assert.match(await site.refused(), 'cannot fill');
  site.write({ login: '' });
  assert.match(await site.deployed(), 'restarted, program');
});

test('a disk that takes no byte prevents a restart, but no stop', async () => {
  site.write({ password: 'for-the-next-start', login: "trap '' XFSZ; ulimit -f 0" });
  assert.match(await site.refused(), 'is its disk full');
  await site.deployed('--status');
  await site.deployed('--stop');
  assert.equal(site.pids, []);
});

test('a server keeps running if it cannot write its ready file', async () => {
  const file = join(directory, 'run/serve.ready');
  site.write({
    'full/nohup': `#!/bin/sh\nln -sf /dev/full '${file}'; exec "$@"`,
    login: 'PATH="$ROOT/full:$PATH"',
  });
  await site.deployed();
  assert.match(await site.deployed('--logs'), /cannot write .*serve\.ready/);
});

test('a password of the login stays in force if the config has none', async () => {
  rmSync(join(site.root, 'password'));
  site.configure({ password_file: '' });
  site.write({ login: 'export RAFTKV_PASSWORD=inherited' });
  await site.deployed();
  assert.equal(await site.accepted(HOST, ['inherited', inForce]), ['inherited']);
});

test('a frozen server is not ready, and is not told to stop', async () => {
  for (const pid of site.pids) process.kill(pid, 'SIGSTOP');
  site.configure({ password_file: '', max_clients: '99' });
  for (const said of await Promise.all([site.refused('--status'), site.refused()]))
    assert.match(said, 'does not answer');
  for (const pid of site.pids) process.kill(pid, 'SIGCONT');
  await site.deployed('--status');
});

test.run();
