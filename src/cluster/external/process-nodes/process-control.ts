/**
 * Control of nodes that are processes of another program. It supports everything that needs only the processes and their links. Actions
 * inside the program are refused.
 *
 * @module
 */

import { ControlError } from '../../common/rpc/control-error.ts';
import { type SupervisedAction, SupervisedControl } from '../../control/supervised-control.ts';
import type { Router } from '../../router/router.ts';

type Cluster = ConstructorParameters<typeof SupervisedControl>[0] & { readonly router: Router };

/** @throws ControlError `unsupported` always */
export const refuse = (message: string): never => {
  throw new ControlError('unsupported', message);
};

export abstract class ProcessControl extends SupervisedControl {
  readonly #router: Router;
  readonly #checkNode: (node: number) => void;

  /**
   * @param checkNode throws a ControlError for a node that does not exist
   * @param program name of the program in error messages
   */
  constructor(cluster: Cluster, checkNode: (node: number) => void, program: string) {
    super(cluster, checkNode, {
      clock: () => refuse(`${program} takes the clock of the machine: it cannot be set for one node`),
      speed: () => refuse(`${program} takes its time from the machine: it cannot be slowed down`),
      step: () => refuse(`${program} takes its time from the machine: it cannot be slowed down`),
      follow: () => refuse(`${program} takes its time from the machine: it cannot be slowed down`),
      damage: () => refuse(`${program} writes to real files, which no fault may destroy`),
      rule: () => refuse(`${program} has no switch for its rules: only the built-in nodes have one`),
      disk: () => refuse(`${program} writes to real files: its disk cannot be made to fail from here`),
    });
    this.#router = cluster.router;
    this.#checkNode = checkNode;
  }

  /** Returns a variable from the links or from the node's last report. @throws ControlError with `otherwise` if no variable has this name */
  protected inspect(variable: string, node: number, otherwise: string): unknown {
    if (variable === 'conn_mat') return this.matrix();
    const other = /^messages:(\d{1,3})$/.exec(variable)?.[1];
    if (other !== undefined) {
      this.#checkNode(node);
      this.#checkNode(Number(other));
      return this.#router.tap.between(node, Number(other));
    }
    const raft = this.status().nodes.find(found => found.node === node)?.raft ?? null;
    if (variable === 'all') return raft;
    const known = Object.entries(raft ?? {}).find(([name]) => name === variable);
    return known === undefined ? refuse(otherwise) : known[1];
  }

  /** Returns the leader, or another running node if the leader is unknown. */
  protected anyNode(): number {
    const { leader, nodes } = this.status();
    const node = leader ?? nodes.find(({ state }) => state === 'up')?.node;
    if (node === undefined) throw new ControlError('node-down', 'no node is up');
    return node;
  }
}

/** The actions that `ProcessControl` performs or refuses for all nodes that are processes. */
export type ProcessAction =
  SupervisedAction | 'clock' | 'speed' | 'step' | 'follow' | 'disk' | 'rule' | 'damage';
