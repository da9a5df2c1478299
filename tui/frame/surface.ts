/**
 * Paints the panels at the positions that the layout computes. The layout runs again only if the shape of the screen
 * changes. All other changes are painted at the known positions.
 *
 * Ink only computes positions. Painting through Ink would split and join every character of the screen for each frame.
 * That took 25 ms at 140×45, most of the processor time of the terminal's thread.
 *
 * @module
 */
import type { CommandLanguage } from '../state/prompt/command-language.js';
import type { StateStore } from '../state/store.js';
import type { Screen } from '../terminal/screen.js';
import { layRows, type Places, stackedPlaces } from './compose.js';
import { drawFrame, type ScreenFrame } from './frame.js';
import type { Row } from './rows.js';
import type { Theme, Themes } from './theme.js';

interface BlockShape {
  readonly key: string;
  readonly width: number;
  readonly height: number;
}

/** All values on which the positions depend. */
interface Shape {
  readonly columns: number;
  readonly rows: number;
  readonly slices: readonly (readonly BlockShape[])[];
}

interface SurfaceOptions {
  readonly store: StateStore;
  readonly themes: Themes;
  readonly language: CommandLanguage;
  readonly screen: Screen;
}

function shapeOf(frame: ScreenFrame, columns: number, rows: number): Shape {
  const slices = frame.slices.map(slice =>
    slice.map(block => ({ key: block.key, width: block.width, height: block.rows.length })),
  );
  return { columns, rows, slices };
}

function isSame(a: Shape, b: Shape): boolean {
  if (a.columns !== b.columns || a.rows !== b.rows || a.slices.length !== b.slices.length) return false;
  return a.slices.every((slice, line) => {
    const other = b.slices[line];
    if (other?.length !== slice.length) return false;
    return slice.every((block, at) => {
      const { key, width, height } = other[at] ?? {};
      return block.key === key && block.width === width && block.height === height;
    });
  });
}

export class Surface {
  readonly #options: SurfaceOptions;
  #frame: ScreenFrame;
  #shape: Shape;
  /** Null while the layout computes the positions for a new shape. */
  #places: Places | null;
  #onShape: (() => void) | null = null;

  constructor(options: SurfaceOptions) {
    this.#options = options;
    const { columns, rows } = options.store.shown();
    this.#frame = this.#draw();
    this.#shape = shapeOf(this.#frame, columns, rows);
    this.#places = stackedPlaces(this.#frame);
  }

  readonly shape = (): Shape => this.#shape;

  /** Registers the layout, which is notified of each new shape and responds with `place`. Without a layout, the slices are stacked. */
  readonly layOut = (onShape: () => void): (() => void) => {
    this.#onShape = onShape;
    return () => {
      this.#onShape = null;
    };
  };

  place(shape: Shape, places: Places): void {
    if (shape !== this.#shape) return;
    this.#places = places;
    this.#present();
  }

  /** Draws the current state of the store. */
  update(): void {
    const { columns, rows } = this.#options.store.shown();
    this.#frame = this.#draw();
    const shape = shapeOf(this.#frame, columns, rows);
    if (isSame(shape, this.#shape)) {
      this.#present();
      return;
    }
    this.#shape = shape;
    this.#places = this.#onShape === null ? stackedPlaces(this.#frame) : null;
    this.#onShape?.();
    this.#present();
  }

  #draw(): ScreenFrame {
    const { store, language } = this.#options;
    return drawFrame(store.shown(), this.#theme(), language);
  }

  #present(): void {
    if (this.#places === null) return;
    const rows = layRows(this.#frame, this.#places, this.#shape);
    this.#options.screen.present(paintRows(rows, this.#theme()));
  }

  #theme(): Theme {
    const { store, themes } = this.#options;
    return themes(store.shown().look);
  }
}

/** Converts rows to terminal output. Each span ends its own style, so that rows can be cut and joined. */
export function paintRow(row: Row, theme: Theme): string {
  let result = '';
  for (const { text, style, inverse } of row) {
    if (text === '') continue;
    const { on, off } = theme.codes[style];
    result += inverse ? `\x1b[7m${on}${text}${off}\x1b[27m` : on + text + off;
  }
  return result;
}

export function paintRows(rows: readonly Row[], theme: Theme): string[] {
  return rows.map(row => paintRow(row, theme));
}
