/**
 * Preloads the hooks of `hooks/` into the Node.js and Python processes of a program, without a change to the program.
 *
 * The hooks wrap the function through which the client library sends commands. They note the source line and the request of each call in
 * a file, hold single calls, and connect test runners with `suite/`.
 *
 * @module
 */

import { chmodSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { makeSocketFolder } from '../../src/base/system/socket-folder.ts';
import type { ClientFault } from '../../src/contract/calls/client-fault.ts';
import type { RecordedEvent } from '../../src/contract/calls/recorded-call.ts';
import { type HookNote, type HookPlan, holdsIn, withNotes } from './hook-notes.ts';
import { hookReportIn } from './hook-report.ts';
import { SourceFiles } from './source-files.ts';
import type { ObservedRun } from './verdict/run.ts';
import { wrapperDepths } from './wrappers.ts';

export class SourceLines {
  /** A hook writes to the folder in which it lies, so each store has its own copies. */
  readonly folder = makeSocketFolder('raftkv-hook-');
  readonly #remove = (): void => rmSync(this.folder, { recursive: true, force: true });
  /** The number of calls in the notes that `annotate` read last. */
  notedCalls = 0;
  /** The first run with calls decides, so that a call has the same place in each run. */
  #wrapperDepth: ReturnType<typeof wrapperDepths> | undefined;
  #plan: HookPlan;

  readonly #files: SourceFiles;

  /** @param files learns what the hooks report about the files of the program */
  constructor(files = new SourceFiles(), isService = false) {
    this.#files = files;
    this.#plan = { holds: [], isService, suite: null };
    process.once('exit', this.#remove);
    const shipped = dirname(shippedFile('tools/try/hooks/hook.cjs'));
    for (const name of readdirSync(shipped).filter(each => /\.(cjs|py)$/.test(each)))
      this.#write(name, readFileSync(join(shipped, name)));
    this.#write('plan.json', JSON.stringify(this.#plan));
    // The program may start processes as another user. They can add notes, but not read them.
    this.#write('calls', '', 0o622);
    chmodSync(this.folder, 0o755);
  }

  /** Returns the variables with the hooks added to them. */
  preloadedIn(own: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
    const { NODE_OPTIONS: options = '', PYTHONPATH: path = '' } = { ...process.env, ...own };
    return {
      ...own,
      NODE_OPTIONS: `${options} --require ${JSON.stringify(join(this.folder, 'hook.cjs'))}`.trim(),
      PYTHONPATH: path === '' ? this.folder : `${this.folder}${delimiter}${path}`,
    };
  }

  /** Tells the processes that start from now on which calls to hold. */
  arm(faults: readonly ClientFault[]): void {
    this.#change({ holds: holdsIn(faults) });
  }

  /** Tells the processes that start from now on whether their test runners talk to `try`. */
  planSuite(suite: HookPlan['suite']): void {
    rmSync(join(this.folder, 'turn'), { force: true });
    this.#change({ holds: [], suite });
  }

  /** Adds the notes since the last call of this method to the calls of the run that has just ended. */
  annotate(events: readonly RecordedEvent[]): Pick<ObservedRun, 'events' | 'hookReport' | 'timerNotes'> {
    const path = join(this.folder, 'calls');
    const text = readFileSync(path, 'utf8');
    if (text !== '') writeFileSync(path, '');
    const notes = text.split('\n').flatMap(noteIn);
    this.notedCalls = notes.filter(note => 'words' in note).length;
    this.#files.learn(notes);
    const { isTest } = this.#files;
    if (this.notedCalls > 0) this.#wrapperDepth ??= wrapperDepths(notes, isTest);
    return {
      events: withNotes(events, notes, isTest, this.#wrapperDepth),
      timerNotes: notes.filter(note => 'timers' in note),
      ...hookReportIn(notes, isTest),
    };
  }

  close(): void {
    process.off('exit', this.#remove);
    this.#remove();
  }

  #change(change: Partial<HookPlan>): void {
    const [before, plan] = [JSON.stringify(this.#plan), { ...this.#plan, ...change }];
    this.#plan = plan;
    if (JSON.stringify(plan) !== before) this.#write('plan.json', JSON.stringify(plan));
  }

  #write(name: string, data: string | Buffer, mode = 0o644): void {
    const draft = join(this.folder, `${name}.new`);
    writeFileSync(draft, data);
    chmodSync(draft, mode);
    renameSync(draft, join(this.folder, name));
  }
}

/** Returns none for a line that is not complete, because its process was killed. */
function noteIn(line: string): readonly HookNote[] {
  try {
    const note = JSON.parse(line) as HookNote;
    return !('words' in note) || (Array.isArray(note.words) && Array.isArray(note.after)) ? [note] : [];
  } catch {
    return [];
  }
}
