/**
 * The user's settings, as read from the settings file.
 *
 * @module
 */
import type { ThemeChoice } from './look.ts';

export interface Settings {
  /** Null: the file sets no theme. */
  readonly theme: ThemeChoice | null;
  readonly mouse: boolean;
  readonly welcome: boolean;
  /** Custom actions of keys in the panels: another key, `:` and a command, or `none`. */
  readonly keys: Readonly<Record<string, string>>;
  /** Commands that run once there is a leader, as if the user had typed them. */
  readonly start: readonly string[];
}

export const DEFAULT_SETTINGS: Settings = { theme: null, mouse: true, welcome: true, keys: {}, start: [] };
