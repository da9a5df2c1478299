/**
 * Places the islands of a partition side by side, and draws a frame around each. The frame says how many nodes the island has, whether
 * it can write, and why.
 *
 * @module
 */
import { count } from '../../src/base/display/format.ts';
import type { Island } from '../../src/explain/texts/islands.ts';
import type { Voting } from '../../src/explain/texts/voting.ts';
import type { Size } from '../layout/frame-size.ts';
import type { StyleName, Theme } from '../theme/theme.ts';
import type { Braille } from './braille.ts';
import type { Area } from './seating.ts';

const MIN_WIDTH = 15;
/** From this width of the picture on, the gaps between the islands are wide. */
const ROOMY_WIDTH = 64;
const WIDE_GAP = 3;
/** Cells of an edge that its text cannot use: two corners and two spaces. */
const EDGE_CELLS = 4;

interface Content {
  /** Several islands share a frame if they have no room for frames of their own. `island` then has all their nodes. */
  readonly kind: 'island' | 'lone-nodes' | 'small-islands';
  readonly island: Island;
}

export interface IslandFrame extends Content {
  readonly area: Area;
  /** The room for the nodes. */
  readonly inner: Area;
}

type Texts = readonly string[];

const fitting = (texts: Texts, width: number): string | undefined =>
  texts.find(text => text.length + EDGE_CELLS <= width);

const verdictTexts = ({ verdict }: Island): Texts =>
  verdict === 'writes' ? ['accepts writes', 'can write'] : ['accepts no writes', 'cannot write', 'no writes'];

function sizeTexts({ nodes, votes }: Island): Texts {
  const size = count(nodes.length, 'node');
  return votes < nodes.length ? [`${size}, ${votes} can vote`, size] : [size];
}

const titleTexts = (island: Island): Texts =>
  sizeTexts(island).flatMap(size => verdictTexts(island).map(verdict => `${size}: ${verdict}`));

function reasonTexts({ island: { verdict, votes }, kind }: IslandFrame, { voters, quorum }: Voting): Texts {
  const share = `${votes} of ${voters.length}`;
  if (kind === 'lone-nodes')
    return ['each is alone, so none is a majority', 'each alone: no majority', 'each alone'];
  if (kind === 'small-islands')
    return ['several islands, none with a majority', 'several islands', 'split up'];
  switch (verdict) {
    case 'writes':
      return [
        `${share} is a majority, and has a leader`,
        `${share} is a majority`,
        `majority: ${share}`,
        'majority',
      ];
    case 'no-majority':
      return [
        `${share} is no majority: ${quorum} are needed`,
        `${share} is no majority`,
        `no majority: ${votes}/${voters.length}`,
        'no majority',
      ];
    case 'no-leader':
      return [`${share} is a majority, but has no leader yet`, 'majority, no leader yet', 'no leader'];
    case 'blocked':
      return [`${share} is a majority, but cannot commit`, 'majority, but blocked', 'blocked'];
  }
}

const collected = (islands: readonly Island[]): Content => {
  const nodes = islands.flatMap(island => island.nodes).sort((one, other) => one - other);
  const kind = nodes.length === islands.length ? 'lone-nodes' : 'small-islands';
  return { kind, island: { nodes, votes: nodes.length, verdict: 'no-majority' } };
};

/** Gives each island a frame if there is room. Otherwise the lone nodes share a frame, and if necessary all small islands. */
function contentsOf(islands: readonly Island[], room: number): readonly Content[] {
  const own = (island: Island): Content => ({ kind: 'island', island });
  const lone = islands.filter(({ nodes }) => nodes.length === 1);
  const larger = islands.filter(({ nodes }) => nodes.length > 1);
  // The largest island needs more than the minimum width.
  const sharesFrame = lone.length > 1 && islands.length >= room && islands.length > 2;
  const contents = sharesFrame ? [...larger.map(own), collected(lone)] : islands.map(own);
  if (contents.length <= room) return contents;
  const byVotes = islands.toSorted((one, other) => other.votes - one.votes);
  return [...byVotes.slice(0, room - 1).map(own), collected(byVotes.slice(room - 1))];
}

export function islandFrames(islands: readonly Island[], { width, height }: Size): readonly IslandFrame[] {
  const gap = width >= ROOMY_WIDTH ? WIDE_GAP : 1;
  const framed = contentsOf(islands, Math.max(2, Math.floor((width + gap) / (MIN_WIDTH + gap))));
  const spare = width - framed.length * (MIN_WIDTH + gap) + gap;
  const members = framed.reduce((sum, { island }) => sum + island.nodes.length, 0);
  let left = 0;
  return framed.map(({ island, kind }, at) => {
    const isLast = at === framed.length - 1;
    const own = isLast ? width - left : MIN_WIDTH + Math.round((spare * island.nodes.length) / members);
    const area = { left, top: 0, width: own, height };
    const verdictRows = fitting(titleTexts(island), own) === undefined ? 1 : 0;
    const inner = { left: left + 1, top: 1 + verdictRows, width: own - 2, height: height - 2 - verdictRows };
    left += own + gap;
    return { island, kind, area, inner };
  });
}

const STYLES: Readonly<Record<Island['verdict'], StyleName>> = {
  writes: 'good',
  'no-majority': 'bad',
  'no-leader': 'warning',
  blocked: 'warning',
};

export function drawIslandFrame(canvas: Braille, frame: IslandFrame, voting: Voting, theme: Theme): void {
  const { island, area } = frame;
  const { left, width, height } = area;
  const style = STYLES[island.verdict];
  const write = (column: number, row: number, text: string, as = style): void =>
    canvas.write({ x: 2 * column, y: 4 * row }, text, as);
  const centred = (row: number, text = ''): void => {
    const x = 2 * (left + Math.floor((width - text.length - 2) / 2));
    canvas.write({ x, y: 4 * row }, ` ${text} `, style, row < height - 1 && text !== '');
  };
  const line = theme.glyphs.line.repeat(Math.max(0, width - 2));
  write(left, 0, theme.ascii ? `+${line}+` : `╭${line}╮`);
  write(left, height - 1, theme.ascii ? `+${line}+` : `╰${line}╯`);
  for (let row = 1; row < height - 1; row++) {
    for (const column of [left, left + width - 1]) write(column, row, theme.glyphs.separator);
  }
  const title = fitting(titleTexts(island), width);
  centred(0, title ?? fitting(sizeTexts(island), width));
  if (title === undefined) centred(1, fitting(verdictTexts(island), width));
  centred(height - 1, fitting(reasonTexts(frame, voting), width));
  if (left === 0) return;
  const gapColumn = left - (canvas.width / 2 >= ROOMY_WIDTH ? 2 : 1);
  for (let row = 1; row < height - 1; row += 2) write(gapColumn, row, theme.glyphs.cut, 'bad');
}
