/**
 * Draws lines with Braille characters: each character has two by four dots.
 *
 * @module
 */

import type { StyleName } from '../theme/theme.js';
import { mergeSpans, type Row, span } from './rows.js';

const DOTS_ACROSS = 2;
const DOTS_DOWN = 4;
const FIRST = 0x2800;
/** Bits of the dots in a character, row by row. */
const BITS = [0x01, 0x08, 0x02, 0x10, 0x04, 0x20, 0x40, 0x80] as const;

export interface Dot {
  readonly x: number;
  readonly y: number;
}

interface Cell {
  bits: number;
  text: string;
  style: StyleName;
}

export class Braille {
  readonly #cells: Cell[][];
  /** Size in dots. */
  readonly width: number;
  readonly height: number;

  /** @param columns width in characters; `rows` is the height in characters */
  constructor(columns: number, rows: number) {
    this.width = columns * DOTS_ACROSS;
    this.height = rows * DOTS_DOWN;
    this.#cells = Array.from({ length: rows }, () =>
      Array.from({ length: columns }, (): Cell => ({ bits: 0, text: '', style: 'plain' })),
    );
  }

  dot({ x, y }: Dot, style: StyleName): void {
    const [column, row] = [Math.round(x), Math.round(y)];
    const cell = this.#cells[Math.floor(row / DOTS_DOWN)]?.[Math.floor(column / DOTS_ACROSS)];
    if (cell === undefined) return;
    cell.bits |= BITS[(row % DOTS_DOWN) * DOTS_ACROSS + (column % DOTS_ACROSS)] ?? 0;
    cell.style = style;
  }

  /** Draws a part of the line between two dots. `begin` and `end` are shares of its length, from 0 to 1. `stride` is the distance of its dots. */
  line(from: Dot, to: Dot, style: StyleName, begin = 0, end = 1, stride = 1): void {
    const steps = Math.max(1, Math.ceil(Math.hypot(to.x - from.x, to.y - from.y)));
    for (let step = Math.floor(begin * steps); step <= end * steps; step += stride) {
      const share = step / steps;
      this.dot({ x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share }, style);
    }
  }

  /** Writes text instead of dots, starting at the character that contains the given dot. */
  write({ x, y }: Dot, text: string, style: StyleName): void {
    const row = this.#cells[Math.floor(y / DOTS_DOWN)];
    const start = Math.floor(x / DOTS_ACROSS);
    for (const [at, character] of [...text].entries()) {
      const cell = row?.[start + at];
      if (cell !== undefined) Object.assign(cell, { text: character, style });
    }
  }

  /** Removes the dots of some characters, but no text. */
  clear({ x, y }: Dot, characters: number): void {
    const start = Math.floor(x / DOTS_ACROSS);
    for (const cell of this.#cells[Math.floor(y / DOTS_DOWN)]?.slice(
      Math.max(0, start),
      start + characters,
    ) ?? [])
      cell.bits = 0;
  }

  /** @param isAscii whether a full stop stands for any dots */
  rows(isAscii: boolean): readonly Row[] {
    const dots = (bits: number): string => (isAscii ? '.' : String.fromCodePoint(FIRST + bits));
    return this.#cells.map(cells =>
      mergeSpans(cells.map(({ bits, text, style }) => span(text || (bits === 0 ? ' ' : dots(bits)), style))),
    );
  }
}
