/**
 * Reads the settings file. A mistake only disables its own line and is reported. The program always starts.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../src/base/text/errors.ts';
import { readText } from '../../src/base/text/read-text.ts';
import { TextError } from '../../src/base/text/text-error.ts';
import { parse } from '../../src/cluster/chaos/language/parse.ts';
import { isKeyName, KEYS } from '../keys/keys.ts';
import { THEME_CHOICES } from '../state/look.ts';
import { DEFAULT_SETTINGS, type Settings } from '../state/settings.ts';
import { parseLocal } from './local-commands.ts';
import { parseTest } from './test-command.ts';

/** Returns `$XDG_CONFIG_HOME/raftkv/tui.conf`, by default under `~/.config`. */
export function settingsPath(env: NodeJS.ProcessEnv): string {
  return join(env.XDG_CONFIG_HOME || join(homedir(), '.config'), 'raftkv', 'tui.conf');
}

/** Matches a comment outside quotes: from a `#` at the start of a word to the end of the line. */
const COMMENT = /("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')|(?:^|\s)#.*$/g;

export interface ReadSettings {
  readonly settings: Settings;
  /** One message for each ignored line, with its line number. */
  readonly mistakes: readonly string[];
}

/** Checks a command. @throws Error that describes the mistake */
function command(line: string): string {
  const local = parseLocal(line);
  if (local?.kind === 'invalid') throw new Error(`${line}: ${local.text}`);
  if (local === null && parseTest(line) === null && parse(line, { anyMessage: true }) === null)
    throw new Error('expected a command');
  return line;
}

function oneOf<Name extends string>(names: readonly Name[], value: string): Name {
  const found = names.find(name => name === value);
  if (found === undefined) throw new Error(`expected ${names.join(', ')}; found ${value || 'nothing'}`);
  return found;
}

const isOn = (value: string): boolean => oneOf(['on', 'off'], value) === 'on';

/** Parses a key setting, such as `key f5: :load 200`, `key D: x` or `key K: none`. */
function withKey(settings: Settings, name: string, does: string): Settings {
  if (!isKeyName(name))
    throw new Error(`there is no key "${name}"; keys are named as in the help, also f1 to f12`);
  const isKnown = does === 'none' || KEYS.some(({ keys }) => keys.includes(does));
  if (does.startsWith(':') && does !== ':') command(does.slice(1).trim());
  else if (!isKnown) {
    throw new Error(
      `expected a key of the help, a command after a colon, or none; found ${does || 'nothing'}`,
    );
  }
  return { ...settings, keys: { ...settings.keys, [name]: does } };
}

/** @throws Error that describes the mistake in the line */
function withLine(settings: Settings, line: string): Settings {
  const [, name = '', value = ''] = /^(key\s+\S+?|[^:\s]+)\s*:\s*(.*)$/.exec(line) ?? [];
  if (name.startsWith('key')) return withKey(settings, name.replace(/^key\s+/, ''), value);
  switch (name) {
    case 'theme':
      return { ...settings, theme: oneOf(THEME_CHOICES, value) };
    case 'mouse':
      return { ...settings, mouse: isOn(value) };
    case 'welcome':
      return { ...settings, welcome: isOn(value) };
    case 'start':
      return { ...settings, start: [...settings.start, command(value.replace(/^:\s*/, ''))] };
    default:
      throw new Error(`expected "theme:", "mouse:", "welcome:", "key NAME:" or "start:"; found ${line}`);
  }
}

export function parseSettings(text: string): ReadSettings {
  let settings = DEFAULT_SETTINGS;
  const mistakes: string[] = [];
  for (const [at, whole] of text.split('\n').entries()) {
    const line = whole.replace(COMMENT, (_, quoted?: string) => quoted ?? '').trim();
    if (line === '') continue;
    try {
      settings = withLine(settings, line);
    } catch (error) {
      mistakes.push(`line ${at + 1}: ${messageOf(error)}`);
    }
  }
  return { settings, mistakes };
}

/** Returns the default settings if the file does not exist. */
export function loadSettings(path: string): ReadSettings {
  if (!existsSync(path)) return { settings: DEFAULT_SETTINGS, mistakes: [] };
  try {
    return parseSettings(readText(path));
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    return { settings: DEFAULT_SETTINGS, mistakes: [error.problem] };
  }
}
