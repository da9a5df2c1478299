/**
 * Creates HTML and SVG elements. Texts are always inserted as text, never parsed as markup.
 *
 * @module
 */
import { directionOf, isolatePhrases, isolateWords } from '../../../base/text/direction.ts';

type Attributes = Readonly<Record<string, string | number>>;
type Child = Node | string;

function filled<Made extends Element>(made: Made, attributes: Attributes, children: readonly Child[]): Made {
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, String(value));
  made.append(...children);
  return made;
}

export const html = <Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  attributes: Attributes = {},
  ...children: readonly Child[]
): HTMLElementTagNameMap[Tag] => filled(document.createElement(tag), attributes, children);

export const svg = <Tag extends keyof SVGElementTagNameMap>(
  tag: Tag,
  attributes: Attributes = {},
  ...children: readonly Child[]
): SVGElementTagNameMap[Tag] =>
  filled(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

/** @throws TypeError if the page has no element with this id */
export function byId(id: string): HTMLElement {
  const found = document.getElementById(id);
  if (found === null) throw new TypeError(`no element ${id}`);
  return found;
}

/** Isolates a sentence that may run from right to left, so that it does not reorder the text around it. */
export const foreignText = (text: string): HTMLElement =>
  html(
    'bdi',
    { dir: directionOf(text) },
    ...isolatePhrases<Child>(text, String, phrase => html('bdi', {}, phrase)),
  );

/** Keeps the words of a command or a reply in their order, whatever their direction, and keeps its spaces. */
export const orderedWords = (text: string): HTMLElement =>
  html(
    'bdi',
    { dir: 'ltr', class: 'verbatim' },
    ...isolateWords<Child>(text, String, word => html('bdi', {}, word)),
  );
