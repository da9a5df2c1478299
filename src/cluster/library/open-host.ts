/**
 * Opens one of several hosts: its data directory, its links and its runtime.
 *
 * @module
 */
import type { ClusterTime } from '../common/time/cluster-time.ts';
import type { CommandResult } from '../control/handle.ts';
import { HostGroup, type NotifyHost } from '../hosts/host-group.ts';
import { type HostSurroundings, realSurroundings } from '../hosts/host-surroundings.ts';
import { HostsControl } from '../hosts/hosts-control.ts';
import { confirmNewAddress } from '../hosts/new-address.ts';
import { repairCache } from '../hosts/repair-cache.ts';
import { ClusterRuntime } from '../runtime/cluster-runtime.ts';
import type { HostsSpec } from '../runtime/hosts-spec.ts';
import { RuntimeControl } from '../runtime/runtime-control.ts';
import type { RuntimeSpec } from '../runtime/runtime-protocol.ts';
import type { LaunchNode } from '../supervisor/running-node.ts';
import type { OpenRuntime } from './open-runtime.ts';

interface HostParts {
  readonly notify: NotifyHost;
  readonly execute: (line: string) => Promise<CommandResult>;
  readonly launchNode: LaunchNode;
  /** Default: those of this machine. */
  readonly surroundings?: HostSurroundings;
  readonly time?: ClusterTime;
}

/** Waits for the other hosts until the cluster is known, without a timeout. @throws LinkSecurityError, DataDirectoryError */
export async function openHost(spec: RuntimeSpec, hosts: HostsSpec, parts: HostParts): Promise<OpenRuntime> {
  const { notify, execute, launchNode, time, surroundings = realSurroundings(spec.dataDirectory) } = parts;
  await repairCache(surroundings.files, spec.config, hosts, text => notify('host-problem', text));
  await confirmNewAddress(surroundings.files, spec.config, hosts);
  const group = new HostGroup(spec, hosts, notify, { surroundings });
  const runtime = new ClusterRuntime(spec, await group.join(), execute, launchNode, time);
  const local = new RuntimeControl(runtime);
  return { runtime, local, control: new HostsControl(local, runtime, group), group: () => group };
}
