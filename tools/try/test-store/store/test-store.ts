/**
 * The store behind `raftkv-tui/test`: an in-memory cluster that can be reset, with the faults that a test can cause.
 *
 * @module
 */

import { parseRedisUrl } from '../../../../src/base/addresses/redis-url.ts';
import { checkNobodyAccepts } from '../../../../src/base/client/taken-ports.ts';
import { credentialsFor } from '../../../../src/base/console/store-credentials.ts';
import { healActions } from '../../../../src/cluster/common/actions/heal-node.ts';
import { ControlError } from '../../../../src/cluster/common/rpc/control-error.ts';
import type { ClientBoard } from '../../../../src/cluster/control/clients/client-board.ts';
import type { CommandResult } from '../../../../src/cluster/control/handle.ts';
import { resolveOptions } from '../../../../src/cluster/library/cluster-options.ts';
import { LOCAL_CONFIG } from '../../../../src/cluster/library/local-config.ts';
import { ClusterRuntime } from '../../../../src/cluster/runtime/cluster-runtime.ts';
import { openPlacement } from '../../../../src/cluster/runtime/open-placement.ts';
import { RuntimeControl } from '../../../../src/cluster/runtime/runtime-control.ts';
import { StatusWatch } from '../../../../src/cluster/runtime/status-watch.ts';
import type { LaunchNode } from '../../../../src/cluster/supervisor/running-node.ts';
import type { PrivateCopy } from '../../proxy/source/private-copy.ts';
import { lockFor } from '../../proxy/store-lock.ts';
import type { Started, StoreApi, StoreSpec } from '../entry/protocol.ts';
import { ClientCalls, type Execute } from './client-calls.ts';
import type { StoreReach } from './explored-run.ts';
import { report } from './report.ts';

const FAILOVER_NODES = 3;
/** Timeout for a leader or for all nodes. It is long because the machine may be busy. */
const WAIT_LIMIT_MS = 30_000;
/** Longest time by which the clock may be advanced: a hundred years. */
const LONGEST_ADVANCE_MS = 100 * 365 * 24 * 3_600_000;
/** Maximum difference between the store's Unix time and the real time. EXPIRETIME returns whole seconds. */
const TIME_TOLERANCE_S = 1.5;
const PROBE_TTL_S = 1000;
const EMPTYING = [['FLUSHALL'], ['FUNCTION', 'FLUSH'], ['SCRIPT', 'FLUSH']];

export class TestStore extends ClientCalls implements StoreApi {
  readonly #nodes: number;
  readonly #runtime: ClusterRuntime;
  readonly #control: RuntimeControl;
  readonly #watch: StatusWatch;
  readonly #execute: Execute;
  readonly #spec: StoreSpec;
  readonly #password: string | undefined;
  #copy: PrivateCopy | null = null;

  constructor(given: StoreSpec, execute: Execute, launchNode: LaunchNode) {
    super();
    const { nodes, port, seed, from } = given;
    const source = parseRedisUrl(from?.url ?? '');
    const lock = source === null ? null : lockFor({ ...credentialsFor('FROM', process.env), ...source });
    const spec = resolveOptions({
      nodes,
      config: { ...LOCAL_CONFIG, portStart: port, controlPort: null },
      threads: 'one',
      isThrowaway: true,
      firstDatabase: from?.database ?? source?.database ?? 0,
      ...(lock === null ? {} : { users: lock.users }),
      ...(seed === null ? {} : { seed }),
    });
    this.#spec = given;
    this.#password = lock?.password;
    this.#nodes = nodes;
    this.#execute = execute;
    this.#runtime = new ClusterRuntime(spec, openPlacement(spec), line => this.run(line), launchNode);
    this.#control = new RuntimeControl(this.#runtime);
    this.#watch = new StatusWatch(this.#runtime);
  }

  async start(): Promise<Started> {
    const { port, from } = this.#spec;
    for (let node = 0; port !== 0 && node < this.#nodes; node++)
      await checkNobodyAccepts('127.0.0.1', port + node);
    if (from !== null) {
      const [{ sourceOf }, { PrivateCopy }] = await Promise.all([
        import('./given-servers.ts'),
        import('../../proxy/source/private-copy.ts'),
      ]);
      this.#copy = new PrivateCopy(await sourceOf(from), report);
    }
    await this.#runtime.start();
    // Node 0 campaigns first, so that the node behind `url` is usually the leader. If it may not campaign, a normal
    // election follows.
    if (this.#nodes > 1) void this.#runtime.ask(0, { kind: 'campaign' }).catch(() => {});
    await this.#leader();
    await this.#writeCopy();
    return { ports: this.#runtime.roster.addresses.map(({ port }) => port), password: this.#password };
  }

  /** A store in memory has nothing to save. */
  async close(): Promise<void> {}

  async reset(): Promise<void> {
    const { clients } = this;
    const node = (await resetNodes(this.#control, this.#nodes)) ?? (await this.#allUp());
    await clients.heal();
    await clients.reset();
    if (await this.#runtime.returnToToday()) await this.#seeToday();
    await Promise.all(EMPTYING.map(words => this.#askNode(node, words)));
    await this.#writeCopy();
  }

  async #writeCopy(): Promise<void> {
    const login = this.#login;
    if (login !== null) await this.#copy?.writeTo(login);
  }

  get #login(): StoreReach['login'] {
    const [first] = this.#runtime.roster.addresses;
    if (first === undefined) return null;
    return this.#password === undefined ? first : { ...first, password: this.#password };
  }

  async advance(ms: number): Promise<void> {
    if (!(ms >= 0 && ms <= LONGEST_ADVANCE_MS)) {
      throw new ControlError('bad-value', `ms: expected 0 to ${LONGEST_ADVANCE_MS}; found ${ms}`);
    }
    await this.recordFrom();
    this.#runtime.passTime(ms);
    // Each DBSIZE deletes a limited number of expired keys. Repeat it until the number stays the same.
    let left = await this.#ask('DBSIZE');
    for (let before = ''; before !== left;) {
      before = left;
      left = await this.#ask('DBSIZE');
    }
  }

  async failover(): Promise<number> {
    if (this.#nodes < FAILOVER_NODES) {
      const why = `a failover needs ${FAILOVER_NODES} nodes, this store has ${this.#nodes}`;
      throw new ControlError('refused', `${why}: startRedis({ nodes: ${FAILOVER_NODES} })`);
    }
    await this.recordFrom();
    const old = await this.#leader();
    await this.#control.perform({ kind: 'kill', node: old });
    await this.#leader();
    await this.#control.perform({ kind: 'revive', node: old });
    return this.#allUp();
  }

  protected get clients(): ClientBoard {
    return this.#runtime.clients;
  }

  protected reach(): StoreReach {
    return { login: this.#login, hasFollowers: this.#nodes >= FAILOVER_NODES };
  }

  protected run(line: string): Promise<CommandResult> {
    return this.#execute(this.#control, line);
  }

  #leader(): Promise<number> {
    return this.#watch.until('a leader', ({ leader }) => leader, WAIT_LIMIT_MS);
  }

  /** Waits until all nodes are up. Resolves with the leader. */
  #allUp(): Promise<number> {
    return this.#watch.until(
      'all nodes and a leader',
      ({ leader, nodes }) =>
        nodes.every(({ state }) => state === 'up' || state === 'removed') ? leader : null,
      WAIT_LIMIT_MS,
    );
  }

  /** Waits until the log uses the current Unix time again, and then sends the clock to every node. */
  async #seeToday(): Promise<void> {
    for (;;) {
      await this.#ask('SET', 'today', '', 'EX', String(PROBE_TTL_S));
      const seenS = Number((await this.#ask('EXPIRETIME', 'today')).replace(/\D+/, '')) - PROBE_TTL_S;
      if (Math.abs(seenS - Date.now() / 1000) < TIME_TOLERANCE_S) break;
    }
    await this.#runtime.sendClocks();
  }

  #ask(...words: readonly string[]): Promise<string> {
    return this.#askNode(null, words);
  }

  /** @param node null: the leader, which costs a look at the status */
  async #askNode(node: number | null, words: readonly string[]): Promise<string> {
    const { ok, text } = await this.#control.perform({ kind: 'kv', node, args: words });
    if (!ok) throw new ControlError('refused', `${words.join(' ')}: ${text}`);
    return text;
  }
}

/**
 * Resets all nodes and links to their state at the start of the store.
 *
 * @param founders number of nodes with which the store was started
 * @returns the leader if there is one and no node needed a change, otherwise null
 */
async function resetNodes(control: RuntimeControl, founders: number): Promise<number | null> {
  await control.perform({ kind: 'heal' });
  await control.perform({ kind: 'speed', speed: 1 });
  const { nodes, leader } = control.status();
  const isUntouched = nodes.every(node => node.state === 'up' && healActions(node).length === 0);
  if (isUntouched && nodes.length === founders) return leader;
  await Promise.all(
    nodes.map(async node => {
      for (const action of healActions(node)) await control.perform(action);
    }),
  );
  // Membership changes run one after the other.
  for (const { node, state } of nodes) {
    if (state === 'removed' && node < founders) await control.perform({ kind: 'add', node, host: null });
    if (state !== 'removed' && node >= founders) await control.perform({ kind: 'remove', node });
  }
  return null;
}
