/**
 * Modal dialogs. The browser keeps the focus inside, and Esc closes them.
 *
 * @module
 */
import { html } from '../../../../src/explain/page/viewer/elements.ts';

type Child = Node | string;

export function closeWindows(): void {
  for (const dialog of document.querySelectorAll('dialog')) dialog.close();
}

export class Window {
  readonly #element: HTMLDialogElement;
  readonly #body = html('div', { class: 'body' });

  constructor(title: string, name: string) {
    const close = html('button', { type: 'button', class: 'close', 'aria-label': 'Close' }, '×');
    close.addEventListener('click', () => this.close());
    this.#element = html(
      'dialog',
      { class: name, 'aria-label': title },
      html('h2', {}, title),
      close,
      this.#body,
    );
    // A selection that is dragged out of the dialog also ends with a click on the backdrop.
    let pressed: EventTarget | null = null;
    this.#element.addEventListener('pointerdown', ({ target }) => {
      pressed = target;
    });
    this.#element.addEventListener('click', ({ target }) => {
      if (target === this.#element && pressed === target) this.close();
    });
    document.body.append(this.#element);
  }

  get isOpen(): boolean {
    return this.#element.open;
  }

  show(...children: readonly Child[]): void {
    this.#body.replaceChildren(...children);
    if (!this.#element.open) this.#element.showModal();
  }

  onClose(listener: () => void): void {
    this.#element.addEventListener('close', listener);
  }

  close(): void {
    this.#element.close();
  }
}
