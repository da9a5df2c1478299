/**
 * Records which node lives on which host.
 *
 * @module
 */
import type { HostList, ListedNode } from '../../store/kv/host-list.ts';

export interface Residence {
  readonly node: number;
  readonly host: string;
  /** Increases each time the node joins as a new member, because its disk was lost or because it moved. */
  readonly incarnation: number;
  /**
   * True if the node may have taken part under this incarnation. If its disk is lost, the node must not return as the
   * same member.
   */
  readonly hasStarted: boolean;
  readonly isRemoved: boolean;
}

/** Returns the nodes of the listed hosts as they were when each host was added. */
export const firstResidences = ({ hosts }: HostList): readonly Residence[] =>
  hosts.flatMap(({ name, nodes, incarnation }) =>
    nodes.map(node => ({ node, host: name, incarnation, hasStarted: false, isRemoved: false })),
  );

export const residenceOf = ({ node, host, incarnation, isRemoved }: ListedNode): Residence => ({
  node,
  host,
  incarnation,
  hasStarted: false,
  isRemoved,
});

export function isResidence(value: unknown): value is Residence {
  if (typeof value !== 'object' || value === null) return false;
  const { node, host, incarnation, hasStarted, isRemoved } = value as Partial<Residence>;
  return (
    isWhole(node, 254) &&
    typeof host === 'string' &&
    isWhole(incarnation, 0x7f_ffff) &&
    typeof hasStarted === 'boolean' &&
    typeof isRemoved === 'boolean'
  );
}

const isWhole = (value: unknown, max: number): boolean =>
  typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= max;
