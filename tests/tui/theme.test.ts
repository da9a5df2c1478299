/**
 * Tests that all texts are readable on every background that a theme supports, and that the program chooses the theme from the terminal's
 * reports.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { guessBackground } from '../../tui/state/look.ts';
import { appearancesOf, STYLE_NAMES } from '../../tui/theme/palettes.ts';
import { createTheme, themesFor } from '../../tui/theme/theme.ts';

/** Dark: black, and the backgrounds of VS Code, One Dark and Nord. Light: white, Solarized and paper. */
const BACKGROUNDS = {
  dark: ['#000000', '#1e1e1e', '#282c34', '#2e3440'],
  light: ['#ffffff', '#fdf6e3', '#f0f0f0'],
};

const channel = (value: number): number =>
  value <= 0.03928 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4;

function luminance(hex: string): number {
  const value = Number.parseInt(hex.slice(1), 16);
  const part = (shift: number): number => channel(((value >> shift) & 255) / 255);
  return 0.2126 * part(16) + 0.7152 * part(8) + 0.0722 * part(0);
}

/** Returns the contrast by the WCAG definition, from 1 to 21. Text needs at least 4.5. */
function contrast(one: string, other: string): number {
  const both = [luminance(one), luminance(other)];
  return (Math.max(...both) + 0.05) / (Math.min(...both) + 0.05);
}

for (const [name, background, least] of [
  ['dark', 'dark', 4.5],
  ['light', 'light', 6],
  ['high-contrast', 'dark', 4.5],
  ['high-contrast', 'light', 7],
] as const) {
  test(`${name} can be read on ${background} backgrounds`, () => {
    const looks = appearancesOf(name, background);
    for (const style of STYLE_NAMES) {
      const { color, background: own } = looks[style];
      if (color === undefined) continue;
      const wanted = style === 'border' ? 2.5 : least;
      for (const ground of own === undefined ? BACKGROUNDS[background] : [own]) {
        const reached = contrast(color, ground);
        assert.ok(reached >= wanted, `${style} ${color} on ${ground}: ${reached.toFixed(1)}`);
      }
    }
  });
}

test('the focus stands out from other frames', () => {
  for (const background of ['dark', 'light'] as const) {
    const { focus, border } = appearancesOf(background, background);
    const [ground = ''] = BACKGROUNDS[background];
    assert.ok(contrast(focus.color ?? '', ground) > 2 * contrast(border.color ?? '', ground), background);
  }
});

test('256 colours come as near as they can', () => {
  const { styles } = createTheme('light', 2, false);
  assert.is(styles.dim.color, 'ansi256(240)');
  assert.is(styles.focus.color, 'ansi256(16)');
});

test('COLORFGBG tells dark from light', () => {
  assert.is(guessBackground({}), 'dark');
  assert.is(guessBackground({ COLORFGBG: '15;0' }), 'dark');
  assert.is(guessBackground({ COLORFGBG: '0;15' }), 'light');
  assert.is(guessBackground({ COLORFGBG: '0;default;7' }), 'light');
});

test('a theme that was chosen stays, whatever the background is', () => {
  const themes = themesFor(3, false);
  assert.is(themes({ choice: 'auto', background: 'light' }).name, 'light');
  assert.is(themes({ choice: 'dark', background: 'light' }).name, 'dark');
  assert.is(themes({ choice: 'auto', background: 'light' }), themes({ choice: 'auto', background: 'light' }));
});

test.run();
