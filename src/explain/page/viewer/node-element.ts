/**
 * Draws one node of a cluster: its name, role, term and election timer.
 *
 * @module
 */
import type { PageRole } from '../recording/page-recording.ts';
import { svg } from './elements.ts';
import { type Box, LABEL, type LabelPlace, type Point } from './geometry.ts';

export const GLYPHS: Readonly<Record<PageRole, string>> = {
  leader: '★',
  follower: '',
  candidate: '◐',
  'pre-candidate': '◌',
  down: '✖',
  faulty: '!',
  paused: '‖',
  starting: '…',
  serving: '',
  learner: '',
  removed: '',
};

/** Returns the colour class of a term. The colours repeat after eight terms, but the number of the term is always shown too. */
export const toneOf = (term: number): string => (term === 0 ? 'none' : `t${term % 8}`);

export interface NodeLook {
  readonly role: PageRole;
  readonly term: number;
  /** Remaining share (0–1) of the election timeout, or null. */
  readonly timeoutLeft: number | null;
  /** Up to two lines of text beside the node, outside the ring. */
  readonly below: readonly string[];
  readonly isSelected?: boolean;
}

/** The radius for which the font sizes are given. */
const FULL_RADIUS = 48;
/** A smaller circle has room only for the name. */
const SMALLEST_WITH_TERM = 33;

/** Returns the baseline of a line beside a node, from the node's middle, and its font size. */
function outsideLine(
  line: number,
  radius: number,
  { isAbove }: LabelPlace,
): { readonly y: number; readonly font: number } {
  const size = radius / FULL_RADIUS;
  const middle = radius + LABEL.gap + (line + 0.5) * LABEL.height * size * 0.85;
  return { y: (isAbove ? -middle : middle) + 8, font: Math.max(16, (line === 0 ? 21 : 20) * size) };
}

/** Sorts the lines beside a node by their distance from it, so that they read from top to bottom. */
export const outwards = (lines: readonly string[], { isAbove }: LabelPlace): readonly string[] =>
  isAbove ? lines.toReversed() : lines;

/** Estimates the room of a line beside a node, because measuring it would make the browser lay out the page. */
export function textBoxOf(text: string, line: number, place: Point, radius: number, label: LabelPlace): Box {
  const { y, font } = outsideLine(line, radius, label);
  const width = text.length * font * 0.62;
  return { x: place.x + label.x - width / 2, y: place.y + y - font, width, height: font * 1.3 };
}

export class NodeElement {
  readonly element: SVGGElement;
  readonly #node: number;
  readonly #label: LabelPlace;
  readonly #isSmall: boolean;
  readonly #timer: SVGElement;
  readonly #lines: Readonly<Record<'glyph' | 'name' | 'term' | 'first' | 'second', SVGElement>>;
  readonly #around: number;
  #shown = '';

  constructor(node: number, place: Point, radius: number, label: LabelPlace) {
    this.#node = node;
    this.#label = label;
    this.#isSmall = radius < SMALLEST_WITH_TERM;
    const size = radius / FULL_RADIUS;
    const text = (name: string, y: number, font: number): SVGElement =>
      svg('text', { class: name, y: y * size, 'font-size': Math.max(16, font * size) });
    const outside = (line: number): SVGElement => {
      const { y, font } = outsideLine(line, radius, label);
      return svg('text', { class: 'below', x: label.x, y, 'font-size': font });
    };
    this.#lines = {
      glyph: text('glyph', -22, 21),
      name: text('name', 6, 28),
      term: text('term', 28, 20),
      first: outside(0),
      second: outside(1),
    };
    this.#around = 2 * Math.PI * (radius + 7);
    this.#timer = svg('circle', { class: 'timer', r: radius + 7, transform: 'rotate(-90)' });
    this.element = svg(
      'g',
      { transform: `translate(${place.x} ${place.y})`, 'data-node': node },
      svg('circle', { class: 'halo', r: radius + 14 }),
      svg('circle', { class: 'disc', r: radius }),
      this.#timer,
      ...Object.values(this.#lines),
    );
  }

  /** Sets only what has changed, because the lab calls this sixty times per second. */
  show({ role, term, timeoutLeft, below, isSelected = false }: NodeLook): void {
    this.#timer.setAttribute('stroke-dasharray', `${(timeoutLeft ?? 0) * this.#around} ${this.#around}`);
    const shown = `${role} ${term} ${below.join()} ${isSelected}`;
    if (shown === this.#shown) return;
    this.#shown = shown;
    const tone = role === 'down' || role === 'faulty' ? 'none' : toneOf(term);
    this.element.setAttribute('class', `node ${role} ${tone}${isSelected ? ' selected' : ''}`);
    this.element.setAttribute('aria-label', [`n${this.#node}: ${role}`, `term ${term}`, ...below].join(', '));
    const { glyph, name, term: termLine, first, second } = this.#lines;
    glyph.textContent = this.#isSmall ? '' : GLYPHS[role];
    name.textContent = `${this.#isSmall ? GLYPHS[role] || 'n' : 'n'}${this.#node}`;
    termLine.textContent = this.#isSmall ? '' : `term ${term}`;
    [first.textContent = '', second.textContent = ''] = outwards(below, this.#label);
  }
}
