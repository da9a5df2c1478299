/**
 * Runs the manual's recipes for new secrets, a restore and a lost majority, after all first hosts have been replaced. No config is updated.
 *
 * `deploy` starts the servers in one run, and a script in place of systemd in the other. A script in place of ssh runs its commands here.
 *
 * @module
 */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterClient, plain } from '../../../src/base/client/index.ts';
import { hostRows } from '../../../src/cluster/control/status/host-states.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { runCommand } from '../../helpers/run-command.ts';
import { eventually, RAFTKV } from '../../helpers/serve.ts';

const PORT = await freePorts(1);
const FIRST = [1, 2, 3].map(host => `127.0.9.${host}`);
const [D, E, F] = ['127.0.9.4', '127.0.9.5', '127.0.9.6'] as const;
const LATER = [D, E, F];
const [OLD_PASSWORD, NEW_PASSWORD] = ['the-old-password', 'the-new-password'];

const SSH = '#!/bin/sh\nwhile [ "$1" != -- ]; do shift; done; shift 2; exec sh -c "$*"\n';
/** Keeps the process id where `deploy` keeps its own. */
const SYSTEMCTL = `#!/bin/bash
run=$ROOT/\${2#raftkv-}/run
case $1 in
  start)
    : >$run/serve.log
    eval "setsid $(sed -n 's/^ExecStart=//p' "$ROOT/units/$2.service") </dev/null >>$run/serve.log 2>&1 &"
    echo $! >$run/serve.pid ;;
  stop)
    kill $(cat $run/serve.pid)
    while kill -0 $(cat $run/serve.pid) 2>/dev/null; do sleep 0.1; done
    rm $run/serve.pid ;;
esac
`;

/** Returns the paragraphs of all shell blocks in a section of the manual. */
function recipe(page: string, heading: string): readonly string[] {
  const text = readFileSync(new URL(`../../../docs/operate/${page}`, import.meta.url), 'utf8');
  const section = text.split(/^## /m).find(part => part.startsWith(`${heading}\n`)) ?? '';
  const paragraphs = [...section.matchAll(/^```sh\n(.*?)^```$/gms)].flatMap(([, block = '']) =>
    block.trim().split('\n\n'),
  );
  assert.ok(paragraphs.length > 0, heading);
  return paragraphs;
}

class Site {
  readonly root = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
  readonly usesDeploy: boolean;
  password = OLD_PASSWORD;

  constructor(usesDeploy: boolean) {
    this.usesDeploy = usesDeploy;
    for (const folder of ['bin', 'backups']) mkdirSync(join(this.root, folder));
    const programs = {
      ssh: SSH,
      systemctl: SYSTEMCTL,
      raftkv: `#!/bin/sh\nexec '${process.execPath}' '${RAFTKV}' "$@"\n`,
    };
    for (const [name, text] of Object.entries(programs))
      writeFileSync(join(this.root, 'bin', name), text, { mode: 0o755 });
    const config = [
      `servers: ${FIRST.join(' ')}`,
      'num_of_nodes_in_each_aws: 1',
      `port_start: ${PORT}`,
      'heartbeat_timeout: 0.1',
      'election_timeout_start: 1',
      'election_timeout_end: 2',
      'link_secret_file: link-secret',
      'password_file: password',
    ];
    this.write(this.root, {
      'config.txt': config.join('\n'),
      'link-secret': 'the-old-secret-of-the-links',
      password: OLD_PASSWORD,
    });
  }

  write(folder: string, files: Readonly<Record<string, string>>): void {
    for (const [name, text] of Object.entries(files))
      writeFileSync(join(folder, name), `${text}\n`, { mode: 0o600 });
  }

  shell(commands: string, host = '', folder = this.root): Promise<string> {
    const environment = {
      ...process.env,
      PATH: `${this.root}/bin:${process.env.PATH}`,
      ROOT: this.root,
      HOST: host,
    };
    const meant = commands
      .replaceAll('/srv/raftkv', join(this.root, host))
      .replaceAll('/backups', join(this.root, 'backups'));
    return runCommand(folder, ['bash', '-euc', `exec 2>&1\n${meant}`], environment);
  }

  deploy(flags = ''): Promise<string> {
    return this.shell(
      `raftkv deploy config.txt --dir "$ROOT/%h" --node '${process.execPath}' --within 120 ${flags}`,
    );
  }

  /** Installs and starts the hosts that are new in the list. */
  async install(hosts: readonly string[]): Promise<void> {
    await this.deploy(this.usesDeploy ? '' : '--no-start');
    if (this.usesDeploy) return;
    await this.deploy('--write-systemd units');
    await this.systemctl('start', hosts);
  }

  async systemctl(verb: string, hosts: readonly string[]): Promise<void> {
    await Promise.all(hosts.map(host => this.shell(`systemctl ${verb} "raftkv-$HOST"`, host)));
  }

  /** Runs a recipe of the page about operations. The first of the hosts takes the steps of a single host. */
  async follow(heading: string, hosts: readonly string[]): Promise<string> {
    const only = hosts.length === LATER.length ? '' : `--only ${hosts.join(' ')}`;
    let printed = '';
    for (const paragraph of recipe('operations.md', heading)) {
      const verb = this.usesDeploy ? /^systemctl (\w+)/m.exec(paragraph)?.[1] : undefined;
      if (verb !== undefined) await this.deploy(`${verb === 'stop' ? '--stop' : ''} ${only}`);
      const commands = verb === undefined ? paragraph : paragraph.replace(/^systemctl .*$/m, '');
      for (const host of paragraph.startsWith('# on every') ? hosts : hosts.slice(0, 1))
        printed += await this.shell(commands, host);
    }
    return printed;
  }

  async ask(host: string, ...words: readonly string[]): Promise<unknown> {
    const { answer } = await eventually(`${words.join(' ')} at ${host}`, async () => {
      const client = new ClusterClient({
        nodes: [{ host, port: PORT }],
        password: this.password,
        timeoutMs: HANG_MS,
        deadlineMs: HANG_MS,
      });
      const outcome = await client.execute(words).finally(() => client.close());
      return outcome.kind === 'ok' ? { answer: plain(outcome.reply) } : undefined;
    });
    return answer;
  }

  /** Waits until exactly these hosts vote and can serve. */
  async serves(hosts: readonly string[]): Promise<void> {
    await eventually(`${hosts.join(', ')} serve`, async () => {
      const rows = hostRows(
        JSON.parse(String(await this.ask(hosts[0] ?? '', 'RAFT', 'STATUS'))) as ClusterStatus,
      );
      return (
        rows.flatMap(({ name, servingVoters }) => (servingVoters > 0 ? [name] : [])).join() ===
          hosts.join() || undefined
      );
    });
  }

  /** Ends a server that this test has started. */
  kill(host: string): void {
    const file = join(this.root, host, 'run/serve.pid');
    if (!existsSync(file)) return;
    const pid = Number(readFileSync(file, 'utf8'));
    rmSync(file);
    const commandLine = `/proc/${pid}/cmdline`;
    if (existsSync(commandLine) && readFileSync(commandLine, 'utf8').includes(this.root))
      process.kill(pid, 'SIGKILL');
  }

  get logs(): string {
    const files = [...FIRST, ...LATER].map(host => join(this.root, host, 'run/serve.log'));
    return files.map(file => (existsSync(file) ? `${file}\n${readFileSync(file, 'utf8')}` : '')).join('\n');
  }
}

async function replaceFirstHosts(site: Site): Promise<void> {
  await site.install(FIRST);
  await site.serves(FIRST);
  for (const host of LATER) await site.shell(`raftkv hosts config.txt add ${host}`);
  await site.install(LATER);
  await site.serves([...FIRST, ...LATER]);
  for (const host of FIRST) await site.ask(D, 'CHAOS', 'host', 'remove', host);
  await site.serves(LATER);
  rmSync(join(site.root, 'units'), { recursive: true, force: true });
  assert.match(
    await site.deploy('--write-systemd units'),
    `the hosts of the cluster are ${LATER.join(', ')}`,
  );
  assert.equal(
    readdirSync(join(site.root, 'units')).filter(name => name.endsWith('.service')),
    LATER.map(host => `raftkv-${host}.service`),
  );
}

async function changeSecrets(site: Site): Promise<void> {
  const folders = site.usesDeploy ? [site.root] : LATER.map(host => join(site.root, host, 'config'));
  for (const folder of folders)
    site.write(folder, { 'link-secret.new': 'the-new-secret-of-the-links', 'password.new': NEW_PASSWORD });
  for (const [number, step] of recipe('hosts.md', 'Change the secrets').entries()) {
    if (number > 0) site.password = NEW_PASSWORD;
    for (const folder of folders) await site.shell(step, '', folder);
    if (site.usesDeploy) assert.is((await site.deploy()).match(/: restarted/g)?.length, LATER.length);
    for (const host of site.usesDeploy ? [] : LATER) {
      await site.systemctl('stop', [host]);
      await site.systemctl('start', [host]);
      await site.serves(LATER);
    }
    process.stdout.write(`the secrets are at step ${number + 1}\n`);
  }
  for (const host of LATER) {
    const old = new ClusterClient({
      nodes: [{ host, port: PORT }],
      password: OLD_PASSWORD,
      timeoutMs: 10_000,
      deadlineMs: 10_000,
    });
    assert.match(
      JSON.stringify(
        await old
          .command(['PING'])
          .catch(String)
          .finally(() => old.close()),
      ),
      'WRONGPASS',
    );
  }
  if (!site.usesDeploy)
    assert.match(await site.deploy(`--no-start --only ${D} || true`), 'were edited on this host');
}

/** A sick host is not "unchanged", and no healthy one stops before it. */
async function deployBesideSickHost(site: Site): Promise<void> {
  const { nodes } = JSON.parse(String(await site.ask(D, 'RAFT', 'STATUS'))) as ClusterStatus;
  const sick = nodes.find(({ host, state }) => host === F && state === 'up')?.node;
  await site.ask(D, 'CHAOS', 'kill', String(sick));
  await site.serves([D, E]);
  assert.match(
    await site.deploy('|| echo failed'),
    new RegExp(`${F}: .* cannot serve: node ${sick} is down.*failed`, 's'),
  );
  await site.shell('echo "# edited" >>config.txt');
  assert.match(await site.deploy(`--only ${D} || true`), 'not restarted, because writes would stop');
  assert.equal((await site.deploy()).match(/^\S+(?=: restarting)/gm), [F, D, E]);
}

async function recover(site: Site): Promise<void> {
  await site.ask(D, 'SET', 'key', 'in the backup');
  await site.shell(
    `RAFTKV_PASSWORD=${site.password} raftkv backup "/backups/raftkv-$(date +%F).backup" --connect ${D}:${PORT}`,
  );
  await site.ask(D, 'SET', 'key', 'later');
  assert.match(
    await site.follow('Restore a backup', LATER),
    `gets the hosts ${LATER.join(', ')}, as in start-empty`,
  );
  await site.serves(LATER);
  assert.is(await site.ask(F, 'GET', 'key'), 'in the backup');
  process.stdout.write('the backup is restored\n');

  await site.ask(E, 'SET', 'key', 'before the loss');
  for (const host of [D, F]) site.kill(host);
  await site.follow('Lose a majority', [E]);
  assert.is(await site.ask(E, 'GET', 'key'), 'before the loss');
  if (site.usesDeploy) assert.match(await site.deploy('|| true'), 'the data of different clusters');
  for (const host of [D, F]) rmSync(join(site.root, host, 'data'), { recursive: true });
  await (site.usesDeploy ? site.deploy(`--only ${LATER.join(' ')}`) : site.systemctl('start', [D, F]));
  await site.serves(LATER);
  assert.is(await site.ask(F, 'GET', 'key'), 'before the loss');
}

for (const usesDeploy of [true, false]) {
  test(`the recipes work on the later hosts, ${usesDeploy ? 'with deploy' : 'with systemd'}`, async () => {
    const site = new Site(usesDeploy);
    try {
      await replaceFirstHosts(site);
      await changeSecrets(site);
      if (usesDeploy) await deployBesideSickHost(site);
      await recover(site);
    } catch (error) {
      process.stdout.write(site.logs);
      throw error;
    } finally {
      for (const host of [...FIRST, ...LATER]) site.kill(host);
      rmSync(site.root, { recursive: true, force: true });
    }
  });
}

test.run();
