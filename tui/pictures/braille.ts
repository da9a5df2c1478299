/**
 * Draws lines with Braille characters: each character has two by four dots.
 *
 * @module
 */

import { clustersOf, textWidth } from '../../src/base/display/clusters.ts';
import type { StyleName } from '../theme/theme.ts';
import type { Row } from './rows.ts';

const DOTS_ACROSS = 2;
const DOTS_DOWN = 4;
const FIRST = 0x2800;
/** Bits of the dots in a character, row by row. */
const BITS = [0x01, 0x08, 0x02, 0x10, 0x04, 0x20, 0x40, 0x80] as const;

export interface Dot {
  readonly x: number;
  readonly y: number;
}

export const between = (from: Dot, to: Dot, share: number): Dot => ({
  x: from.x + (to.x - from.x) * share,
  y: from.y + (to.y - from.y) * share,
});

export function arrowhead(from: Dot, to: Dot, isAscii: boolean): string {
  const [x, y] = [to.x - from.x, to.y - from.y];
  const direction = Math.abs(x) > Math.abs(y) ? Number(x < 0) : 2 + Number(y < 0);
  return (isAscii ? '><v^' : '▸◂▾▴').charAt(direction);
}

export class Braille {
  readonly #columns: number;
  readonly #rows: number;
  /** The dots of each character, row by row. */
  readonly #bits: Uint8Array;
  readonly #texts: string[];
  readonly #styles: StyleName[];
  readonly #filled = new Set<number>();
  /** Size in dots. */
  readonly width: number;
  readonly height: number;

  /** @param columns width in characters; `rows` is the height in characters */
  constructor(columns: number, rows: number) {
    this.#columns = Math.max(0, columns);
    this.#rows = Math.max(0, rows);
    this.width = columns * DOTS_ACROSS;
    this.height = rows * DOTS_DOWN;
    this.#bits = new Uint8Array(this.#columns * this.#rows);
    this.#texts = new Array<string>(this.#bits.length).fill('');
    this.#styles = new Array<StyleName>(this.#bits.length).fill('plain');
  }

  /** Returns the index of the character that contains a dot; null: the dot is outside. */
  #cellAt(x: number, y: number): number | null {
    const isInside = x >= 0 && x < this.width && y >= 0 && y < this.height;
    return isInside ? Math.floor(y / DOTS_DOWN) * this.#columns + Math.floor(x / DOTS_ACROSS) : null;
  }

  #dot(x: number, y: number, style: StyleName): void {
    const cell = this.#cellAt(x, y);
    if (cell === null) return;
    this.#bits[cell] =
      (this.#bits[cell] ?? 0) | (BITS[(y % DOTS_DOWN) * DOTS_ACROSS + (x % DOTS_ACROSS)] ?? 0);
    this.#styles[cell] = style;
  }

  /** Draws a part of the line between two dots. `begin` and `end` are shares of its length, from 0 to 1. `stride` is the distance of its dots. */
  line(from: Dot, to: Dot, style: StyleName, begin = 0, end = 1, stride = 1): void {
    const steps = Math.max(1, Math.ceil(Math.hypot(to.x - from.x, to.y - from.y)));
    for (let step = Math.floor(begin * steps); step <= end * steps; step += stride) {
      const share = step / steps;
      this.#dot(
        Math.round(from.x + (to.x - from.x) * share),
        Math.round(from.y + (to.y - from.y) * share),
        style,
      );
    }
  }

  /** Writes text instead of dots, starting at the character that contains the given dot. */
  write({ x, y }: Dot, text: string, style: StyleName, isFilled = false): void {
    let at = 0;
    for (const cluster of clustersOf(text)) {
      const cell = this.#cellAt(x + at * DOTS_ACROSS, y);
      at += cluster.width;
      if (cell === null || x + (at - 1) * DOTS_ACROSS >= this.width) continue;
      if (isFilled) this.#filled.add(cell);
      this.#texts[cell] = cluster.text;
      this.#styles[cell] = style;
    }
  }

  /** Empties some characters. */
  clear({ x, y }: Dot, characters: number): void {
    for (let at = 0; at < characters; at++) {
      const cell = this.#cellAt(x + at * DOTS_ACROSS, y);
      if (cell === null) continue;
      this.#bits[cell] = 0;
      this.#texts[cell] = '';
    }
  }

  /** @param isAscii whether a full stop stands for any dots */
  rows(isAscii: boolean): readonly Row[] {
    return Array.from({ length: this.#rows }, (_, row) => {
      const spans: { text: string; style: StyleName; inverse?: true }[] = [];
      for (let cell = row * this.#columns; cell < (row + 1) * this.#columns; cell++) {
        const bits = this.#bits[cell] ?? 0;
        const text =
          this.#texts[cell] || (bits === 0 ? ' ' : isAscii ? '.' : String.fromCharCode(FIRST + bits));
        const style = this.#styles[cell] ?? 'plain';
        const last = spans.at(-1);
        // A space has no visible style, and fewer spans are drawn faster.
        const isFilled = this.#filled.has(cell);
        if (
          last !== undefined &&
          isFilled === (last.inverse === true) &&
          (last.style === style || text === ' ')
        )
          last.text += text;
        else spans.push(isFilled ? { text, style, inverse: true } : { text, style });
        // A wide character covers the next cell.
        if (text !== ' ') cell += Math.max(0, textWidth(text) - 1);
      }
      return spans;
    });
  }
}
