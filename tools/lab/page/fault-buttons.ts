/**
 * The buttons below the cluster: the faults that most users try first, and the size of a new cluster.
 *
 * @module
 */
import { byId, html } from '../../../src/explain/page/viewer/elements.ts';
import { MAX_NODES } from '../experiment/experiment.ts';
import type { LiveNode } from '../session/lab-view.ts';

const BUTTONS: readonly (readonly [name: string, tone: string, ...lines: string[]])[] = [
  ['Kill the leader', 'bad', 'kill leader'],
  ['Cut the leader off', 'bad', 'isolate leader'],
  ['Lose 30 %', '', 'edit * * 0.3'],
];

/** Returns the commands that remove all faults. */
const healingOf = (nodes: readonly LiveNode[]): readonly string[] => [
  'heal',
  'try clients heal',
  ...nodes.flatMap(({ undo }) => undo),
];

export class FaultButtons {
  readonly #size: HTMLSelectElement;

  constructor(
    element: HTMLElement,
    act: (...lines: string[]) => void,
    renew: (nodes: number) => void,
    nodes: () => readonly LiveNode[],
  ) {
    for (const [name, tone, ...lines] of BUTTONS) {
      const button = html('button', { type: 'button', class: tone }, name);
      button.addEventListener('click', () => act(...lines));
      element.append(button);
    }
    const heal = html('button', { type: 'button', class: 'good' }, 'Heal everything');
    heal.addEventListener('click', () => act(...healingOf(nodes())));
    element.append(heal);
    const sizes = Array.from({ length: MAX_NODES }, (_, at) =>
      html('option', { value: at + 1 }, at === 0 ? '1 node' : `${at + 1} nodes`),
    );
    this.#size = html('select', { id: 'size', 'aria-label': 'New cluster' }, ...sizes);
    this.#size.addEventListener('change', () => renew(Number(this.#size.value)));
    byId('ring').append(this.#size);
  }

  showSize(nodes: number): void {
    this.#size.value = String(nodes);
  }
}
