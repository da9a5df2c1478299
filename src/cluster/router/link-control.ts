/**
 * Operations on the links of a cluster, for all types of nodes.
 *
 * @module
 */

import type { LinkFaults } from '../../contract/link-faults.ts';
import { outOfRange, PERFECT_LINK } from '../../contract/link-faults.ts';
import type { MessageKind } from '../../store/node/wire/frame.ts';
import type { ClusterAction, NodeSelector } from '../common/actions/action.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import { type Matrix, validateMatrix } from './matrix.ts';
import { namesMeantBy } from './message-language.ts';
import type { Router } from './router.ts';

/** Owner of the links: a router, or the network of a simulation. */
export interface Links extends Pick<Router, 'size' | 'faults' | 'setFaults' | 'layers' | 'held'> {
  readonly language: Pick<Router['language'], 'numberOf' | 'synonyms'>;
}

export class LinkControl {
  readonly #router: Links;
  readonly #checkNode: (node: number) => void;

  /** @param checkNode throws a ControlError `bad-node` if there is no node with this number */
  constructor(router: Links, checkNode: (node: number) => void) {
    this.#router = router;
    this.#checkNode = checkNode;
  }

  setMatrix(rows: Matrix, layer?: string): void {
    const { layers, size } = this.#router;
    const matrix = validateMatrix(rows, size);
    const links = this.#links(null, null).map(([from, to]) => ({ from, to, drop: matrix[from]?.[to] ?? 0 }));
    const isRepair = links.every(({ drop }) => drop === 0);
    for (const { from, to, drop } of links) {
      if (layer === undefined) layers.set(from, to, { drop }, isRepair);
      else layers.add(layer, from, to, { drop });
    }
  }

  changeLayers({ step, name }: ClusterAction<'layers'>): void {
    this.#router.layers[step](name);
  }

  matrix(): Matrix {
    const nodes = range(this.#router.size);
    return nodes.map(from => nodes.map(to => this.#router.faults(from, to).drop));
  }

  setLink(from: NodeSelector, to: NodeSelector, faults: Partial<LinkFaults>, layer?: string): void {
    validateFaults(faults);
    for (const [sender, receiver] of this.#links(from, to)) {
      if (layer === undefined) this.#router.setFaults(sender, receiver, faults);
      else this.#router.layers.add(layer, sender, receiver, faults);
    }
  }

  filter(from: NodeSelector, to: NodeSelector, kind: string, on: boolean): void {
    if (this.#router.language.numberOf(kind) === null) {
      throw new ControlError('bad-value', `there is no kind of message ${kind}`);
    }
    for (const [sender, receiver] of this.#links(from, to)) {
      const { filtered } = this.#router.faults(sender, receiver);
      const others = filtered.filter(one => !namesMeantBy(kind, this.#router.language).includes(one));
      const added = on ? [kind as MessageKind] : [];
      this.#router.setFaults(sender, receiver, { filtered: [...others, ...added] });
    }
  }

  /** Removes the faults of all links and releases the messages that they hold. */
  heal(): void {
    for (const [from, to] of this.#links(null, null)) this.#router.setFaults(from, to, PERFECT_LINK);
    this.#router.held.deliverAll();
  }

  #links(from: NodeSelector, to: NodeSelector): readonly (readonly [number, number])[] {
    const senders = this.#selected(from);
    const receivers = this.#selected(to);
    return senders.flatMap(sender =>
      receivers.filter(receiver => receiver !== sender).map(receiver => [sender, receiver] as const),
    );
  }

  #selected(selector: NodeSelector): readonly number[] {
    if (selector === null) return range(this.#router.size);
    this.#checkNode(selector);
    return [selector];
  }
}

const range = (size: number): readonly number[] => Array.from({ length: size }, (_, i) => i);

function validateFaults(faults: Partial<LinkFaults>): void {
  const wrong = outOfRange(faults);
  if (wrong === null) return;
  const { field, max } = wrong;
  throw new ControlError('bad-value', `${field}: expected a number from 0 to ${max}, found ${faults[field]}`);
}
