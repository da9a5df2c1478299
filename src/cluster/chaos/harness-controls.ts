/**
 * Lets the test harness control a cluster.
 *
 * @module
 */

import type { ControlAnswer, TestControls } from '../../contract/faults/controls.ts';
import type { ClusterHandle, CommandResult, FaultTargets } from '../control/handle.ts';
import { faultChangeOf } from './fault-change.ts';

export function controlAnswer(result: CommandResult): ControlAnswer {
  if (result.kind !== 'done') return { ok: false, text: result.text };
  const { line, groups } = (result.data ?? {}) as Partial<FaultTargets>;
  return {
    ok: true,
    text: result.text,
    ...(groups === undefined || line === undefined ? {} : { resolvedLine: line }),
  };
}

export const controlsOf = (cluster: Pick<ClusterHandle, 'execute' | 'status'>): TestControls => ({
  execute: async line => controlAnswer(await cluster.execute(line, 'script')),
  status: () => cluster.status(),
  changeOf: faultChangeOf,
});
