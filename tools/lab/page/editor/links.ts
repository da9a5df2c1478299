/**
 * Draws the five nodes of a run. A click on a link cuts or heals it.
 *
 * @module
 */
import { html, svg } from '../../../../src/explain/page/viewer/elements.ts';
import { placeOf, radiusOf, wayOf } from '../../../../src/explain/page/viewer/geometry.ts';

type Pair = readonly [number, number];

const SIZE = 250;

export class Links {
  readonly element: HTMLElement;
  readonly #lines: readonly { readonly pair: Pair; readonly line: SVGGElement }[];
  readonly #onChange: () => void;
  readonly #cut = new Set<string>();

  constructor(count: number, onChange: () => void) {
    this.#onChange = onChange;
    const radius = radiusOf(count);
    const places = Array.from({ length: count }, (_, node) => placeOf(node, count));
    this.#lines = places.flatMap((from, one) =>
      places.slice(one + 1).map((to, at) => {
        const pair: Pair = [one, one + 1 + at];
        const [a, b] = wayOf(from, to, radius + 8, 0);
        const ends = { x1: a.x, y1: a.y, x2: b.x, y2: b.y };
        const line = svg(
          'g',
          { class: 'link', role: 'switch', tabindex: 0, 'data-link': pair.join('-') },
          svg('line', ends),
          svg('line', { class: 'hit', ...ends }),
        );
        const toggle = (): void => this.set([pair], !this.#cut.has(String(pair)));
        line.addEventListener('click', toggle);
        line.addEventListener('keydown', event => {
          if (event.key !== 'Enter' && event.key !== ' ') return;
          event.preventDefault();
          toggle();
        });
        return { pair, line };
      }),
    );
    const nodes = places.map(({ x, y }, node) =>
      svg(
        'g',
        { class: 'node', transform: `translate(${x} ${y})` },
        svg('circle', { class: 'disc', r: radius }),
        svg('text', { class: 'name', y: 8, 'font-size': 24 }, `n${node}`),
      ),
    );
    const split = html('button', { type: 'button' }, 'Cut the cluster in two');
    split.addEventListener('click', () => this.split(true));
    const heal = html('button', { type: 'button' }, 'Heal all');
    heal.addEventListener('click', () => this.split(false));
    this.element = html(
      'div',
      { class: 'trial-links' },
      svg(
        'svg',
        { class: 'ring', viewBox: `${-SIZE} ${-SIZE} ${2 * SIZE} ${2 * SIZE - 30}` },
        ...this.#lines.map(({ line }) => line),
        ...nodes,
      ),
      html('div', { class: 'buttons' }, split, heal),
    );
    this.#show();
  }

  get cuts(): readonly Pair[] {
    return this.#lines.map(({ pair }) => pair).filter(pair => this.#cut.has(String(pair)));
  }

  /** Whether some node cannot reach another one, not even through others. */
  get isSplit(): boolean {
    const open = this.#lines.map(({ pair }) => pair).filter(pair => !this.#cut.has(String(pair)));
    const reached = new Set([0]);
    // The loop also visits the nodes that it adds.
    for (const node of reached)
      for (const [one, other] of open) if (one === node || other === node) reached.add(one).add(other);
    return this.#lines.some(({ pair }) => !reached.has(pair[1]));
  }

  /** Cuts the cluster in two, or heals all links. */
  split(isCut: boolean): void {
    this.#cut.clear();
    this.set(
      this.#lines.map(({ pair }) => pair).filter(([one, other]) => one < 2 !== other < 2),
      isCut,
    );
  }

  set(pairs: readonly Pair[], isCut: boolean): void {
    for (const pair of pairs) {
      if (isCut) this.#cut.add(String(pair));
      else this.#cut.delete(String(pair));
    }
    this.#show();
    this.#onChange();
  }

  #show(): void {
    for (const { pair, line } of this.#lines) {
      const isCut = this.#cut.has(String(pair));
      line.setAttribute('aria-checked', String(!isCut));
      line.setAttribute('aria-label', `Link from n${pair[0]} to n${pair[1]}`);
      line.querySelector('line')?.setAttribute('class', isCut ? 'cut' : 'open');
    }
  }
}
