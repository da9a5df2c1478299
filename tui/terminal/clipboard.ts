/**
 * Copies text to the clipboard of the user's terminal, also over ssh and inside tmux or GNU screen.
 *
 * @module
 */
import { runToEnd } from '../../src/base/system/run-to-end.ts';

/** Limit of most terminals. They may silently cut longer text. */
const MAX_BYTES = 74_000;
const TMUX_LIMIT_MS = 2_000;

export class TooLong extends Error {}

/** Terminal multiplexer between this program and the terminal; null: none. */
export type Between = 'tmux' | 'screen' | null;

/**
 * Detects the multiplexer. Both may set TERM to `screen`, and over ssh only TERM is available. An ambiguous name counts
 * as GNU screen, which would print a sequence that is meant for tmux.
 */
export function betweenOf({ TERM = '', TMUX = '', STY = '' }: NodeJS.ProcessEnv): Between {
  if (TMUX !== '' || TERM.startsWith('tmux')) return 'tmux';
  return STY !== '' || TERM.startsWith('screen') ? 'screen' : null;
}

/** Longest string that GNU screen passes on at once (256 bytes up to version 4.0.3, 768 in newer versions). */
const SCREEN_STRING = 250;

/**
 * Returns the OSC 52 sequence that sets the clipboard. tmux and screen pass on only sequences that are wrapped for
 * them. tmux also accepts the plain sequence if its settings allow it.
 */
export function clipboardSequence(text: string, between: Between = null): string {
  const bytes = Buffer.from(text, 'utf8');
  if (bytes.length > MAX_BYTES) throw new TooLong(`${bytes.length} bytes do not fit into the clipboard`);
  const plain = `\x1b]52;c;${bytes.toString('base64')}\x07`;
  if (between === 'tmux') return `${plain}\x1bPtmux;${plain.replaceAll('\x1b', '\x1b\x1b')}\x1b\\`;
  if (between === null) return plain;
  const parts = plain.match(new RegExp(`[\\s\\S]{1,${SCREEN_STRING}}`, 'g')) ?? [];
  return parts.map(part => `\x1bP${part}\x1b\\`).join('');
}

/**
 * Loads the text into tmux's paste buffer, from which `prefix ]` pastes it. With `-w`, tmux also sets the clipboard of
 * its own terminal.
 */
async function loadTmuxBuffer(input: string): Promise<boolean> {
  const signal = AbortSignal.timeout(TMUX_LIMIT_MS);
  return (await runToEnd('tmux', ['load-buffer', '-w', '-'], { input, signal })).code === 0;
}

/**
 * @param write writes a sequence to the terminal
 * @returns the destination of the text, as shown to the user
 * @throws TooLong
 */
export async function copyText(
  text: string,
  env: NodeJS.ProcessEnv,
  write: (sequence: string) => void,
): Promise<string> {
  const sequence = clipboardSequence(text, betweenOf(env));
  if (env.TMUX && (await loadTmuxBuffer(text))) return "to the clipboard and tmux's buffer";
  write(sequence);
  return 'to the clipboard';
}
