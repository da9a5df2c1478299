/**
 * The keys of the page.
 *
 * @module
 */

/** The button that has the focus only because of a click. `Space` pauses time then, and does not press the button again. */
let clicked: Element | null = null;

/** A slider needs only these keys. */
const SLIDER_KEYS = /^(?:Arrow|Page|Home$|End$)/;

/** Whether a key belongs to the element that has the focus: an input field, a dialog, or a button that `Space` presses. */
function isElsewhere({ key, target }: KeyboardEvent): boolean {
  if (!(target instanceof Element)) return false;
  if (target.matches('input[type=range]') && target.closest('dialog') === null) return SLIDER_KEYS.test(key);
  if (target.closest('input, textarea, select, dialog') !== null) return true;
  return (
    key === ' ' && target !== clicked && (target instanceof HTMLButtonElement || target instanceof SVGElement)
  );
}

export function listenToKeys(rows: readonly (readonly [keys: readonly string[], run: () => void])[]): void {
  addEventListener('pointerdown', ({ target }) => {
    clicked = target instanceof Element ? target.closest('button') : null;
  });
  addEventListener('keydown', event => {
    if (event.key === 'Tab') clicked = null;
    if (document.body.classList.contains('reading')) return;
    if (event.ctrlKey || event.metaKey || event.altKey || isElsewhere(event)) return;
    const [, run] = rows.find(([keys]) => keys.includes(event.key)) ?? [];
    if (run === undefined) return;
    event.preventDefault();
    run();
  });
}
