/**
 * Turns the essay's text into elements. A word that names a part of the figures has that part's colour and sign.
 *
 * @module
 */
import { html } from '../../../../src/explain/page/viewer/elements.ts';
import { PARTS, type Part, type Span, spansOf } from '../../essay/prose.ts';

function elementOf(span: Span): HTMLElement | string {
  switch (span.kind) {
    case 'text':
      return span.text;
    case 'code':
      return html('code', {}, span.text);
    case 'link':
      return html('a', { href: span.address }, span.text);
    case 'definition':
      return html('dfn', { class: `part part-${span.part}` }, span.text);
    case 'mention':
      return html('span', { class: `part part-${span.part}` }, span.text);
  }
}

export const inline = (text: string): readonly (HTMLElement | string)[] => spansOf(text).map(elementOf);

export const paragraphs = (texts: readonly string[]): readonly HTMLElement[] =>
  texts.map(text => html('p', {}, ...inline(text)));

export const legendOf = (parts: readonly Part[]): HTMLElement =>
  html(
    'p',
    { class: 'key' },
    ...parts.map(part => html('span', { class: `part part-${part}` }, PARTS[part])),
  );
