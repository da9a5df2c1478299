/**
 * The script of the message diagram: unpacks the data and connects the controls.
 *
 * @module
 */
import { all, byId, element } from '../../../../src/harness/report/browser/dom.ts';
import { drawArrows, fillTable, messageText } from './draw.ts';
import { MAX_SHOWN, type Message, type Run, type Stretch, seconds, stretchOf } from './stretch.ts';

/** The first view shows at most this many messages between nodes, if a stretch is short enough for that. */
const FIRST_MESSAGES = 60;

const input = (name: string): HTMLInputElement => byId(`lamport-${name}`);
const typed = (name: string): string => input(name).value.trim().toLowerCase();
const [from, length] = [input('from'), byId<HTMLSelectElement>('lamport-length')];
const count = (number: number, noun: string): string => `${number} ${noun}${number === 1 ? '' : 's'}`;
let selected: Message | null = null;

function summaryOf({ messages, lines }: Stretch): string {
  if (messages.length > MAX_SHOWN)
    return `The first ${MAX_SHOWN} of ${messages.length} messages of this stretch: a shorter one shows them all.`;
  const lost = messages.filter(([, arrivedMs]) => arrivedMs === null).length;
  return `${count(messages.length, 'message')}, ${lost} of them did not arrive; ${count(lines.length, 'line')} of logs`;
}

function draw(run: Run): void {
  const fromMs = Number(from.value);
  const stretch = stretchOf(run, {
    fromMs,
    toMs: fromMs + Number(length.value),
    withClients: input('clients').checked,
    type: input('type').value,
    term: typed('term'),
    key: typed('key'),
    text: typed('filter'),
  });
  byId('lamport-time').textContent = `${(fromMs / 1000).toFixed(3)} s`;
  byId('lamport-shown').textContent = summaryOf(stretch);
  for (const link of all<HTMLAnchorElement>('#lamport-replay')) link.hash = seconds(fromMs - run.firstMs);
  const select = (message: Message): void => {
    selected = message;
    for (const code of all('#lamport-message code')) code.textContent = messageText(message);
    draw(run);
  };
  byId('lamport').replaceChildren(drawArrows(stretch, byId('lamport').clientWidth, selected, select));
  fillTable(byId('lamport-table'), stretch);
}

function listTypes({ messages }: Run): void {
  const types = new Map<string, number>();
  for (const [, , , , type] of messages) types.set(type, (types.get(type) ?? 0) + 1);
  for (const [type, number] of [...types].sort(([a], [b]) => (a < b ? -1 : 1)))
    input('type').append(element('option', `${type} (${number})`, { value: type }));
}

/** Starts at the proof of a fault, or else at the first message between two nodes. */
function selectFirstStretch(run: Run): void {
  const client = run.columns.indexOf('clients');
  const between = run.messages.filter(([, , src, dest]) => src !== dest && src !== client && dest !== client);
  const firstMs = run.momentMs ?? between[0]?.[0] ?? 0;
  const fits = (ms: number): boolean =>
    ms <= 1_000 &&
    between.filter(([sentMs]) => sentMs >= firstMs && sentMs < firstMs + ms).length <= FIRST_MESSAGES;
  from.max = String(run.endMs);
  from.value = String(firstMs);
  length.value = [...length.options].findLast(({ value }) => fits(Number(value)))?.value ?? '10';
}

async function start(): Promise<void> {
  const packed = Uint8Array.from(atob(byId('lamport-data').textContent), character =>
    character.charCodeAt(0),
  );
  const unpacked = new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'));
  const run = (await new Response(unpacked).json()) as Run;
  const moveTo = (ms: number): void => {
    from.value = String(ms);
    draw(run);
  };
  const moveBy = (share: number): void => moveTo(Number(from.value) + share * Number(length.value));
  listTypes(run);
  selectFirstStretch(run);
  byId('lamport-back').addEventListener('click', () => moveBy(-0.8));
  byId('lamport-on').addEventListener('click', () => moveBy(0.8));
  // The diagram follows the time that the reader selects in the charts.
  for (const slider of all<HTMLInputElement>('#moment-at')) {
    let shown = slider.value;
    new MutationObserver(() => {
      if (slider.value === shown) return;
      shown = slider.value;
      moveTo(Number(shown));
    }).observe(byId('moment-time'), { childList: true, characterData: true, subtree: true });
  }
  for (const name of ['from', 'length', 'clients', 'type', 'term', 'key', 'filter'])
    input(name).addEventListener('input', () => draw(run));
  addEventListener('resize', () => draw(run));
  draw(run);
}

void start();
