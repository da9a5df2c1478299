/**
 * Shows the actions for the selected node or link, and describes its current state in words.
 *
 * @module
 */
import { html } from '../../../../src/explain/page/viewer/elements.ts';
import type { LiveNode, LiveView } from '../../session/lab-view.ts';

export interface InspectorEvents {
  /** Executes lines of the command language in order. */
  readonly act: (...lines: readonly string[]) => void;
  readonly close: () => void;
}

type Tone = 'bad' | 'good' | '';

export class Inspector {
  readonly #element: HTMLElement;
  readonly #events: InspectorEvents;
  readonly #words = html('div', { class: 'why' });
  #shown = '';
  /** Whether timers run out only on request, as in a story or an exercise. The buttons then offer the moves of an exercise. */
  isDirected = false;

  constructor(element: HTMLElement, events: InspectorEvents) {
    this.#element = element;
    this.#events = events;
  }

  hide(): void {
    this.#element.hidden = true;
    this.#shown = '';
  }

  explain(title: string, lines: readonly string[]): void {
    const heading = title === '' ? [] : [html('h2', {}, title)];
    this.#words.replaceChildren(...heading, ...lines.map(line => html('p', {}, line)));
  }

  showMessage(id: number): void {
    if (this.#shown === `message ${id}`) return;
    this.#shown = `message ${id}`;
    const drop = this.#button('Drop this message', 'bad', `drop message ${id}`);
    drop.addEventListener('click', () => this.#events.close());
    this.#fill('', [drop]);
  }

  showNode(node: LiveNode, view: LiveView): void {
    const { node: index, role, term, trouble } = node;
    const others = view.nodes.filter(other => other.node !== index);
    const isAlone = others.every(other =>
      view.links.some(link => link.from === index && link.to === other.node && link.fault.kind === 'cut'),
    );
    const isDown = role === 'down' || role === 'faulty';
    const price = 1 + Math.max(8, ...view.calls.map(({ words }) => Number(words[2]) || 0));
    const shown = `node ${index} ${role} ${term} ${isAlone} ${trouble} ${this.isDirected && price}`;
    if (shown === this.#shown) return;
    this.#shown = shown;
    const clock = trouble.includes('clock');
    const disk = trouble.includes('disk');
    const moves = [
      ...(role === 'leader' ? [] : [this.#button('Time out', '', `timeout ${index}`)]),
      this.#button(`SET price ${price}`, '', `n${index}> SET price ${price}`),
      this.#button('GET price', '', `n${index}> GET price`),
      this.#button('Snapshot', '', `snapshot ${index}`),
    ];
    const resume = this.#button('Go on', 'good', `resume ${index}`);
    const running: readonly HTMLElement[] = isDown
      ? []
      : this.isDirected
        ? [...(role === 'paused' ? [resume] : []), ...moves]
        : [
            role === 'paused' ? resume : this.#button('Pause', '', `pause ${index}`),
            ...(role === 'leader' ? [] : [this.#button('Make it lead', '', `try transfer ${index}`)]),
            disk
              ? this.#button('Repair the disk', 'good', `disk ${index} ok`)
              : this.#button('Fill the disk', '', `disk ${index} full`),
          ];
    this.#fill(`n${index} · ${role}, term ${term}`, [
      isDown
        ? this.#button('Start', 'good', `revive ${index}`)
        : this.#button('Kill', 'bad', `kill ${index}`),
      isAlone
        ? this.#button('Let it back', 'good', `heal ${index}`)
        : this.#button('Isolate', 'bad', `isolate ${index}`),
      ...running,
      ...(this.isDirected
        ? []
        : [
            clock
              ? this.#button('Set the clock right', 'good', `clock ${index} 0`)
              : this.#button('Clock 1 min ahead', '', `clock ${index} 60s`),
          ]),
    ]);
  }

  showLink(one: number, other: number, view: LiveView): void {
    const faults = view.links.filter(
      ({ from, to }) => (from === one && to === other) || (from === other && to === one),
    );
    const shown = `link ${one} ${other} ${faults.map(({ from, fault }) => `${from}${fault.text}`)}`;
    if (shown === this.#shown) return;
    this.#shown = shown;
    const both = (line: (from: number, to: number) => string): readonly string[] => [
      line(one, other),
      line(other, one),
    ];
    const healing = [
      ...both((from, to) => `edit ${from} ${to} 0`),
      ...(faults.every(({ fault }) => fault.text === 'cut')
        ? []
        : [...both((from, to) => `delay ${from} ${to} 0`), ...both((from, to) => `clog ${from} ${to} off`)]),
    ];
    const now = faults.map(({ from, to, fault }) => html('p', {}, `n${from} → n${to}: ${fault.text}`));
    this.#fill(`n${one} ↔ n${other}`, [
      this.#button('Cut', 'bad', ...both((from, to) => `cut ${from} ${to}`)),
      this.#button(`Cut n${one} → n${other}`, '', `cut ${one} ${other}`),
      this.#button(`Cut n${other} → n${one}`, '', `cut ${other} ${one}`),
      ...(this.isDirected
        ? []
        : [
            this.#button('Lose half', '', ...both((from, to) => `edit ${from} ${to} 0.5`)),
            this.#button('200 ms late', '', ...both((from, to) => `delay ${from} ${to} 200ms`)),
          ]),
      ...(faults.length === 0 ? [] : [this.#button('Heal', 'good', ...healing)]),
    ]);
    this.#words.replaceChildren(...now);
  }

  #fill(title: string, buttons: readonly HTMLElement[]): void {
    const close = html('button', { type: 'button', class: 'close', 'aria-label': 'Close' }, '×');
    close.addEventListener('click', () => this.#events.close());
    const focused = [...this.#element.querySelectorAll('.buttons button')].indexOf(
      document.activeElement as Element,
    );
    const hadFocus = this.#element.contains(document.activeElement);
    this.#element.replaceChildren(
      close,
      ...(title === '' ? [] : [html('h2', {}, title)]),
      html('div', { class: 'buttons' }, ...buttons),
      this.#words,
    );
    this.#element.hidden = false;
    // The buttons were replaced, so the focus moves to the new button at the same place.
    if (hadFocus) (buttons[focused] ?? buttons[0])?.focus({ preventScroll: true });
  }

  #button(name: string, tone: Tone, ...lines: readonly string[]): HTMLElement {
    const button = html('button', { type: 'button', class: tone }, name);
    button.addEventListener('click', () => this.#events.act(...lines));
    return button;
  }
}
