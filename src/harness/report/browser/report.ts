/**
 * The script of the report page. It switches the theme, filters calls and events, and starts the time slider. The page is readable without it.
 *
 * @module
 */
import { all, byId } from './dom.ts';
import { startSlider } from './slider.ts';

byId('theme').addEventListener('click', () => {
  const { dataset } = document.documentElement;
  const isDark = dataset.theme
    ? dataset.theme === 'dark'
    : matchMedia('(prefers-color-scheme: dark)').matches;
  dataset.theme = isDark ? 'light' : 'dark';
});

const boxes = all<HTMLInputElement>('[data-choose]');
for (const box of boxes) {
  box.addEventListener('change', () => {
    const hidden = new Set(boxes.filter(({ checked }) => !checked).map(({ dataset }) => dataset.choose));
    for (const dots of all<SVGPathElement>('#points path')) {
      const outcome = dots.classList[1];
      dots.style.display = hidden.has(dots.dataset.op) || hidden.has(outcome) ? 'none' : '';
    }
  });
}

for (const slider of all<HTMLInputElement>('#moment-at')) startSlider(slider);

for (const filter of all<HTMLInputElement>('#event-filter')) {
  filter.addEventListener('input', () => {
    const wanted = filter.value.toLowerCase();
    for (const row of all('#events tbody tr')) row.hidden = !row.textContent.toLowerCase().includes(wanted);
  });
}

addEventListener('beforeprint', () => {
  for (const details of all<HTMLDetailsElement>('details')) details.open = true;
});
