/**
 * Places the labels of a picture where they cover no node, no title and no other label.
 *
 * @module
 */
import { html, svg } from './elements.ts';
import { type Box, between, contains, distanceOf, overlap, type Point, type Way, wayOf } from './geometry.ts';
import { type Layout, TITLE_HEIGHT } from './layout.ts';

const FONT_SIZE = 20;
const HEIGHT = 28;
/** Leaves a node's timer free. */
const NODE_GAP = 8;
const DIRECTIONS = 16;

const pen = html('canvas').getContext('2d');

/** A canvas also measures for a picture that is not in the page yet, as for printing. */
function widthOf(text: string): number {
  if (pen === null) return text.length * FONT_SIZE;
  pen.font = `600 ${FONT_SIZE}px system-ui, sans-serif`;
  return pen.measureText(text).width + 6;
}

/** A label without a free place is left out. The table of logs still has the votes, and the dot of a message has its text. */
export class Labels {
  readonly elements: SVGElement[] = [];
  readonly #layout: Layout;
  readonly #nodes: readonly Point[];
  readonly #taken: Box[];

  constructor(layout: Layout, nodes: readonly number[]) {
    this.#layout = layout;
    this.#nodes = nodes.flatMap(node => layout.points[node] ?? []);
    this.#taken = layout.islands.map(island => ({ ...island, height: TITLE_HEIGHT }));
  }

  /** Prefers the outside of the node's ring, where no link crosses the text. */
  addToNode(node: number, text: string): void {
    const { x = 0, y = 0 } = this.#layout.points[node] ?? {};
    const room = this.#roomOf(node);
    const reach = this.#layout.radius + NODE_GAP + 1;
    const halfWidth = widthOf(text) / 2;
    const around = Array.from({ length: DIRECTIONS }, (_, at) => {
      const angle = (2 * Math.PI * at) / DIRECTIONS;
      const [right, down] = [Math.sin(angle), Math.cos(angle)];
      const side = (share: number): number => Math.sign(Math.round(share * 100));
      return {
        x: x + right * reach + side(right) * halfWidth,
        y: y + down * reach + (side(down) * HEIGHT) / 2,
        outward: right * (x - room.x - room.width / 2) + down * (y - room.y - room.height / 2),
      };
    });
    this.#add(
      'below',
      text,
      around.sort((one, other) => other.outward - one.outward),
      room,
    );
  }

  addToMessage(sender: number, [from, to]: Way, text: string): void {
    const beside = [16, 0, 40].flatMap(aside =>
      [0.5, 0.7, 0.3].map(share => between(wayOf(from, to, 0, aside), share)),
    );
    this.#add('label', text, beside, this.#roomOf(sender));
  }

  #roomOf(node: number): Box {
    return this.#layout.islands.find(({ nodes }) => nodes.includes(node)) ?? this.#layout.frame;
  }

  #add(name: string, text: string, middles: readonly Point[], room: Box): void {
    const width = widthOf(text);
    const isFree = (box: Box): boolean =>
      contains(room, box) &&
      !this.#taken.some(other => overlap(box, other)) &&
      this.#nodes.every(node => distanceOf(node, box) >= this.#layout.radius + NODE_GAP);
    const box = middles
      .map(({ x, y }) => ({ x: x - width / 2, y: y - HEIGHT / 2, width, height: HEIGHT }))
      .find(isFree);
    if (box === undefined) return;
    this.#taken.push(box);
    this.elements.push(
      svg(
        'text',
        { class: name, x: box.x + width / 2, y: box.y + FONT_SIZE + 1, 'font-size': FONT_SIZE },
        text,
      ),
    );
  }
}
