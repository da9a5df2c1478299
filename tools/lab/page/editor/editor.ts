/**
 * The editor: the user writes the program of a node, and the page runs it on five nodes and says what is wrong with it.
 *
 * @module
 */

import { byId, foreignText, html } from '../../../../src/explain/page/viewer/elements.ts';
import { TASKS, type Task } from '../../editor/tasks.ts';
import { CUT_MS, LOAD_MS, NODES, type TrialResult } from '../../editor/trial-facts.ts';
import { Window } from '../dialogs/dialog.ts';
import { Draft } from '../draft.ts';
import { store, stored } from '../stored.ts';
import { setAddress } from '../visits.ts';
import { CodeField } from './code-field.ts';
import { Links } from './links.ts';
import type { TrialAnswer, TrialRequest } from './thread.ts';

/** Pause after the last key before the program runs. */
const TYPING_MS = 700;
/** Real time without a sign of life after which a running program counts as hanging. Most endless loops are found earlier, with their line. */
const SILENCE_MS = 15_000;
const LONGEST_RUN_MS = 120_000;

const [firstTask] = TASKS as readonly [Task, ...Task[]];

/** The link that opens the editor, also after a reload. */
const ADDRESS = 'editor';

export class Editor {
  readonly #window = new Window('Write a node', 'editor');
  readonly #code = new CodeField(() => this.#later());
  readonly #links = new Links(NODES, () => this.#run());
  readonly #goal = html('p');
  readonly #verdict = html('p', { class: 'verdict', role: 'status' });
  readonly #details = html('div', { class: 'details' });
  readonly #bench = html('code');
  readonly #tabs: readonly HTMLButtonElement[];
  readonly #drafts = new Map(
    TASKS.map(task => [task, new Draft(`program:${task.workload}`, task.start, () => this.#showText())]),
  );
  readonly #versions = html('span');
  readonly #again = html('button', { type: 'button' });
  /** The text that “Start over” has replaced. Null after the next change. */
  #discarded: string | null = null;
  #task: Task = TASKS.find(({ workload }) => workload === stored('task')) ?? firstTask;
  #worker: Worker | null = null;
  #typing = 0;
  #watch = 0;
  #addressBefore = '';

  /** @param onOpen called first, to stop everything else on the page */
  constructor(onOpen: () => void) {
    this.#tabs = TASKS.map(task => {
      const tab = html('button', { type: 'button', role: 'tab', 'data-task': task.workload }, task.title);
      tab.addEventListener('click', () => this.#choose(task));
      return tab;
    });
    this.#again.addEventListener('click', () => this.#startOver());
    byId('editor').addEventListener('click', () => {
      onOpen();
      this.#addressBefore = location.hash.slice(1);
      setAddress(ADDRESS);
      this.open();
    });
    this.#window.onClose(() => {
      // A link may have closed the window, and then the address is that link.
      if (!this.#window.isOpen && location.hash === `#${ADDRESS}`) setAddress(this.#addressBefore);
    });
  }

  open(): void {
    const run = html('button', { type: 'button', class: 'main', id: 'run-program' }, 'Run');
    run.addEventListener('click', () => this.#run());
    const download = html('button', { type: 'button', id: 'download-program' }, 'Download');
    download.addEventListener('click', () => this.#download());
    const seconds = (ms: number): string => `${ms / 1_000}`;
    this.#window.show(
      html('div', { class: 'tasks', role: 'tablist' }, ...this.#tabs),
      this.#goal,
      html(
        'div',
        { class: 'halves' },
        html(
          'div',
          {},
          this.#code.element,
          html('div', { class: 'buttons' }, run, download, this.#again, this.#versions),
        ),
        html(
          'div',
          {},
          this.#verdict,
          this.#links.element,
          html(
            'p',
            { class: 'soft' },
            `Click a link to cut it. Clients send requests for ${seconds(LOAD_MS)} simulated seconds, and the chosen links are cut from second ${seconds(CUT_MS)} until the last request.`,
          ),
          this.#details,
          html('p', { class: 'soft' }, 'The downloaded file is an ordinary Maelstrom node: ', this.#bench),
        ),
      ),
    );
    this.#choose(this.#task);
  }

  #choose(task: Task): void {
    this.#task = task;
    store('task', task.workload);
    for (const tab of this.#tabs)
      tab.setAttribute('aria-selected', String(tab.dataset.task === task.workload));
    this.#goal.textContent = task.goal;
    this.#versions.replaceChildren(this.#draft.menu);
    this.#offerUndo(null);
    this.#code.text = this.#draft.read();
    this.#links.split(task.hasPartition);
  }

  get #draft(): Draft {
    return this.#drafts.get(this.#task) as Draft;
  }

  /** Shows a text that has changed without typing. */
  #showText(): void {
    const text = this.#draft.read();
    if (!this.#window.isOpen || text === this.#code.text) return;
    this.#code.text = text;
    this.#offerUndo(null);
    this.#run();
  }

  #startOver(): void {
    const discarded = this.#discarded;
    const { text } = this.#code;
    this.#draft.replace(discarded ?? this.#task.start, 'before “Start over”');
    this.#showText();
    if (discarded === null && text !== this.#task.start) this.#offerUndo(text);
  }

  #offerUndo(discarded: string | null): void {
    this.#discarded = discarded;
    this.#again.textContent = discarded === null ? 'Start over' : 'Undo “Start over”';
  }

  /** Runs the program when the user stops typing. */
  #later(): void {
    this.#offerUndo(null);
    if (!this.#draft.write(this.#code.text))
      this.#goal.textContent = `${this.#task.goal} This browser does not keep your program over a reload: download it first.`;
    clearTimeout(this.#typing);
    this.#typing = window.setTimeout(() => this.#run(), TYPING_MS);
  }

  #run(): void {
    clearTimeout(this.#typing);
    this.#end();
    this.#showCommand();
    this.#setStatus('runs', 'Running …');
    const program = new Blob([byId('node-thread').textContent], { type: 'text/javascript' });
    const url = URL.createObjectURL(program);
    const worker = new Worker(url);
    this.#worker = worker;
    const endsMs = performance.now() + LONGEST_RUN_MS;
    // Until the first sign of life, the thread starts. That takes long on a busy machine, and says nothing about the program.
    worker.onmessage = ({ data }: MessageEvent<TrialAnswer>) => {
      if (worker !== this.#worker) return;
      if (data.kind !== 'progress') {
        this.#end();
        this.#receive(data);
      } else if (performance.now() < endsMs) this.#expectLife();
      else
        this.#giveUp(
          `The run takes too long: after two minutes it is at second ${(data.atMs / 1_000).toFixed(1)}.`,
        );
    };
    worker.onerror = event => this.#giveUp(event.message || 'The thread of the run ended.');
    const { workload, rate } = this.#task;
    const request: TrialRequest = { text: this.#code.text, workload, rate, cuts: this.#links.cuts };
    worker.postMessage(request);
    URL.revokeObjectURL(url);
  }

  #end(): void {
    clearTimeout(this.#watch);
    this.#worker?.terminate();
    this.#worker = null;
  }

  #expectLife(): void {
    clearTimeout(this.#watch);
    this.#watch = window.setTimeout(
      () =>
        this.#giveUp(
          'The program does not return from a request. Does it wait in a long regular expression, or use up the memory?',
        ),
      SILENCE_MS,
    );
  }

  #giveUp(text: string): void {
    this.#end();
    this.#setStatus('fail', text);
  }

  #receive(answer: Exclude<TrialAnswer, { readonly kind: 'progress' }>): void {
    switch (answer.kind) {
      case 'invalid':
        this.#setStatus('fail', `Line ${answer.line}: ${answer.message}`, answer.line);
        return;
      case 'stuck':
        this.#setStatus(
          'fail',
          `Line ${answer.line} did not come to an end, so the run was stopped. Does its loop ever end?`,
          answer.line,
        );
        return;
      case 'failed':
        this.#setStatus('fail', answer.message);
        return;
      case 'done':
        this.#show(answer.result);
    }
  }

  #setStatus(kind: 'runs' | 'pass' | 'doubt' | 'fail', text: string, line: number | null = null): void {
    this.#verdict.className = `verdict ${kind}`;
    this.#verdict.replaceChildren(foreignText(text));
    this.#details.replaceChildren();
    this.#code.mark(line);
  }

  #show({ isGood, verdict, line, evidence, mistakes, logs, messages, facts }: TrialResult): void {
    if (!isGood) this.#setStatus('fail', verdict, line);
    else if (this.#task.hasPartition && !this.#links.isSplit)
      this.#setStatus(
        'doubt',
        `Not tested yet: challenge ${this.#task.challenge} has a partition, and this run had none. Cut more links.`,
      );
    else if (mistakes.length > 0)
      this.#setStatus(
        'doubt',
        'The replies were right, but the program violates the protocol: see below.',
        line,
      );
    else this.#setStatus('pass', `PASS: ${verdict}`, line);
    const list = (title: string, lines: readonly string[], isOpen: boolean): readonly HTMLElement[] => {
      if (lines.length === 0) return [];
      const items = lines.map(text => html('li', {}, foreignText(text)));
      const block = html('details', {}, html('summary', {}, title), html('ol', {}, ...items));
      block.open = isOpen;
      return [block];
    };
    const sent = messages.map(
      ({ atMs, src, dest, body }) => `${(atMs / 1_000).toFixed(3)} s  ${src} → ${dest}  ${body}`,
    );
    this.#details.replaceChildren(
      html('p', { class: 'soft' }, facts),
      ...list('The calls that prove it', evidence, true),
      ...list('Violations of the protocol', mistakes, true),
      ...list('Standard error of the nodes', logs, true),
      ...list('First messages between the nodes', sent, false),
    );
  }

  /** Node.js treats a program with `require` as a module unless its name ends with `.cjs`. */
  get #fileName(): string {
    const { text } = this.#code;
    return /\brequire\s*\(/.test(text) && !/^\s*(?:import|export)\b/m.test(text) ? 'node.cjs' : 'node.mjs';
  }

  #showCommand(): void {
    this.#bench.textContent = `raftkv challenge ${this.#task.challenge} --node ./${this.#fileName}`;
  }

  #download(): void {
    const url = URL.createObjectURL(new Blob([this.#code.text], { type: 'text/javascript' }));
    html('a', { href: url, download: this.#fileName }).click();
    setTimeout(() => URL.revokeObjectURL(url), 1_000);
  }
}
