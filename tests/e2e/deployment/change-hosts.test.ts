/**
 * Runs the commands of the manual under the harness: three hosts grow to five, lose one with its disk, replace it at a new address, change
 * all secrets, and shrink to three.
 *
 * The long form runs the commands as they stand, in network namespaces. The short form uses loopback addresses, and keeps the secrets.
 * Both print the longest pause of the writes in each step. `RAFTKV_MAX_PAUSE_MS` sets a limit for the planned steps.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterClient, connect, plain } from '../../../src/base/client/index.ts';
import { hostRows } from '../../../src/cluster/control/status/host-states.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { isLong } from '../../helpers/long-form.ts';
import { runCommand } from '../../helpers/run-command.ts';
import { eventually, RAFTKV, type Server, startServer } from '../../helpers/serve.ts';
import { enter, isInside, prefixOfHost } from '../../helpers/servers/host-network.ts';

const MANUAL = resolve(import.meta.dirname, '../../../docs/operate');
const MANUAL_SUBNET = '10.0.0';
const SUBNET = isInside() ? MANUAL_SUBNET : '127.0.7';
const PORT = isInside() ? 5001 : await freePorts(1);
const NUMBERS = [1, 2, 3, 4, 5, 6];
const MAX_PAUSE_MS = Number(process.env.RAFTKV_MAX_PAUSE_MS ?? Number.POSITIVE_INFINITY);
/** Guards only against a hang: each of the seven steps may take `HANG_MS`. */
const SCENARIO_LIMIT_MS = 7 * HANG_MS;
const SECRETS = {
  'link-secret': 'the-old-secret-of-the-links',
  password: 'the-old-password',
  'link-secret.new': 'the-new-secret-of-the-links',
  'password.new': 'the-new-password',
};

/** Saves processor time in the short form. */
const FEWER_THREADS = isLong ? [] : ['--threads', 'one'];

const addressOf = (host: number): string => `${SUBNET}.${host}`;

/** Returns the first code block after a heading, in paragraphs. */
function blockOf(page: string, heading: string): readonly string[] {
  const text = readFileSync(join(MANUAL, page), 'utf8');
  const block = /```\w*\n(.*?)```/s.exec(text.slice(text.indexOf(`# ${heading}\n`)))?.[1];
  assert.ok(block, `${page} has commands under "${heading}"`);
  return block.replaceAll(`${MANUAL_SUBNET}.`, `${SUBNET}.`).trim().split('\n\n');
}

/** The machines of the manual. Each has a folder with the config and the secrets. */
class Machines {
  readonly #root = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
  readonly #environment = { ...process.env, PATH: `${this.#root}:${process.env.PATH}` };
  readonly servers = new Map<number, Server>();
  readonly #ended: Server[] = [];

  constructor() {
    const config = blockOf('hosts.md', 'Several hosts').join('\n').replace('5001', String(PORT));
    for (const host of NUMBERS) {
      mkdirSync(this.folder(host));
      for (const [name, text] of Object.entries({ ...SECRETS, 'config.txt': config })) {
        writeFileSync(join(this.folder(host), name), `${text}\n`, { mode: 0o600 });
      }
    }
    writeFileSync(join(this.#root, 'raftkv'), `#!/bin/sh\nexec "${process.execPath}" "${RAFTKV}" "$@"\n`);
    chmodSync(join(this.#root, 'raftkv'), 0o755);
  }

  folder(host: number): string {
    return join(this.#root, String(host));
  }

  shell(host: number, line: string): Promise<string> {
    return runCommand(this.folder(host), [...prefixOfHost(host), 'sh', '-ec', line], this.#environment);
  }

  async start(
    host: number,
    args = ['config.txt', '--host', addressOf(host), '--data', 'data'],
  ): Promise<void> {
    this.servers.set(
      host,
      await startServer([...args, ...FEWER_THREADS], {
        prefix: prefixOfHost(host),
        folder: this.folder(host),
      }),
    );
  }

  /** @param signal null: waits until the server ends by itself */
  async end(host: number, signal: NodeJS.Signals | null): Promise<number | null> {
    const server = this.servers.get(host);
    assert.ok(server);
    const code = await (signal === null ? server.exited : server.end(signal));
    this.servers.delete(host);
    this.#ended.push(server);
    return code;
  }

  /** Runs paragraphs that begin with `# on HOST` or `# on any host`. */
  async follow(paragraphs: readonly string[]): Promise<void> {
    for (const paragraph of paragraphs) {
      const [comment = '', ...lines] = paragraph.split('\n');
      const host = Number(/\.(\d+)$/.exec(comment)?.[1] ?? ANY_HOST);
      for (const line of lines) {
        if (line.startsWith('raftkv serve ')) await this.start(host, line.split(' ').slice(2));
        else await this.shell(host, line);
      }
    }
  }

  async status(): Promise<ClusterStatus> {
    const [password = ''] = readFileSync(join(this.folder(ANY_HOST), 'password'), 'utf8').split('\n');
    const connection = await connect({
      host: addressOf(ANY_HOST),
      port: PORT,
      password,
      timeoutMs: HANG_MS,
    });
    const reply = await connection.command(['RAFT', 'STATUS']).finally(() => connection.close());
    return JSON.parse(String(plain(reply))) as ClusterStatus;
  }

  /** Waits until the list has exactly these hosts, and all of them vote. */
  async haveVoters(...hosts: readonly number[]): Promise<void> {
    const expected = hosts.map(host => `${addressOf(host)} voter`).join();
    await eventually(expected, async () => {
      const rows = hostRows(await this.status()).map(({ name, role }) => `${name} ${role}`);
      return rows.join() === expected || undefined;
    });
  }

  get logs(): string {
    return [...this.#ended, ...this.servers.values()].map(server => server.output()).join('\n----\n');
  }

  async close(): Promise<void> {
    await Promise.all([...this.servers.values()].map(server => server.end('SIGKILL')));
    rmSync(this.#root, { recursive: true, force: true });
  }
}

/** The host that stays from the first step to the last. */
const ANY_HOST = 2;

/** One client that increments a counter during all steps, and moves to another host when its own leaves. */
class Counter {
  #client = Counter.#connect(SECRETS.password);
  #password = SECRETS.password;
  #acknowledged = 0;
  #unknown = 0;
  #writtenAtMs = performance.now();
  #longestPauseMs = 0;
  #isRunning = true;
  readonly #ended = this.#run();
  password = SECRETS.password;

  static #connect(password: string): ClusterClient {
    const nodes = NUMBERS.map(host => ({ host: addressOf(host), port: PORT }));
    return new ClusterClient({ nodes, password, timeoutMs: 3_000, deadlineMs: 3_000 });
  }

  async #run(): Promise<void> {
    while (this.#isRunning) {
      if (this.password !== this.#password) {
        this.#client.close();
        this.#password = this.password;
        this.#client = Counter.#connect(this.password);
      }
      const { kind } = await this.#client.execute(['INCR', 'steps']);
      if (kind === 'ok') {
        this.#acknowledged++;
        this.#longestPauseMs = Math.max(this.#longestPauseMs, performance.now() - this.#writtenAtMs);
        this.#writtenAtMs = performance.now();
      } else if (kind !== 'failed') this.#unknown++;
      await delay(isLong ? 10 : 50);
    }
  }

  /** Returns the longest pause since the last call. */
  takePauseMs(): number {
    const pauseMs = Math.max(this.#longestPauseMs, performance.now() - this.#writtenAtMs);
    this.#longestPauseMs = 0;
    return Math.round(pauseMs);
  }

  async check(): Promise<void> {
    this.#isRunning = false;
    await this.#ended;
    const value = Number(plain(await this.#client.command(['GET', 'steps'])));
    const isRight = value >= this.#acknowledged && value <= this.#acknowledged + this.#unknown;
    assert.ok(
      isRight,
      `${value} after ${this.#acknowledged} acknowledged and ${this.#unknown} unknown increments`,
    );
  }

  close(): void {
    this.#isRunning = false;
    this.#client.close();
  }
}

/** Runs the harness again and again until `work` is done. `work` begins when the first run has written its keys. */
async function underHarness(machines: Machines, password: string, work: () => Promise<void>): Promise<void> {
  const load = isLong ? ['--seconds', '20', '--rate', '300'] : ['--seconds', '8', '--rate', '100'];
  const flags = [...load, '--clients', '6', '--timeout', '2500'];
  const writes = async (): Promise<number> =>
    (await machines.status()).nodes.reduce((sum, node) => sum + node.keys, 0);
  const before = await writes();
  let isDone = false;
  const runs = (async () => {
    while (!isDone) {
      const child = spawn(
        process.execPath,
        [RAFTKV, 'concurrent-test', 'static', '--config', 'config.txt', ...flags],
        {
          cwd: machines.folder(ANY_HOST),
          env: { ...process.env, RAFTKV_PASSWORD: password },
        },
      );
      let output = '';
      for (const stream of [child.stdout, child.stderr]) {
        stream.on('data', (chunk: Buffer) => {
          output += chunk.toString();
        });
      }
      const [code] = await once(child, 'close');
      assert.is(code, 0, output);
      assert.match(output, /Linearizable\s+yes/);
    }
  })();
  const worked = eventually('the load', async () => ((await writes()) > before + 5 ? true : undefined))
    .then(work)
    .finally(() => {
      isDone = true;
    });
  const failure = (await Promise.allSettled([worked, runs])).find(({ status }) => status === 'rejected');
  if (failure?.status === 'rejected') throw failure.reason;
}

async function followManual(machines: Machines, counter: Counter): Promise<void> {
  const step = async (name: string, work: () => Promise<unknown>, limitMs = MAX_PAUSE_MS): Promise<void> => {
    counter.takePauseMs();
    const beganMs = performance.now();
    await work();
    const seconds = Math.round((performance.now() - beganMs) / 1000);
    const pauseMs = counter.takePauseMs();
    process.stdout.write(`${name} took ${seconds} s: the longest pause of the writes was ${pauseMs} ms\n`);
    assert.ok(pauseMs <= limitMs, `${name} paused the writes for ${pauseMs} ms`);
  };
  const follow = (heading: string) => () => machines.follow(blockOf('change-hosts.md', heading));
  const changeSecrets = (number: number): Promise<void> =>
    step(`secrets, step ${number}`, async () => {
      const hosts = [...machines.servers.keys()];
      const commands = blockOf('hosts.md', 'Change the secrets')[number - 1] ?? 'false';
      for (const host of hosts) await machines.shell(host, commands);
      for (const host of hosts) {
        assert.is(await machines.end(host, 'SIGTERM'), 0);
        await machines.start(host);
      }
    });
  const shrink = async (): Promise<void> => {
    await machines.shell(ANY_HOST, 'until raftkv chaos config.txt transfer 0; do :; done');
    await step('remove the leader and a follower', follow('Remove a host'));
    for (const host of [1, 5]) assert.is(await machines.end(host, null), 0);
    await machines.haveVoters(2, 4, 6);
    const listed = await machines.shell(4, 'raftkv hosts config.txt');
    assert.equal(listed.match(/^\d\S+/gm), [2, 4, 6].map(addressOf));
  };

  await underHarness(machines, SECRETS.password, async () => {
    await step('add two hosts', follow('Add a host'));
    await machines.haveVoters(1, 2, 3, 4, 5);
    const lose = async (): Promise<void> => {
      await machines.end(3, 'SIGKILL');
      rmSync(machines.folder(3), { recursive: true });
      await machines.shell(ANY_HOST, 'until raftkv client config.txt put after the-loss; do :; done');
    };
    await step('lose a host', lose, Number.POSITIVE_INFINITY);
    await step('replace it', follow('At a new address'));
    await machines.haveVoters(1, 2, 4, 5, 6);
    await (isLong ? changeSecrets(1) : shrink());
  });
  if (isLong) {
    counter.password = SECRETS['password.new'];
    await underHarness(machines, SECRETS['password.new'], async () => {
      await changeSecrets(2);
      await changeSecrets(3);
      await shrink();
    });
    assert.is(readFileSync(join(machines.folder(4), 'password'), 'utf8').trim(), SECRETS['password.new']);
  }
  await counter.check();
}

async function scenario(): Promise<void> {
  const machines = new Machines();
  let counter: Counter | null = null;
  try {
    await Promise.all([1, 2, 3].map(host => machines.start(host)));
    counter = new Counter();
    await followManual(machines, counter);
  } catch (error) {
    process.stdout.write(`${machines.logs}\n`);
    throw error;
  } finally {
    counter?.close();
    await machines.close();
  }
}

test('three hosts grow to five, replace a lost one, and shrink to three, while the history stays linearizable', async () => {
  const network = { subnet: MANUAL_SUBNET, hosts: NUMBERS.length };
  const ran =
    isLong && !isInside()
      ? enter(fileURLToPath(import.meta.url), SCENARIO_LIMIT_MS, network, 'inherit')
      : null;
  if (ran === null) return scenario();
  assert.is(ran.code, 0);
});

test.run();
