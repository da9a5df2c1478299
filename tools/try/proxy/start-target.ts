/**
 * Starts a proxy in front of a real Redis server: one that already runs, or a private one.
 *
 * @module
 */
import { MessageChannel } from 'node:worker_threads';
import { threadEntry } from '../../../src/base/system/entries.ts';
import { ControlError } from '../../../src/cluster/common/rpc/control-error.ts';
import { asControlError } from '../../../src/cluster/common/rpc/control-failure.ts';
import { RpcClient } from '../../../src/cluster/common/rpc/rpc.ts';
import { LONGEST_TIMER_MS } from '../../../src/cluster/common/time/real-time.ts';
import type { Cluster } from '../../../src/cluster/library/cluster.ts';
import { type ClusterOptions, resolveOptions } from '../../../src/cluster/library/cluster-options.ts';
import { openCluster } from '../../../src/cluster/library/start-cluster.ts';
import type { TargetServer } from './open-server.ts';
import { lockFor } from './store-lock.ts';
import type { ServerChoice, SharedData, StoreCalls, TargetSpec } from './target-spec.ts';

/** The cluster options that apply to an existing server. */
export type TargetOptions = ServerChoice &
  Pick<ClusterOptions, 'config' | 'seed' | 'users' | 'onNotice' | 'onNoticeData' | 'signal'> & {
    /** Line of the shell that restarts the server. Default: the server cannot be restarted from here. */
    readonly restartCommand?: string;
    /** Whether `reset` takes back what clients have written. This costs a look at each command. Default: false. */
    readonly takesBack?: boolean;
  };

export interface RunningTarget {
  /** Faults of clients, their calls and the status, as for any cluster. */
  readonly cluster: Cluster;
  /** Removes what clients have written since the start. `flush` empties the whole server instead. */
  reset(flush: boolean): Promise<void>;
  /** Null if the proxy copies nothing. */
  readonly sharedData: SharedData | null;
  /** Calls the listener when the proxy refuses a command, because it could not be taken back. */
  onRefusal(listener: (reason: string) => void): void;
}

/** Without users of its own, the proxy and its control port ask for the login of the server. @throws ControlError `refused` */
function usersFor(target: TargetServer): TargetSpec['users'] {
  const lock = lockFor(target);
  if (lock === null || target.password !== undefined) return lock?.users ?? [];
  throw new ControlError(
    'refused',
    'the proxy would lend its client certificate to every local user: give it a password with RAFTKV_PASSWORD or password_file',
  );
}

/** @throws ControlError `refused` with the reason in one line, GatewayError */
export async function startTarget(options: TargetOptions): Promise<RunningTarget> {
  const { port1, port2 } = new MessageChannel();
  const resolved = resolveOptions({ ...options, nodes: 1 });
  const spec: TargetSpec = {
    ...resolved,
    users: resolved.users.length === 0 && 'target' in options ? usersFor(options.target) : resolved.users,
    server:
      'target' in options
        ? { target: options.target }
        : {
            spawn: options.spawn,
            database: options.database ?? 0,
            ...(options.source === undefined ? {} : { source: options.source }),
          },
    restartCommand: options.restartCommand ?? null,
    takesBack: options.takesBack ?? false,
    storePort: port2,
  };
  const cluster = await openCluster(spec, { ...options, waitForLeader: false }, threadEntry('redis-target'), [
    port2,
  ]);
  // Each command to the server has a time limit. A limit for the whole call would end a long restore halfway.
  const calls = new RpcClient<StoreCalls>(port1, 'the proxy', LONGEST_TIMER_MS);
  void cluster.ended.then(gone => calls.end(gone ?? new ControlError('node-down', 'the proxy is stopped')));
  return {
    cluster,
    reset: flush => asControlError(calls.call('reset', [flush])),
    sharedData: await calls.call('sharedData', []),
    onRefusal: listener => void calls.call('refusal', []).then(listener, () => {}),
  };
}
