/**
 * Draws each client next to its node, with its last command and the reply. Clients of the background load are grey, and leave after their reply.
 *
 * @module
 */
import { isolateWords } from '../../../../src/base/text/direction.ts';
import { shorten } from '../../../../src/base/text/shorten.ts';
import { svg } from '../../../../src/explain/page/viewer/elements.ts';
import { placeOf, radiusOf } from '../../../../src/explain/page/viewer/geometry.ts';
import type { Layout } from '../../../../src/explain/page/viewer/layout.ts';
import type { LiveView, ShownCall } from '../../session/lab-view.ts';
import { loadClientName } from '../../session/logs/client-names.ts';
import type { LoadCall } from '../../session/logs/load-log.ts';
import { ClientPlaces, type NodeTexts } from './client-place.ts';

/** Room that a client needs beside its node. */
export const CLIENT_ROOM = 192;
const WIDTH = 174;
const HEIGHT = 94;
const MAX_CHARACTERS = 13;
/** In a larger cluster, the boxes of the background load would cover other nodes. */
const MAX_WITH_BOXES = 5;
const WAITS = 'waits …';
const NO_ANSWER = 'no answer';

interface DrawnClient {
  readonly node: number;
  readonly name: string;
  readonly command: string;
  readonly reply: string;
  readonly state: 'blamed' | 'answered' | 'waiting';
  readonly isLoad: boolean;
}

const cut = (text: string): string => shorten(text, MAX_CHARACTERS, MAX_CHARACTERS - 1);

/** SVG has no element that isolates a word, so this uses the isolates of Unicode. */
export const ordered = (text: string): string =>
  isolateWords(text, String, word => `\u2068${word}\u2069`).join('');

/** Estimates the width of a text, because measuring it would make the browser lay out the page. */
function isTooWide(text: string, isBold: boolean): boolean {
  const wide = text.replace(/[ -@[-~]/g, '').length;
  return (text.length * 12 + wide * 4) * (isBold ? 1.35 : 1) > WIDTH - 8;
}

/** Returns the reply as the client sees it, in few words. */
export function replyText({ end }: ShownCall): string {
  if (end === null) return WAITS;
  if (end.reply === null) return NO_ANSWER;
  const { reply, result } = end;
  return reply.kind === 'integer'
    ? String(reply.value)
    : reply.kind === 'bulk'
      ? reply.text
      : reply.kind === 'nil'
        ? 'nothing'
        : reply.kind === 'error'
          ? (reply.text.split(' ', 1)[0] ?? '')
          : result.text;
}

export const stateOf = ({ end, isBlamed }: ShownCall): DrawnClient['state'] =>
  isBlamed ? 'blamed' : end?.result.kind === 'done' ? 'answered' : 'waiting';

const ownClient = (call: ShownCall): DrawnClient => ({
  node: call.node,
  name: call.client,
  command: call.text,
  reply: replyText(call),
  state: stateOf(call),
  isLoad: false,
});

function loadReply({ op, ok, output }: NonNullable<LoadCall['ended']>): string {
  if (ok !== true) return ok === false ? 'refused' : NO_ANSWER;
  if (op === 'put') return 'OK';
  return typeof output === 'string' || typeof output === 'number' ? String(output) : 'nothing';
}

const loadClient = ({ node, client, words, ended, isBlamed }: LoadCall): DrawnClient => ({
  node,
  name: loadClientName(client),
  command: words.join(' '),
  reply: ended === null ? WAITS : loadReply(ended),
  state: isBlamed ? 'blamed' : ended?.ok === true ? 'answered' : 'waiting',
  isLoad: true,
});

export class Clients {
  readonly element = svg('g', { class: 'clients' });
  #shown = '';

  /**
   * @param hasRoom whether there is room for boxes; otherwise a client is only a circle with its name
   * @param texts the lines beside each node
   */
  show({ calls, load, places }: LiveView, hasRoom: boolean, layout: Layout, texts: NodeTexts): void {
    // A node has room for one client. The later ones in this list matter more.
    const all = [
      ...load.filter(({ isBlamed }) => !isBlamed).map(loadClient),
      ...calls.map(ownClient),
      ...load.filter(({ isBlamed }) => isBlamed).map(loadClient),
    ];
    const clients = [...new Map(all.map(client => [client.node, client])).values()];
    const shown = JSON.stringify([places, hasRoom, clients, texts]);
    if (shown === this.#shown) return;
    this.#shown = shown;
    const room = hasRoom ? new ClientPlaces(layout, texts) : null;
    const byRank = clients.toSorted((one, other) => all.indexOf(other) - all.indexOf(one));
    this.element.replaceChildren(...byRank.map(client => clientElement(client, places, room)));
  }
}

function clientElement(client: DrawnClient, count: number, room: ClientPlaces | null): SVGElement {
  const { node, name, command, reply, state, isLoad } = client;
  const { x, y } = placeOf(node, count);
  const side = x < -1 ? -1 : 1;
  const radius = radiusOf(count);
  const group = svg('g', {
    class: `client ${state}${isLoad ? ' load' : ''}`,
    transform: `translate(${x} ${y})`,
  });
  // The box of the top node is higher, because the text of its neighbour is below.
  const isTop = Math.abs(x) < 1 && y < 0;
  const wanted = {
    x: x + side * (radius + CLIENT_ROOM - WIDTH / 2 - 2) + (isTop ? 16 : 0) - WIDTH / 2,
    y: y - HEIGHT / 2 - (isTop ? 46 : 0),
    width: WIDTH,
    height: HEIGHT,
  };
  const box = isLoad && state !== 'blamed' && count > MAX_WITH_BOXES ? null : room?.take(wanted);
  if (box == null) {
    const [left, top] = [side * (radius + 8), -0.6 * radius];
    group.append(
      svg('rect', { x: left - 19, y: top - 19, width: 38, height: 38, rx: 19 }),
      svg('text', { class: 'command', x: left, y: top + 8 }, name),
    );
    return group;
  }
  const middle = box.x - x + WIDTH / 2;
  const top = box.y - y;
  const edge = (radius + 3) / Math.hypot(middle, top + HEIGHT / 2);
  const line = (kind: string, down: number, text: string): SVGElement => {
    const fitted = isTooWide(text, kind === 'reply')
      ? { textLength: WIDTH - 14, lengthAdjust: 'spacingAndGlyphs' }
      : {};
    return svg('text', { class: kind, x: middle, y: top + down, ...fitted }, ordered(text));
  };
  group.append(
    svg('line', { x1: middle * edge, y1: (top + HEIGHT / 2) * edge, x2: middle, y2: top + HEIGHT / 2 }),
    svg('rect', { x: middle - WIDTH / 2, y: top, width: WIDTH, height: HEIGHT, rx: 12 }),
    line('who', 25, `client ${name}`),
    line('command', 53, cut(command)),
    line('reply', 82, cut(reply)),
  );
  return group;
}
