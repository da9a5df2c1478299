/**
 * Scripts that inspect a report in the browser. They are texts because they run in the browser and not here.
 *
 * @module
 */

/** Returns problems that make the page hard to use with a screen reader. */
export const FIND_OBSTACLES = `(() => {
  const found = [];
  const all = selector => [...document.querySelectorAll(selector)];
  if (document.documentElement.lang !== 'en') found.push('no language');
  if (document.title === '') found.push('no title');
  if (all('h1').length !== 1) found.push('not one h1');
  if (all('main').length !== 1) found.push('not one main');
  let level = 0;
  for (const heading of all('h1, h2, h3, h4')) {
    const own = Number(heading.tagName[1]);
    if (own > level + 1) found.push('h' + own + ' after h' + level + ': ' + heading.textContent);
    level = own;
  }
  const nameOf = element =>
    element.getAttribute('aria-label') ?? (element.labels?.[0]?.textContent ?? element.textContent).trim();
  for (const element of all('button, input, a[href], [role=img], [role=region], nav')) {
    if (!nameOf(element)) found.push('no name: ' + element.outerHTML.slice(0, 80));
  }
  for (const svg of all('svg')) {
    if (svg.getAttribute('role') !== 'img' && svg.getAttribute('aria-hidden') !== 'true') found.push('bare svg');
  }
  for (const table of all('table')) if (!table.querySelector('caption')?.textContent) found.push('no caption');
  for (const th of all('th')) if (!th.hasAttribute('scope')) found.push('th without scope: ' + th.textContent);
  for (const link of all('a[href^="#"]')) {
    if (!document.getElementById(link.getAttribute('href').slice(1))) found.push('dead link: ' + link.textContent);
  }
  const ids = all('[id]').map(({ id }) => id);
  if (new Set(ids).size !== ids.length) found.push('an id twice');
  return found;
})()`;

/** Returns texts with too little contrast to their background (WCAG 2, AA). Coloured bars have a title with the same text. */
export const FIND_FAINT_TEXT = `(() => {
  const context = document.createElement('canvas').getContext('2d', { willReadFrequently: true });
  const rgb = colour => {
    context.clearRect(0, 0, 1, 1);
    context.fillStyle = colour;
    context.fillRect(0, 0, 1, 1);
    return [...context.getImageData(0, 0, 1, 1).data];
  };
  const luminance = colour => {
    const [red, green, blue] = colour.slice(0, 3)
      .map(part => (part / 255 <= 0.03928 ? part / 255 / 12.92 : ((part / 255 + 0.055) / 1.055) ** 2.4));
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
  };
  const behind = element => {
    for (let at = element; at !== null; at = at.parentElement) {
      const colour = rgb(getComputedStyle(at).backgroundColor);
      if (colour[3] === 255) return luminance(colour);
    }
    return 1;
  };
  const faint = [];
  for (const element of document.querySelectorAll('body *:not(script, style, title)')) {
    const hasText = [...element.childNodes].some(node => node.nodeType === 3 && node.textContent.trim());
    if (!hasText || element.matches('.period *, .matrix td')) continue;
    const style = getComputedStyle(element);
    const front = luminance(rgb(element instanceof SVGElement ? style.fill : style.color));
    const back = behind(element);
    const ratio = (Math.max(front, back) + 0.05) / (Math.min(front, back) + 0.05);
    if (ratio < 4.5) faint.push(ratio.toFixed(2) + ' ' + element.tagName + ': ' + element.textContent.slice(0, 40));
  }
  return faint;
})()`;

export interface Focused {
  readonly what: string;
  readonly isVisible: boolean;
  /** Position of the element among all elements of the page. */
  readonly place: number;
}

/** Returns a `Focused`, or null if no element of the page has the focus. */
export const FOCUSED = `(() => {
  const element = document.activeElement;
  if (element === null || element === document.body) return null;
  const style = getComputedStyle(element);
  const isVisible = style.outlineStyle !== 'none' && Number.parseFloat(style.outlineWidth) >= 2
    && element.getBoundingClientRect().left >= 0;
  const place = [...document.querySelectorAll('*')].indexOf(element);
  return { what: element.id || element.className || element.textContent || element.tagName, isVisible, place };
})()`;

export const BACKGROUND = 'getComputedStyle(document.body).backgroundColor';

/** Returns whether a table is longer than its scrolling area. */
export const IS_CLIPPED =
  "[...document.querySelectorAll('.scroll')].some(area => area.scrollHeight > area.clientHeight + 1)";

/** Returns how many pixels wider than the screen the page is. */
export const PIXELS_TOO_WIDE = 'document.documentElement.scrollWidth - innerWidth';

export const CHOSEN_THEME = 'document.documentElement.dataset.theme';

/** Position of the cursor in a chart. */
export const CURSOR_PLACE = `document.querySelector('.cursor').style.left`;

export const SCROLL_EVENTS_TO_END = `(() => {
  const table = document.querySelector('#events .scroll');
  table.scrollTop = table.scrollHeight;
})()`;

/** Returns chart labels that are too small to read or that overlap. */
export const SMALL_LABELS = `(() => {
  const found = [];
  for (const chart of document.querySelectorAll('.chart')) {
    const labels = [...chart.querySelectorAll('.value, .times span, .period b')].filter(label => label.offsetParent !== null);
    const boxes = labels.map(label => label.getBoundingClientRect());
    for (const [at, label] of labels.entries()) {
      if (parseFloat(getComputedStyle(label).fontSize) < 11 || boxes[at].height < 11) found.push('small: ' + label.textContent);
      const meets = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
      if (label.matches('.value, .times span') && boxes.some((box, other) => other < at && meets(box, boxes[at]))) {
        found.push('on another: ' + label.textContent);
      }
    }
  }
  return found;
})()`;

/** Returns the words in the order in which the last element of a selector shows them, from left to right. */
export const leftToRight = (selector: string, words: readonly string[]): string => `(() => {
  const walker = document.createTreeWalker([...document.querySelectorAll(${JSON.stringify(selector)})].at(-1), NodeFilter.SHOW_TEXT);
  const lefts = new Map();
  while (walker.nextNode())
    for (const word of ${JSON.stringify(words)}) {
      const at = walker.currentNode.data.indexOf(word);
      if (at === -1 || lefts.has(word)) continue;
      const range = new Range();
      range.setStart(walker.currentNode, at);
      range.setEnd(walker.currentNode, at + word.length);
      lefts.set(word, range.getBoundingClientRect().left);
    }
  return [...lefts.keys()].sort((one, other) => lefts.get(one) - lefts.get(other));
})()`;
