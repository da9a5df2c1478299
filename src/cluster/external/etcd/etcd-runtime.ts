/**
 * A running etcd in its own thread: combines the members, their links, their gateways and the status.
 *
 * @module
 */

import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeSocketFolder } from '../../../base/system/socket-folder.ts';
import { EtcdEngine } from '../../../store/engine/etcd/etcd-engine.ts';
import { ETCD_DEFAULTS } from '../../../store/engine/etcd/options.ts';
import { makeDirectory, OWNER_ENTERS } from '../../../store/storage/disk/make-directory.ts';
import { ControlError } from '../../common/rpc/control-error.ts';
import { clientLimits } from '../../common/threads/client-limits.ts';
import type { CommandResult } from '../../control/handle.ts';
import type { LifecycleEvent } from '../../supervisor/supervisor.ts';
import { ProcessCluster } from '../process-nodes/process-cluster.ts';
import { EtcdClusterError } from './etcd-cluster-error.ts';
import { ETCD_STAMP, type EtcdClusterSpec } from './etcd-cluster-spec.ts';
import { canSkipSync, etcdEnvironment, etcdVersion } from './etcd-program.ts';
import { checkTimings, type MemberPlan, memberArguments, planMembers } from './member-plan.ts';
import { MemberProcess } from './member-process.ts';
import { MemberSightings, reportOf } from './member-report.ts';
import { type MemberView, MemberWatch } from './member-watch.ts';
import type { PeerMessage } from './peer-message.ts';
import { PeerNetwork } from './peer-network.ts';

interface Member {
  readonly plan: MemberPlan;
  readonly watch: MemberWatch;
  readonly sightings: MemberSightings;
  /** Member id in etcd, or null until the member has reported it. */
  id: string | null;
  /** Last term in which this member was seen as the leader. */
  ledTerm: number;
}

interface Setup {
  readonly plans: readonly MemberPlan[];
  /** Has the sockets of the members, and is removed when the cluster ends. */
  readonly temporaryDirectory: string;
  /** If false, the data is in that directory too. */
  readonly isKept: boolean;
  /** Whether members wait until their writes are on the disk. */
  readonly isSynced: boolean;
}

export class EtcdRuntime extends ProcessCluster<MemberProcess> {
  readonly network: PeerNetwork;
  readonly #spec: EtcdClusterSpec;
  readonly #members: readonly Member[];
  readonly #setup: Setup;

  /** @throws EtcdClusterError */
  static async create(
    spec: EtcdClusterSpec,
    execute: (line: string) => Promise<CommandResult>,
  ): Promise<EtcdRuntime> {
    checkTimings(spec.config);
    const version = await etcdVersion();
    const isKept = spec.dataDirectory !== null;
    if (spec.dataDirectory !== null) claimDirectory(spec.dataDirectory, spec.nodes);
    const temporaryDirectory = makeSocketFolder('raftkv-etcd-');
    const directory = spec.dataDirectory ?? temporaryDirectory;
    const plans = await planMembers(spec.nodes, directory, temporaryDirectory, spec.etcdPort).catch(error => {
      rmdirSync(temporaryDirectory);
      throw error;
    });
    const setup = { plans, temporaryDirectory, isKept, isSynced: isKept || !canSkipSync(version) };
    const runtime = new EtcdRuntime(spec, setup, execute);
    runtime.board.event(null, { code: 'etcd-started', version, members: spec.nodes, directory });
    return runtime;
  }

  private constructor(
    spec: EtcdClusterSpec,
    setup: Setup,
    execute: (line: string) => Promise<CommandResult>,
  ) {
    const { plans, temporaryDirectory } = setup;
    super({
      spec,
      execute,
      createEngine: node =>
        new EtcdEngine({
          endpoints: [`unix:${join(temporaryDirectory, plans[node]?.clientSocket ?? '')}`],
          timeoutMs: spec.config.rpcTimeoutMs,
          readLimits: clientLimits(spec.config).script,
        }),
      maxValueBytes: ETCD_DEFAULTS.maxRequestBytes - REQUEST_MARGIN_BYTES,
      temporaryDirectory,
    });
    this.#spec = spec;
    this.#setup = setup;
    this.network = new PeerNetwork(this.router, plans, (from, to, message) => this.#see(from, to, message));
    this.#members = plans.map(plan => ({
      plan,
      watch: new MemberWatch(plan, view => this.#onView(plan.node, view)),
      sightings: new MemberSightings(),
      id: null,
      ledTerm: 0,
    }));
  }

  /** Starts all members. Resolves when every member runs and every gateway is open. @throws the first failure, after everything is stopped */
  async start(): Promise<void> {
    try {
      for (const { directory } of this.#setup.plans) mkdirSync(directory, { recursive: true, mode: 0o700 });
      await this.network.open();
      await Promise.all(this.#setup.plans.map(({ node }) => this.supervisor.start(node)));
      await this.serve();
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  override async stop(): Promise<void> {
    for (const { watch } of this.#members) watch.close();
    await super.stop();
  }

  protected override closeNetwork(): Promise<void> {
    return this.network.close();
  }

  /** @throws ControlError `bad-node` */
  member(node: number): Member {
    const member = this.#members[node];
    if (member === undefined) throw new ControlError('bad-node', `there is no node ${node}`);
    return member;
  }

  protected override launch(node: number): MemberProcess {
    const { plan } = this.member(node);
    return new MemberProcess({
      member: plan,
      isKept: this.#setup.isKept,
      args: memberArguments(plan, this.#setup.plans, this.#spec.config, this.#setup.isSynced),
      environment: etcdEnvironment(this.network.proxyOf(node)),
      watchdog: this.watchdog,
      onStarted: () => this.network.attach(node),
      onOutput: line => this.board.event(node, { code: 'node-output', message: line }),
      onExit: () => {
        this.network.detach(node);
        this.board.restarted(node);
      },
    });
  }

  protected override changed(node: number, { kind }: LifecycleEvent): void {
    const { watch } = this.member(node);
    if (kind === 'up') watch.start();
    else if (kind !== 'paused' && kind !== 'resumed') watch.stop();
  }

  #see(from: number, to: number, message: PeerMessage): void {
    const campaignTerm = this.#members[from]?.sightings.see(to, message) ?? null;
    if (campaignTerm !== null)
      this.board.event(from, { code: 'campaign', term: campaignTerm, isTransfer: false });
  }

  #onView(node: number, { status, metrics, busy, syncMs }: MemberView): void {
    const member = this.member(node);
    member.id = status.id;
    const { electionTimeoutMaxMs: electionTimeoutMs } = this.#spec.config;
    const report = reportOf({
      node,
      status,
      metrics,
      busy,
      syncMs,
      electionTimeoutMs,
      nodeOf: id => this.#members.find(other => other.id === id)?.plan.node ?? null,
      sightings: this.#members.map(({ sightings }) => sightings),
      gatewayReport: this.gatewayOf(node).report(),
    });
    this.board.report(node, report);
    if (report.raft?.role !== 'leader' || member.ledTerm >= status.term) return;
    member.ledTerm = status.term;
    this.board.event(node, { code: 'leader', term: status.term });
  }
}

/** Space for the key and other data in an etcd request, which must also contain the value. */
const REQUEST_MARGIN_BYTES = 4 * 1024;

/** The lock file exists before the directory is checked. */
const NOT_DATA = /^lock/;

/**
 * Checks that a directory contains a cluster of this kind and size, or is empty.
 *
 * @throws EtcdClusterError `wrong-directory`
 */
function claimDirectory(directory: string, members: number): void {
  makeDirectory(directory, OWNER_ENTERS);
  const stamp = join(directory, ETCD_STAMP);
  if (!existsSync(stamp)) {
    const others = readdirSync(directory).filter(name => !NOT_DATA.test(name));
    if (others.length > 0) {
      const text = `${directory} holds something else (${others[0]}): choose another directory for etcd's data`;
      throw new EtcdClusterError('wrong-directory', text);
    }
    writeFileSync(stamp, `${JSON.stringify({ members })}\n`);
    return;
  }
  const [, found] = /"members":\s*(\d+)/.exec(readFileSync(stamp, 'utf8')) ?? [];
  if (Number(found) === members) return;
  const text =
    found === undefined
      ? `${stamp} is damaged`
      : `${directory} holds an etcd of ${found} members, not ${members}`;
  throw new EtcdClusterError('wrong-directory', text);
}
