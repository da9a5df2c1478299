/**
 * The start and the stop of a runtime together with its links to other hosts. A server and a simulated host take the same steps.
 *
 * @module
 */
import type { ClusterControl } from '../control/cluster-control.ts';
import { GrowingControl } from '../hosts/growing-control.ts';
import type { HostGroup } from '../hosts/host-group.ts';
import { resizedMatrix } from '../router/matrix.ts';
import type { ClusterRuntime } from '../runtime/cluster-runtime.ts';
import { leaveLeadership } from '../runtime/leadership.ts';
import { repairMembership } from '../runtime/membership.ts';
import type { RuntimeControl } from '../runtime/runtime-control.ts';
import { firstCandidateOf, type UnresolvedPop } from '../runtime/runtime-protocol.ts';

export interface OpenRuntime {
  readonly runtime: ClusterRuntime;
  /** Controls only the nodes in this process. */
  readonly local: RuntimeControl;
  readonly control: ClusterControl;
  /** Returns null while all nodes run in this process. */
  readonly group: () => HostGroup | null;
}

export async function startRuntime({ runtime, local, control, group }: OpenRuntime): Promise<void> {
  const { spec } = runtime;
  if (spec.matrix !== null)
    await local.perform({ kind: 'matrix', rows: resizedMatrix(spec.matrix, runtime.router.size) });
  group()?.attach(runtime, local);
  if (control instanceof GrowingControl) await control.listen();
  await runtime.start();
  // If this campaign fails, the election timeouts still run.
  if (spec.campaignsAtStart === true && spec.nodes > 1 && runtime.status().term === 0)
    runtime.ask(firstCandidateOf(spec), { kind: 'campaign' }).catch(() => {});
  if (runtime.others !== null) void repairMembership(runtime);
  group()?.followLog();
}

export async function drainRuntime({ runtime }: OpenRuntime): Promise<readonly UnresolvedPop[]> {
  await leaveLeadership(runtime);
  return runtime.drainAndStore();
}

export async function stopRuntime({ runtime, control, group }: OpenRuntime): Promise<void> {
  await runtime.stop();
  await group()?.close();
  if (control instanceof GrowingControl) await control.stopListening();
}
