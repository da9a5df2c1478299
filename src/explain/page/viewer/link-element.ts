/**
 * Draws the link between two nodes. If its directions have different faults, each direction has its own line.
 *
 * @module
 */
import type { LinkFault } from '../recording/page-recording.ts';
import { svg } from './elements.ts';
import { between, type Point, type Way, wayOf } from './geometry.ts';

/** Distance of each direction from the middle, if they are drawn separately. */
const ASIDE = 7;

export interface LinkLook {
  readonly there: LinkFault | undefined;
  readonly back: LinkFault | undefined;
  /** The class of a direction without a fault. `idle`: a node is down. `away`: the line is not drawn. */
  readonly plain: 'open' | 'idle' | 'away';
  readonly isSelected: boolean;
}

export const lineElement = ([a, b]: Way, name: string): SVGElement =>
  svg('line', { x1: a.x, y1: a.y, x2: b.x, y2: b.y, class: name });

export const crossElement = ({ x, y }: Point): SVGElement =>
  svg('path', { class: 'cross', d: `M${x - 7} ${y - 7}l14 14m0-14l-14 14` });

export class LinkElement {
  readonly element = svg('g');
  readonly #drawn = svg('g');
  readonly #way: (isBack: boolean, aside: number) => Way;
  readonly #name: string;
  #shown = '';

  constructor(from: Point, to: Point, radius: number, name: string) {
    this.#name = name;
    this.#way = (isBack, aside) => (isBack ? wayOf(to, from, radius, aside) : wayOf(from, to, radius, aside));
    this.element.append(this.#drawn, lineElement(this.#way(false, 0), 'hit'));
  }

  show({ there, back, plain, isSelected }: LinkLook): void {
    const shown = `${there?.text} ${back?.text} ${plain} ${isSelected}`;
    if (shown === this.#shown) return;
    this.#shown = shown;
    this.element.setAttribute('class', `link${isSelected ? ' selected' : ''}`);
    const faults =
      there?.text === back?.text
        ? [there?.text]
        : [there && `there ${there.text}`, back && `back ${back.text}`];
    this.element.setAttribute('aria-label', [this.#name, ...faults].filter(Boolean).join(', '));
    this.#drawn.replaceChildren(
      ...(there?.text === back?.text
        ? directionElements(this.#way(false, 0), there?.kind ?? plain, false)
        : [
            ...directionElements(this.#way(false, ASIDE), there?.kind ?? plain, true),
            ...directionElements(this.#way(true, ASIDE), back?.kind ?? plain, true),
          ]),
    );
  }
}

function directionElements(
  way: Way,
  kind: LinkFault['kind'] | LinkLook['plain'],
  isOneWay: boolean,
): readonly SVGElement[] {
  if (kind === 'away') return [];
  const parts = [lineElement(way, kind)];
  if (isOneWay && (kind === 'cut' || kind === 'faulty')) parts.push(headElement(way, kind));
  if (kind === 'cut') parts.push(crossElement(between(way, isOneWay ? 0.62 : 0.5)));
  return parts;
}

function headElement([from, to]: Way, name: string): SVGElement {
  const angle = (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI;
  return svg('path', {
    class: `head ${name}`,
    d: 'M0 0l-13-7v14z',
    transform: `translate(${to.x} ${to.y}) rotate(${angle})`,
  });
}
