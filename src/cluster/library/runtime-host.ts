/**
 * Runs a cluster and its command interpreter in the runtime's thread, and handles the calls of the main thread.
 *
 * @module
 */

import { isMainThread } from 'node:worker_threads';
import { onceEach, passBugsTo } from '../../base/text/bug-log.ts';
import { bugText } from '../../base/text/bug-text.ts';
import { addSecret } from '../../base/text/secrets.ts';
import type { ActionKind } from '../common/actions/action.ts';
import type { CertificateHolder } from '../common/certificates/certificate-holder.ts';
import type { SharedCertificates } from '../common/certificates/shared-certificates.ts';
import { noticeOf } from '../common/events/event-text.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import { exposeRpc } from '../common/rpc/rpc.ts';
import type { ClusterControl } from '../control/cluster-control.ts';
import type { ControlPort, OpenControlPort } from '../control/control-port.ts';
import type { CommandResult, Sender } from '../control/handle.ts';
import { StatusFeed } from '../control/status/status-feed.ts';
import { GrowingControl } from '../hosts/growing-control.ts';
import { ClusterRuntime } from '../runtime/cluster-runtime.ts';
import { openPlacement } from '../runtime/open-placement.ts';
import { RuntimeControl } from '../runtime/runtime-control.ts';
import type {
  RuntimeApi,
  RuntimeBug,
  RuntimeWorkerData,
  UnresolvedPop,
} from '../runtime/runtime-protocol.ts';
import type { LaunchNode } from '../supervisor/running-node.ts';
import { drainRuntime, type OpenRuntime, startRuntime, stopRuntime } from './open-runtime.ts';

/** Runs lines of the command language. */
interface Interpreter {
  execute(line: string, source: Sender): Promise<CommandResult>;
  /** Stops commands that are still running in the background. */
  close(): Promise<void>;
}

export type CreateInterpreter = (control: ClusterControl) => Interpreter;

export function hostRuntime(
  data: RuntimeWorkerData,
  createInterpreter: CreateInterpreter,
  openControlPort: OpenControlPort,
  launchNode: LaunchNode,
): void {
  const open = (): Promise<HostedCluster> => openCluster(data, createInterpreter, launchNode);
  exposeCluster(data, open, openControlPort, data.spec.hasGateway);
}

/** A cluster of any kind that runs in this thread. */
export interface HostedCluster {
  readonly control: ClusterControl;
  readonly interpreter: Interpreter;
  readonly feed: StatusFeed;
  /** Called before `start` if the client ports use TLS. */
  enableTls(certificates: SharedCertificates): void;
  start(): Promise<void>;
  /** Sets whether a client watches the status stream. */
  setWatched(isWatched: boolean): void;
  /** Lets the nodes finish their clients' work before `stop`. Absent if they have none to finish. */
  drain?(): Promise<readonly UnresolvedPop[]>;
  stop(): Promise<void>;
}

/** Makes a cluster available to the main thread. */
export function exposeCluster(
  { spec, secrets, controlPort, statusPort }: RuntimeWorkerData,
  open: () => Promise<HostedCluster>,
  openControlPort: OpenControlPort,
  hasClientPorts = true,
): void {
  for (const secret of secrets) addSecret(secret);
  let opened: HostedCluster | null = null;
  let registry: ControlPort | null = null;
  let certificates: CertificateHolder | null = null;
  const cluster = (): HostedCluster => {
    if (opened === null) throw new ControlError('refused', 'the cluster is not started');
    return opened;
  };
  const control = (): ClusterControl => cluster().control;
  const announce = onceEach(bug => opened?.control.note({ code: 'bug', message: bugText(bug) }));
  if (!isMainThread) {
    passBugsTo(bug => {
      statusPort.postMessage({ bug } satisfies RuntimeBug);
      announce(bug);
    });
  }

  exposeRpc<RuntimeApi>(
    {
      async start() {
        certificates = hasClientPorts ? await holdCertificates(spec) : null;
        opened = await open();
        if (certificates !== null) opened.enableTls(certificates.shared);
        await certificates?.watch(message => control().note({ code: 'gateway-problem', message }));
        await opened.start();
        const { interpreter } = opened;
        const admin = {
          execute: (line: string) => interpreter.execute(line, 'gateway'),
          status: async () => control().status(),
        };
        const say = (message: string): void => {
          const detail = { code: 'control-port', message } as const;
          control().note(detail);
          statusPort.postMessage({ notice: noticeOf(null, detail) });
        };
        registry = await openControlPort(admin, say, certificates?.shared ?? null);
      },
      async stop() {
        opened?.feed.watch(null);
        certificates?.close();
        await registry?.close();
        await opened?.interpreter.close();
        const unresolved = (await opened?.drain?.()) ?? [];
        await opened?.stop();
        return unresolved;
      },
      execute: (line, source) => cluster().interpreter.execute(line, source),
      status: () => control().status(),
      appliedIndex: async timeoutMs => (await control().appliedIndex?.(timeoutMs)) ?? 0,
      watch(intervalMs) {
        cluster().setWatched(intervalMs !== null);
        cluster().feed.watch(intervalMs);
      },
      perform(action) {
        if (action.kind === 'kv') control().clients.countWrite?.(action.args);
        return control().perform<ActionKind>(action);
      },
      clients(method, args) {
        const { clients } = control();
        return Reflect.apply(clients[method], clients, args);
      },
    },
    controlPort,
  );
}

/** Reads the certificates of the client ports. Null: these ports do not use TLS. @throws CertificateError */
async function holdCertificates({
  config,
  hosts,
}: RuntimeWorkerData['spec']): Promise<CertificateHolder | null> {
  if (config.tlsCertFile === '') return null;
  // Loaded only when needed, so that a cluster without TLS starts faster.
  const { CertificateHolder } = await import('../common/certificates/certificate-holder.ts');
  const { gatewayUse } = await import('../common/certificates/certificate-uses.ts');
  return new CertificateHolder(gatewayUse(config, hosts?.self ?? config.servers[0] ?? 'localhost'));
}

async function openCluster(
  data: RuntimeWorkerData,
  createInterpreter: CreateInterpreter,
  launchNode: LaunchNode,
): Promise<HostedCluster> {
  const { spec, statusPort } = data;
  const execute = (line: string): Promise<CommandResult> => interpreter.execute(line, 'gateway');
  const opened = await openRuntime(data, execute, launchNode);
  const { runtime, control } = opened;
  const interpreter = createInterpreter(control);
  runtime.board.onTrouble = notice => statusPort.postMessage({ notice });
  if (spec.sendsChanges === true)
    runtime.onChange = () => statusPort.postMessage({ changed: runtime.status() });
  return {
    control,
    interpreter,
    feed: new StatusFeed(statusPort, () => runtime.status()),
    enableTls: certificates => runtime.enableTls(certificates),
    start: () => startRuntime(opened),
    setWatched: isWatched => runtime.setWatched(isWatched),
    drain: () => drainRuntime(opened),
    stop: () => stopRuntime(opened),
  };
}

/** Opens the cluster. With several hosts, this waits for the other hosts until the cluster is known, without a timeout. */
async function openRuntime(
  { spec, statusPort }: RuntimeWorkerData,
  execute: (line: string) => Promise<CommandResult>,
  launchNode: LaunchNode,
): Promise<OpenRuntime> {
  const notify = (code: 'host-problem' | 'host-removed', message: string): void =>
    statusPort.postMessage({ notice: noticeOf(null, { code, message }) });
  if (spec.hosts === null) {
    const placement = openPlacement(spec);
    const runtime = new ClusterRuntime(spec, placement, execute, launchNode);
    const local = new RuntimeControl(runtime);
    if (spec.growth === undefined) return { runtime, local, control: local, group: () => null };
    const control = new GrowingControl({ growth: spec.growth, placement, runtime, local, notify });
    return { runtime, local, control, group: () => control.group };
  }
  // Loaded only when needed, so that a cluster on one host starts faster.
  const { openHost } = await import('./open-host.ts');
  return openHost(spec, spec.hosts, { notify, execute, launchNode });
}
