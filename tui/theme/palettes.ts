/**
 * Appearance of each style in each theme. Colour is never the only carrier of information: each style also has a glyph,
 * a word or a digit.
 *
 * The hues are those of Okabe and Ito, which people with any common form of colour blindness can distinguish. Text has
 * a contrast of at least 4.5 on the usual dark backgrounds, and of 7 on white, because a weak projector turns white
 * into grey.
 *
 * @module
 */
import type { Background, ThemeName } from '../state/look.ts';

export const STYLE_NAMES = [
  'plain',
  'dim',
  'bold',
  'border',
  'focus',
  'key',
  'leader',
  'follower',
  'candidate',
  'paused',
  'down',
  'good',
  'warning',
  'bad',
  'accent',
  'heat1',
  'heat2',
  'heat3',
  'heat4',
  'term0',
  'term1',
  'term2',
  'term3',
  'term4',
  'term5',
] as const;
export type StyleName = (typeof STYLE_NAMES)[number];

/**
 * Appearance of a style: attribute, foreground and background as `#rrggbb`, and a replacement for the foreground in the
 * 16-colour palette.
 */
export interface Appearance {
  readonly attribute?: 'bold' | 'dim' | 'underline';
  readonly color?: string;
  readonly background?: string;
  /** Ink's name of one of the 16 colours. */
  readonly ansi?: string;
}

const DARK: Readonly<Record<StyleName, Appearance>> = {
  plain: {},
  dim: { color: '#9aa0aa', ansi: 'blackBright' },
  bold: { attribute: 'bold' },
  border: { color: '#737b8a', ansi: 'blackBright' },
  focus: { attribute: 'bold', color: '#e8e8e8', ansi: 'whiteBright' },
  key: { attribute: 'bold', color: '#56b4e9', ansi: 'cyanBright' },
  leader: { attribute: 'bold', color: '#2fc79a', ansi: 'greenBright' },
  follower: { color: '#56b4e9', ansi: 'cyan' },
  candidate: { attribute: 'bold', color: '#e69f00', ansi: 'yellowBright' },
  paused: { color: '#d791b7', ansi: 'magentaBright' },
  down: { color: '#ec8556', ansi: 'redBright' },
  good: { color: '#2fc79a', ansi: 'green' },
  warning: { color: '#e69f00', ansi: 'yellow' },
  bad: { attribute: 'bold', color: '#ec8556', ansi: 'redBright' },
  accent: { color: '#f0e442', ansi: 'yellowBright' },
  heat1: { color: '#ffffff', background: '#3a4060', ansi: 'cyan' },
  heat2: { color: '#ffffff', background: '#5d6375', ansi: 'yellow' },
  heat3: { color: '#000000', background: '#a69d6f', ansi: 'yellowBright' },
  heat4: { color: '#000000', background: '#fde737', ansi: 'redBright' },
  term0: { color: '#56b4e9', ansi: 'cyan' },
  term1: { color: '#e69f00', ansi: 'yellow' },
  term2: { color: '#2fc79a', ansi: 'green' },
  term3: { color: '#d791b7', ansi: 'magenta' },
  term4: { color: '#f0e442', ansi: 'yellowBright' },
  term5: { color: '#7f9cf5', ansi: 'blueBright' },
};

/**
 * Theme for light backgrounds. Of the 16 colours, green, yellow and cyan are unreadable on white, and grey is
 * unreadable with a weak projector.
 */
const LIGHT: Readonly<Record<StyleName, Appearance>> = {
  plain: {},
  dim: { color: '#4b5563' },
  bold: { attribute: 'bold' },
  border: { color: '#6b7280', ansi: 'blackBright' },
  focus: { attribute: 'bold', color: '#000000', ansi: 'black' },
  key: { attribute: 'bold', color: '#00477a', ansi: 'blue' },
  leader: { attribute: 'bold', color: '#005a43', ansi: 'black' },
  follower: { color: '#004f80', ansi: 'blue' },
  candidate: { attribute: 'bold', color: '#744600', ansi: 'magenta' },
  paused: { color: '#7d2f5f', ansi: 'magenta' },
  down: { color: '#8f3500', ansi: 'red' },
  good: { color: '#005a43', ansi: 'black' },
  warning: { color: '#744600', ansi: 'magenta' },
  bad: { attribute: 'bold', color: '#a01c00', ansi: 'red' },
  accent: { color: '#5521a8', ansi: 'blue' },
  heat1: { color: '#000000', background: '#d5dced', ansi: 'blue' },
  heat2: { color: '#000000', background: '#a3b3d1', ansi: 'magenta' },
  heat3: { color: '#ffffff', background: '#4a5f8c', ansi: 'red' },
  heat4: { color: '#ffffff', background: '#00204d', ansi: 'red' },
  term0: { color: '#004f80', ansi: 'blue' },
  term1: { color: '#744600', ansi: 'magenta' },
  term2: { color: '#005a43', ansi: 'black' },
  term3: { color: '#7d2f5f', ansi: 'red' },
  term4: { color: '#564a00', ansi: 'blackBright' },
  term5: { color: '#2f3f9f', ansi: 'blue' },
};

/** Theme without colours: important text is bold, unimportant text is faint. */
const MONO: Readonly<Record<StyleName, Appearance>> = {
  ...mapStyles(() => ({})),
  dim: { attribute: 'dim' },
  bold: { attribute: 'bold' },
  border: { attribute: 'dim' },
  focus: { attribute: 'bold' },
  key: { attribute: 'bold' },
  leader: { attribute: 'bold' },
  candidate: { attribute: 'bold' },
  down: { attribute: 'bold' },
  bad: { attribute: 'bold' },
  warning: { attribute: 'bold' },
  heat3: { attribute: 'bold' },
  heat4: { attribute: 'bold' },
};

const CONTRAST_ON_DARK: Readonly<Record<StyleName, Appearance>> = {
  ...mapStyles(() => ({})),
  bold: { attribute: 'bold' },
  focus: { attribute: 'bold', color: '#ffffff', ansi: 'whiteBright' },
  key: { attribute: 'bold', color: '#00ffff', ansi: 'cyanBright' },
  leader: { attribute: 'bold', color: '#00ff66', ansi: 'greenBright' },
  candidate: { attribute: 'bold', color: '#ffff00', ansi: 'yellowBright' },
  paused: { color: '#ff80ff', ansi: 'magentaBright' },
  down: { attribute: 'bold', color: '#ff7d7d', ansi: 'redBright' },
  good: { color: '#00ff66', ansi: 'greenBright' },
  warning: { color: '#ffff00', ansi: 'yellowBright' },
  bad: { attribute: 'bold', color: '#ff7d7d', ansi: 'redBright' },
  accent: { color: '#ffff00', ansi: 'yellowBright' },
  heat1: { color: '#00ffff', ansi: 'cyanBright' },
  heat2: { color: '#ffff00', ansi: 'yellowBright' },
  heat3: { attribute: 'bold', color: '#ffff00', ansi: 'yellowBright' },
  heat4: { attribute: 'bold', color: '#ff7d7d', ansi: 'redBright' },
};

const BLACK: Appearance = { color: '#000000', ansi: 'black' };
const BOLD_BLACK: Appearance = { attribute: 'bold', ...BLACK };

const CONTRAST_ON_LIGHT: Readonly<Record<StyleName, Appearance>> = {
  ...mapStyles(() => BLACK),
  plain: {},
  bold: BOLD_BLACK,
  focus: BOLD_BLACK,
  key: { attribute: 'bold', color: '#00309c', ansi: 'blue' },
  leader: BOLD_BLACK,
  candidate: { attribute: 'bold', color: '#7a0068', ansi: 'magenta' },
  down: { attribute: 'bold', color: '#9c0000', ansi: 'red' },
  bad: { attribute: 'bold', color: '#9c0000', ansi: 'red' },
  warning: { color: '#7a0068', ansi: 'magenta' },
  heat3: { attribute: 'bold', color: '#9c0000', ansi: 'red' },
  heat4: { attribute: 'bold', color: '#9c0000', ansi: 'red' },
};

function mapStyles(make: () => Appearance): Record<StyleName, Appearance> {
  return Object.fromEntries(STYLE_NAMES.map(name => [name, make()])) as Record<StyleName, Appearance>;
}

/** @param background selects the variant of the high-contrast theme */
export function appearancesOf(
  name: ThemeName,
  background: Background,
): Readonly<Record<StyleName, Appearance>> {
  switch (name) {
    case 'dark':
      return DARK;
    case 'light':
      return LIGHT;
    case 'mono':
      return MONO;
    case 'high-contrast':
      return background === 'light' ? CONTRAST_ON_LIGHT : CONTRAST_ON_DARK;
  }
}
