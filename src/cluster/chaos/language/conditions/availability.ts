/**
 * The condition that a write which is sent now is acknowledged within the request timeout, and its opposite.
 *
 * @module
 */
import { probeCluster, probeNode } from '../execution/probe.ts';
import { resolvePick } from '../execution/resolve-nodes.ts';
import { type NodePick, printPick, readPick } from '../selector.ts';
import type { ConditionRow } from './condition-row.ts';

/** A key that no client uses. Deleting it goes through the log like any other write, but changes nothing. */
const PROBE_KEY = 'raftkv:probe';

const KINDS = ['available', 'unavailable'] as const;

export interface AvailabilityCondition {
  readonly kind: (typeof KINDS)[number];
  /** Null: any node. */
  readonly via: NodePick | null;
}

export const AVAILABILITY: ConditionRow<AvailabilityCondition> = {
  kinds: KINDS,
  forms: KINDS.flatMap(kind => [kind, `${kind} via NODE`]),
  manual: {
    '`available`, `unavailable`':
      'Some node acknowledges a write within `rpc_timeout`, or none does. `available via NODE` asks only that node.',
  },
  reads: 'cluster',
  parse(reader) {
    const kind = KINDS.find(word => reader.keyword(word));
    return kind === undefined ? null : { kind, via: reader.keyword('via') ? readPick(reader) : null };
  },
  print: ({ kind, via }) => (via === null ? kind : `${kind} via ${printPick(via)}`),
  async check(condition, context) {
    const write = ['DEL', PROBE_KEY];
    const { via } = condition;
    const result = await (via === null
      ? probeCluster(write, context)
      : probeNode(write, resolvePick(via, context), context));
    const seen = result.ok ? 'a write was acknowledged' : `a write failed: ${result.text}`;
    return { holds: result.ok === (condition.kind === 'available'), seen };
  },
};
