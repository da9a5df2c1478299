/**
 * Finds the source line of each call of a Node.js or Python program, without a change to the program.
 *
 * A preloaded hook from `hooks/` wraps the function through which the client library sends commands. It appends the first words of each
 * command and the innermost line of the program's own code to a file. After the run, these words are matched with the recorded calls.
 *
 * @module
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, isAbsolute, join, relative } from 'node:path';
import { shippedFile } from '../base/config/load-config.js';
import { printableLine } from '../base/text/printable.js';
import type { RecordedEvent } from '../check/calls/recorded-call.js';

/** The hooks note this many words of a call, and this many bytes of each. */
const WORDS = 4;
const WORD_BYTES = 80;
const HOOKS = ['hook.cjs', 'sitecustomize.py'];

/** Identifies a call by its first words. A library may send a script as its text or as its hash, and in another form after a reconnect. */
function idOf([name = '', ...args]: readonly string[]): string {
  const words = args.slice(0, WORDS - 1).map(word => word.slice(0, WORD_BYTES));
  return JSON.stringify(/^eval/i.test(name) ? ['eval', ...words.slice(1)] : [name.toLowerCase(), ...words]);
}

export class SourceLines {
  readonly #folder = mkdtempSync(join(tmpdir(), 'raftkv-hook-'));
  readonly #remove = (): void => rmSync(this.#folder, { recursive: true, force: true });

  constructor() {
    // A hook writes to the folder in which it lies, so each store needs its own copies.
    for (const name of HOOKS)
      writeFileSync(join(this.#folder, name), readFileSync(shippedFile(`src/try/hooks/${name}`)));
    process.once('exit', this.#remove);
  }

  /** Returns the variables with the hooks added to them. */
  preloadedIn(own: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
    const { NODE_OPTIONS: options = '', PYTHONPATH: path = '' } = { ...process.env, ...own };
    return {
      ...own,
      NODE_OPTIONS: `${options} --require ${JSON.stringify(join(this.#folder, 'hook.cjs'))}`.trim(),
      PYTHONPATH: path === '' ? this.#folder : `${this.#folder}${delimiter}${path}`,
    };
  }

  /** Adds their source lines to the calls of the run that has just ended. */
  annotate(events: readonly RecordedEvent[]): readonly RecordedEvent[] {
    const noted = this.#takeNotes();
    if (noted.size === 0) return events;
    /** Line of the last queued command, by connection. redis-py sends its EXEC past the hook. */
    const queued = new Map<number, string | undefined>();
    // A call without a reply may be sent again by the library, so its line stays for the next call with these words.
    return events.map(event => {
      if (event.kind !== 'call') return event;
      const notes = noted.get(idOf(event.args)) ?? { lines: [], used: 0 };
      const source =
        notes.lines[Math.min(notes.used, notes.lines.length - 1)] ?? queued.get(event.connection);
      queued.set(event.connection, event.outcome === 'queued' ? source : undefined);
      if (event.reply !== null) notes.used++;
      return source === undefined ? event : { ...event, source };
    });
  }

  close(): void {
    process.off('exit', this.#remove);
    this.#remove();
  }

  #takeNotes(): ReadonlyMap<string, { readonly lines: string[]; used: number }> {
    const path = join(this.#folder, 'calls');
    const text = readFileSync(path, { encoding: 'utf8', flag: 'a+' });
    if (text !== '') writeFileSync(path, '');
    const noted = new Map<string, { readonly lines: string[]; used: number }>();
    for (const entry of text.split('\n')) {
      const note = noteIn(entry);
      if (note === null) continue;
      const known = noted.get(note.id) ?? { lines: [], used: 0 };
      noted.set(note.id, known);
      known.lines.push(note.source);
    }
    return noted;
  }
}

/** Returns null for a line that is not complete, because its process was killed. */
function noteIn(entry: string): { readonly id: string; readonly source: string } | null {
  try {
    const [file, line, words] = JSON.parse(entry) as [string, number, string[]];
    const near = relative(process.cwd(), file);
    const path = near.startsWith('..') || isAbsolute(near) ? file : near;
    return { id: idOf(words), source: printableLine(`${path}:${line}`) };
  } catch {
    return null;
  }
}
