/**
 * Themes: the props of Ink's `Text` for each style, and the glyphs.
 *
 * @module
 */
import type { BoxProps, TextProps } from 'ink';
import { type Background, type Look, type ThemeName, themeOf } from '../state/look.ts';
import { type Appearance, appearancesOf, STYLE_NAMES, type StyleName } from './palettes.ts';

export type { StyleName } from './palettes.ts';

/** 0: no colour, 1: the 16 colours, 2: 256 colours, 3: true colour. */
export type ColorLevel = 0 | 1 | 2 | 3;

const UNICODE_GLYPHS = {
  leader: '★',
  follower: '●',
  candidate: '◐',
  preCandidate: '◌',
  paused: '‖',
  down: '✖',
  faulty: '!',
  starting: '…',
  removed: '–',
  unknown: '?',
  selected: '▶',
  above: '▼',
  tick: '╷',
  heart: '♥',
  message: '•',
  reply: '∘',
  entry: '◆',
  travelling: '◇',
  incoming: '◂',
  cut: '✕',
  self: '╲',
  none: '·',
  clogged: '≡',
  ok: '✓',
  differs: '≠',
  failed: '✗',
  live: '●',
  separator: '│',
  full: '▰',
  empty: '▱',
  gap: '░',
  line: '─',
  ellipsis: '…',
  more: '↕',
  arrow: '→',
  both: '⇄',
  minus: '−',
  members: '§',
  sparks: '▁▂▃▄▅▆▇█',
};
export type Glyphs = { readonly [Name in keyof typeof UNICODE_GLYPHS]: string };

const ASCII_GLYPHS: Glyphs = {
  leader: '*',
  follower: 'o',
  candidate: '?',
  preCandidate: '~',
  paused: '=',
  down: 'x',
  faulty: '!',
  starting: '.',
  removed: '-',
  unknown: '?',
  selected: '>',
  above: 'v',
  tick: '|',
  heart: 'v',
  message: '+',
  reply: ':',
  entry: '@',
  travelling: '&',
  incoming: '<',
  cut: 'X',
  self: '\\',
  none: '.',
  clogged: '%',
  ok: 'ok',
  differs: '#',
  failed: '!!',
  live: 'o',
  separator: '|',
  full: '#',
  empty: '-',
  gap: ' ',
  line: '-',
  ellipsis: '~',
  more: '^v',
  arrow: '->',
  both: '<>',
  minus: '-',
  members: '$',
  sparks: '_.,-=+*#',
};

type Border = NonNullable<BoxProps['borderStyle']>;

const ASCII_HEAVY: Border = {
  topLeft: '#',
  top: '=',
  topRight: '#',
  right: '#',
  bottomRight: '#',
  bottom: '=',
  bottomLeft: '#',
  left: '#',
};

export type TextStyle = Pick<TextProps, 'color' | 'backgroundColor' | 'bold' | 'dimColor' | 'underline'>;

export interface Theme {
  readonly name: ThemeName;
  readonly level: ColorLevel;
  readonly ascii: boolean;
  readonly glyphs: Glyphs;
  readonly styles: Readonly<Record<StyleName, TextStyle>>;
  readonly borders: { readonly light: Border; readonly heavy: Border };
}

function rgb(hex: string): readonly [number, number, number] {
  const value = Number.parseInt(hex.slice(1), 16);
  return [value >> 16, (value >> 8) & 255, value & 255];
}

/** Brightness of the steps in the 6×6×6 cube of the 256 colours. */
const CUBE_STEPS = [0, 95, 135, 175, 215, 255] as const;
const FIRST_GREY = 232;
const LAST_GREY = 255;

type Rgb = readonly [red: number, green: number, blue: number];

const distance = ([r, g, b]: Rgb, [red, green, blue]: Rgb): number =>
  (r - red) ** 2 + (g - green) ** 2 + (b - blue) ** 2;

function nearestStep(part: number): number {
  const gaps = CUBE_STEPS.map(step => Math.abs(step - part));
  return gaps.indexOf(Math.min(...gaps));
}

/** Returns the nearest of the 256 colours. Only the colour cube and the greys are used, because users can redefine the first 16 colours. */
function nearestColor(hex: string): number {
  const wanted = rgb(hex);
  const [red, green, blue] = wanted.map(nearestStep) as unknown as Rgb;
  const inCube: Rgb = [CUBE_STEPS[red] ?? 0, CUBE_STEPS[green] ?? 0, CUBE_STEPS[blue] ?? 0];
  const mean = (wanted[0] + wanted[1] + wanted[2]) / 3;
  const code = Math.max(FIRST_GREY, Math.min(LAST_GREY, Math.round((mean - 8) / 10) + FIRST_GREY));
  const grey = 8 + 10 * (code - FIRST_GREY);
  return distance([grey, grey, grey], wanted) < distance(inCube, wanted)
    ? code
    : 16 + 36 * red + 6 * green + blue;
}

const colorAt = (level: ColorLevel, hex: string): string =>
  level === 3 ? hex : `ansi256(${nearestColor(hex)})`;

function textStyle({ attribute, color, background, ansi }: Appearance, level: ColorLevel): TextStyle {
  return {
    bold: attribute === 'bold',
    dimColor: attribute === 'dim',
    underline: attribute === 'underline',
    ...(level === 1 && ansi !== undefined ? { color: ansi } : {}),
    ...(level >= 2 && color !== undefined ? { color: colorAt(level, color) } : {}),
    ...(level >= 2 && background !== undefined ? { backgroundColor: colorAt(level, background) } : {}),
  };
}

export function createTheme(
  name: ThemeName,
  level: ColorLevel,
  ascii: boolean,
  background: Background = 'dark',
): Theme {
  const looks = appearancesOf(level === 0 ? 'mono' : name, background);
  const styles = Object.fromEntries(
    STYLE_NAMES.map(style => [style, textStyle(looks[style], level)]),
  ) as Theme['styles'];
  return ascii
    ? { name, level, ascii, styles, glyphs: ASCII_GLYPHS, borders: { light: 'classic', heavy: ASCII_HEAVY } }
    : { name, level, ascii, styles, glyphs: UNICODE_GLYPHS, borders: { light: 'single', heavy: 'bold' } };
}

/** Returns the theme for a look. Each theme is created only once. */
export type Themes = (look: Look) => Theme;

export function themesFor(level: ColorLevel, ascii: boolean): Themes {
  const made = new Map<string, Theme>();
  return look => {
    const name = themeOf(look);
    const key = `${name} ${look.background}`;
    const theme = made.get(key) ?? createTheme(name, level, ascii, look.background);
    made.set(key, theme);
    return theme;
  };
}

/** Detects the colours that the terminal supports from its environment. A NO_COLOR that is not empty disables colours (no-color.org). */
export function detectColorLevel(env: NodeJS.ProcessEnv): ColorLevel {
  if (env.NO_COLOR || env.TERM === 'dumb') return 0;
  const forced = env.FORCE_COLOR;
  if (forced === '0' || forced === 'false') return 0;
  if (forced === '1' || forced === '2' || forced === '3') return Number(forced) as ColorLevel;
  if (env.COLORTERM === 'truecolor' || env.COLORTERM === '24bit') return 3;
  const term = env.TERM ?? '';
  // Windows Terminal sets neither TERM nor COLORTERM.
  if (term === '' && env.WT_SESSION) return 3;
  if (/-direct$/.test(term)) return 3;
  return /256color/.test(term) ? 2 : 1;
}

/**
 * Whether the terminal cannot show all characters: the locale is not UTF-8, or it is the Linux console. An unset locale
 * counts as UTF-8.
 */
export function needsAscii(env: NodeJS.ProcessEnv): boolean {
  const locale = env.LC_ALL || env.LC_CTYPE || env.LANG || '';
  return env.TERM === 'linux' || (locale !== '' && !/utf-?8/i.test(locale));
}
