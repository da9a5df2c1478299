/**
 * Tests that the output of `raftkv deploy --write-container` can be built and run. A container engine may be missing, so the test executes
 * the Dockerfile line by line in a temporary copy of this machine's root directory.
 *
 * @module
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parse } from 'yaml';
import { connect } from '../../../src/base/client/index.js';
import { readProc } from '../../../src/base/system/proc-files.js';
import { freePorts } from '../../helpers/free-ports.js';
import { HANG_MS } from '../../helpers/hang-limit.js';
import { eventually, raftkv, workspace } from '../../helpers/serve.js';

const test = suite('container');
const PORT = await freePorts(10);
const USER_ID = 1000;

/** Beginning of a script that switches to the new root directory. All changes there are kept in memory. */
const NEW_ROOT = `set -e
mount -t tmpfs none "$SCRATCH"
cd "$SCRATCH" && mkdir upper work root
mount -t overlay overlay -o lowerdir=/,upperdir=upper,workdir=work root
mount --rbind /dev root/dev && mount -t proc proc root/proc
echo 'node:x:${USER_ID}:${USER_ID}::/tmp:/bin/sh' >> root/etc/passwd && echo 'node:x:${USER_ID}:' >> root/etc/group
`;

/** The program that the image starts has process ID 1, as in a container. */
const inNamespace = ['-m', '-p', '-f', 'sh'];
const scratch = workspace(1, PORT);
const canMount = (): boolean => {
  const script = `${NEW_ROOT}chroot root true`;
  const { status } = spawnSync('unshare', [...inNamespace, '-c', script], { env: environment() });
  if (status !== 0) process.stdout.write('skipped: needs to mount file systems in a namespace of its own\n');
  return status === 0;
};

function environment(): NodeJS.ProcessEnv {
  const folder = join(scratch.folder, 'scratch');
  mkdirSync(folder, { recursive: true });
  return { PATH: process.env.PATH, SCRATCH: folder };
}

/** Converts the lines of a Dockerfile to shell commands outside the new root. The program of `CMD` replaces the shell. */
function scriptOf(dockerfile: string, context: string): string {
  const variables: string[] = [];
  let user = '0';
  const inside = (command: string): string => {
    const account = `--reuid ${user} --regid ${user} --clear-groups`;
    return `env ${variables.join(' ')} chroot root setpriv ${account} sh -c ${quoted(`cd /; ${command}`)}`;
  };
  const commands = dockerfile.split('\n').map(line => {
    const [, instruction = '', rest = ''] = /^([A-Z]+) (.*)$/.exec(line) ?? [];
    const [from = '', to = ''] = rest.replace(/^--chown=\S+ /, '').split(' ');
    switch (instruction) {
      case 'ADD':
        return `mkdir -p root${to} && tar xzf ${quoted(join(context, from))} -C root${to}`;
      case 'COPY':
        return `mkdir -p root${to} && cp -r ${quoted(context)}/${from}. root${to} && chown -R ${USER_ID}:${USER_ID} root${to}`;
      case 'RUN':
        return inside(rest);
      case 'USER':
        user = String(USER_ID);
        return '';
      case 'ENV':
        variables.push(rest);
        return '';
      case 'CMD':
        return `exec ${inside(rest)}`;
      default:
        assert.match(instruction, /^(FROM|VOLUME|EXPOSE|STOPSIGNAL|HEALTHCHECK|)$/);
        return '';
    }
  });
  return NEW_ROOT + commands.filter(Boolean).join('\n');
}

const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

const check = process.platform === 'linux' && canMount() ? test : test.skip;

test.after(() => scratch.remove());

check('the image of a single host is built, serves, is healthy and stops cleanly', async () => {
  const image = join(scratch.folder, 'image');
  const written = raftkv('deploy', scratch.config, '--write-container', image);
  assert.is(written.code, 0, written.stderr);
  const dockerfile = readFileSync(join(image, 'Dockerfile'), 'utf8');
  const script = join(scratch.folder, 'build.sh');
  writeFileSync(script, scriptOf(dockerfile, image));
  const container = spawn('unshare', [...inNamespace, script], { env: environment() });
  let output = '';
  for (const stream of [container.stdout, container.stderr]) stream.on('data', chunk => (output += chunk));
  const ended = once(container, 'close');
  try {
    await eventually('a node that is ready', async () => {
      assert.is(container.exitCode, null, output);
      return /^ready/m.test(output) || undefined;
    });
    const client = await connect({ host: '127.0.0.1', port: PORT, timeoutMs: HANG_MS });
    assert.is((await client.execute(['SET', 'k', 'v'])).kind, 'ok');
    client.close();
    const [, health = '[]'] = /^HEALTHCHECK .* CMD (\[.*\])$/m.exec(dockerfile) ?? [];
    const [, ...args] = JSON.parse(health) as readonly string[];
    const env = { ...process.env, RAFTKV_HOST: 'localhost' };
    assert.is(spawnSync(process.execPath, args, { env, timeout: HANG_MS }).status, 0);
  } finally {
    // A container that has ended by itself has no process left.
    const first = Number(readProc(`${container.pid}/task/${container.pid}/children`));
    if (first > 0) process.kill(first, 'SIGTERM');
    await ended;
  }
  assert.match(output, /SIGTERM: stopping/);
});

test('the compose file runs that image on the host’s network, with a volume for the data', () => {
  const image = join(scratch.folder, 'composed');
  assert.is(raftkv('deploy', scratch.config, '--write-container', image).code, 0);
  const { services, volumes } = parse(readFileSync(join(image, 'compose.yaml'), 'utf8'));
  assert.equal(Object.keys(services), ['raftkv']);
  const { build, network_mode, environment: set, volumes: mounts } = services.raftkv;
  assert.equal([build, network_mode], ['.', 'host']);
  assert.is(set.RAFTKV_HOST, `\${RAFTKV_HOST:-localhost}`);
  assert.equal(mounts, [`${Object.keys(volumes)[0]}:/data`]);
});

test.run();
