/**
 * Finds a log entry by its content like a user, from the end of the log to the left.
 *
 * @module
 */
import type { TmuxTerminal } from './tmux-terminal.ts';

/** Elections on a busy machine add further entries after the wanted one. */
const MAX_STEPS = 15;

/**
 * Returns the screen that explains the entry. The log panel must have the focus.
 *
 * @throws if no entry contains the text
 */
export async function explainedEntry(terminal: TmuxTerminal, text: string): Promise<string> {
  let direction = 'Left';
  for (let step = 0; step < MAX_STEPS; step++) {
    terminal.press('Enter');
    const screen = await terminal.waitFor(
      'what the entry holds',
      shown => /It (contains|is empty|only advances|changes|completes)/.test(shown),
      40_000,
    );
    if (screen.includes(text)) return screen;
    terminal.press('Escape');
    const panels = await terminal.waitFor('the panels', shown => shown.includes('? help'));
    // The cursor starts at the last entry that the screen showed at that time. The wanted entry may have appeared later.
    if (panels.includes('Log entry 1 of')) direction = 'Right';
    terminal.press(direction);
  }
  throw new Error(`no entry holds ${text}; the screen is\n${terminal.screen()}`);
}
