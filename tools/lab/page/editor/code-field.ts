/**
 * A text field for source code, with line numbers. Tab indents, and Esc followed by Tab leaves the field.
 *
 * @module
 */
import { html } from '../../../../src/explain/page/viewer/elements.ts';

const INDENT = '  ';

export class CodeField {
  readonly element: HTMLElement;
  readonly #text = html('textarea', {
    spellcheck: 'false',
    autocapitalize: 'off',
    autocomplete: 'off',
    wrap: 'off',
    'aria-label': 'Program of every node, in JavaScript',
  });
  readonly #numbers = html('pre', { 'aria-hidden': 'true' });
  #marked: number | null = null;
  #count = 0;
  /** Whether the next Tab moves the focus instead of indenting. */
  #leaves = false;

  constructor(onChange: () => void) {
    this.element = html('div', { class: 'code' }, this.#numbers, this.#text);
    this.#text.addEventListener('input', () => {
      this.mark(null);
      onChange();
    });
    this.#text.addEventListener('scroll', () => {
      this.#numbers.scrollTop = this.#text.scrollTop;
    });
    this.#text.addEventListener('keydown', event => this.#press(event));
  }

  get text(): string {
    return this.#text.value;
  }

  set text(text: string) {
    this.#text.value = text;
    this.#text.scrollTop = 0;
    this.mark(null);
  }

  /** Highlights the number of a line, and scrolls to the line. */
  mark(line: number | null): void {
    const count = this.text.split('\n').length;
    if (line === this.#marked && count === this.#count) return;
    this.#marked = line;
    this.#count = count;
    const numbers = Array.from({ length: count }, (_, at) =>
      at + 1 === line ? html('mark', {}, `${at + 1}\n`) : `${at + 1}\n`,
    );
    this.#numbers.replaceChildren(...numbers);
    if (line === null) return;
    const lineHeight = this.#text.scrollHeight / Math.max(1, count);
    const top = (line - 1) * lineHeight;
    const { scrollTop, clientHeight } = this.#text;
    if (top < scrollTop || top > scrollTop + clientHeight - 2 * lineHeight)
      this.#text.scrollTop = Math.max(0, top - clientHeight / 2);
    this.#numbers.scrollTop = this.#text.scrollTop;
  }

  #press(event: KeyboardEvent): void {
    const { key, shiftKey, ctrlKey, altKey, metaKey } = event;
    if (key === 'Escape' && !this.#leaves) {
      // The first Esc only releases the Tab key. The second closes the dialog, as elsewhere.
      this.#leaves = true;
      event.preventDefault();
      event.stopPropagation();
      return;
    }
    if (key === 'Tab' && !this.#leaves && !ctrlKey && !altKey && !metaKey) {
      event.preventDefault();
      const { value, selectionStart, selectionEnd } = this.#text;
      if (shiftKey || value.slice(selectionStart, selectionEnd) !== '') this.#shiftLines(shiftKey);
      else this.#insert(INDENT);
      return;
    }
    if (key === 'Enter' && !ctrlKey && !metaKey && !shiftKey) {
      event.preventDefault();
      const { value, selectionStart } = this.#text;
      const [before = ''] = value.slice(0, selectionStart).split('\n').slice(-1);
      const [indent = ''] = /^\s*/.exec(before) ?? [];
      this.#insert(`\n${indent}${/[{([]\s*$/.test(before) ? INDENT : ''}`);
      return;
    }
    this.#leaves = false;
  }

  /** Inserts text as if it was typed, so that the browser can undo it. */
  #insert(text: string): void {
    if (document.execCommand('insertText', false, text)) return;
    this.#text.setRangeText(text, this.#text.selectionStart, this.#text.selectionEnd, 'end');
    this.#text.dispatchEvent(new Event('input'));
  }

  /** Indents the selected lines, or removes one level of their indentation. */
  #shiftLines(isLeft: boolean): void {
    const { value, selectionStart, selectionEnd } = this.#text;
    const start = value.slice(0, selectionStart).lastIndexOf('\n') + 1;
    const lineEnd = value.indexOf('\n', Math.max(selectionStart, selectionEnd - 1));
    const lines = value.slice(start, lineEnd === -1 ? value.length : lineEnd);
    const shifted = isLeft ? lines.replace(/^ {1,2}/gm, '') : lines.replace(/^(?=.)/gm, INDENT);
    if (shifted === lines) return;
    this.#text.setSelectionRange(start, start + lines.length);
    this.#insert(shifted);
    const caret = Math.max(start, selectionStart + shifted.length - lines.length);
    if (selectionStart === selectionEnd) this.#text.setSelectionRange(caret, caret);
    else this.#text.setSelectionRange(start, start + shifted.length);
  }
}
