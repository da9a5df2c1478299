/**
 * What the rebuild of a node, and the end of a removed one, need from the runtime.
 *
 * @module
 */
import type { ControlRequest } from '../../store/node/control.ts';
import type { StatusBoard } from '../control/status/status-board.ts';
import type { Refusal } from '../data/disk-witness.ts';
import type { RunningNode } from '../supervisor/running-node.ts';
import type { Supervisor } from '../supervisor/supervisor.ts';
import type { OtherHosts } from './placement.ts';
import type { Roster } from './roster.ts';

export interface RebuildingHost {
  readonly roster: Roster;
  readonly supervisor: Supervisor<RunningNode>;
  readonly board: StatusBoard;
  readonly others: OtherHosts | null;
  readonly disks: {
    isRefused(node: number): boolean;
    readonly room: { mayBegin(node: number): boolean };
    failed(node: number, refusal: Refusal): void;
  };
  readonly view: { leader(): number | null };
  readonly interrupted: Set<number>;
  leader(): number;
  ask(node: number, request: ControlRequest): Promise<number>;
  inTurn<Result>(action: () => Promise<Result>): Promise<Result>;
  spreadAddresses(): void;
}
