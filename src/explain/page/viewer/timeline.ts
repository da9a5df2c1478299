/**
 * The timeline of the lab and of the replay page. It shows the leaders with their term, the candidates, and the nodes that were down, in the
 * colours of the reports. A click or the slider jumps to a time.
 *
 * @module
 */
import type { PageRole, RoleChange } from '../recording/page-recording.ts';
import { html } from './elements.ts';
import { clock } from './event-list.ts';

export interface TimelineView {
  readonly nodes: number;
  /** In the order of time. */
  readonly changes: readonly RoleChange[];
  /** Times that get a dot: the user's actions, or captions. */
  readonly marksMs: readonly number[];
  readonly nowMs: number;
  /** The end of what is known. */
  readonly endMs: number;
  /** The time at the right edge. */
  readonly lengthMs: number;
}

/** The height of a lane, if the canvas has room for it. */
const LANE_REM = 1.15;
/** The dots are above the lanes. */
const TOP = 7;
/** Room for the names of the nodes. It matches the margin of the slider in `style.css`. */
const LEFT_REM = 2;
/** A shorter bar has no room for the number of its term. */
const TERM_REM = 4;
/** A lower lane has no room for text, in pixels. */
const LOWEST_WITH_TEXT = 4;

const rem = (): number => Number.parseFloat(getComputedStyle(document.documentElement).fontSize);

const TONES: Readonly<Partial<Record<PageRole, string>>> = {
  leader: '--leader',
  candidate: '--candidate',
  'pre-candidate': '--candidate',
  down: '--kill',
  faulty: '--kill',
  paused: '--pause',
};

export class Timeline {
  readonly #canvas = html('canvas');
  readonly #slider = html('input', {
    id: 'slider',
    type: 'range',
    min: 0,
    step: 'any',
    'aria-label': 'Moment',
  });
  readonly element = html('div', { class: 'lanes' }, this.#canvas, this.#slider);
  #view: TimelineView = { nodes: 0, changes: [], marksMs: [], nowMs: 0, endMs: 0, lengthMs: 0 };
  #drawn = '';

  constructor(goTo: (atMs: number) => void) {
    this.#slider.addEventListener('input', () => goTo(Number(this.#slider.value)));
    this.#canvas.addEventListener('click', event => {
      const { left, width } = this.#canvas.getBoundingClientRect();
      const share = (event.clientX - left - LEFT_REM * rem()) / (width - LEFT_REM * rem());
      goTo(Math.min(this.#view.endMs, Math.max(0, share * this.#view.lengthMs)));
    });
    const redraw = (): void => this.#draw(true);
    addEventListener('resize', redraw);
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redraw);
    new MutationObserver(redraw).observe(document.documentElement, { attributeFilter: ['data-theme'] });
  }

  show(view: TimelineView): void {
    this.#view = view;
    this.#slider.max = String(view.lengthMs);
    this.#slider.value = String(view.nowMs);
    this.#slider.setAttribute('aria-valuetext', `${clock(view.nowMs)} of ${clock(view.endMs)}`);
    this.#draw(false);
  }

  #draw(force: boolean): void {
    const { nodes, changes, marksMs, nowMs, endMs, lengthMs } = this.#view;
    const { clientWidth: width, clientHeight: height } = this.#canvas;
    const unit = rem();
    const left = LEFT_REM * unit;
    const lane = Math.min(LANE_REM * unit, (height - TOP) / nodes);
    const scale = (width - left) / Math.max(1, lengthMs);
    const drawn = `${width} ${nodes} ${Math.round(nowMs * scale * 2)} ${Math.round(endMs * scale)} ${changes.length} ${marksMs.length}`;
    if (drawn === this.#drawn && !force) return;
    this.#drawn = drawn;
    const ratio = devicePixelRatio || 1;
    this.#canvas.width = width * ratio;
    this.#canvas.height = height * ratio;
    const pen = this.#canvas.getContext('2d');
    if (pen === null) return;
    const style = getComputedStyle(this.element);
    const tone = (name: string): string => style.getPropertyValue(name).trim();
    pen.scale(ratio, ratio);
    const x = (ms: number): number => left + ms * scale;
    const ends = new Map<number, number>();
    pen.font = `${Math.min(lane, unit) - 0.5}px system-ui`;
    pen.textBaseline = 'middle';
    for (let node = 0; node < nodes && lane >= LOWEST_WITH_TEXT; node++) {
      pen.fillStyle = tone('--soft');
      pen.fillText(`n${node}`, 2, TOP + node * lane + lane / 2);
    }
    for (const { atMs, node, role, term } of changes.toReversed()) {
      const toMs = ends.get(node) ?? endMs;
      ends.set(node, atMs);
      if (role === 'removed') continue;
      const isFaint = role === 'follower' || role === 'serving' || role === 'starting';
      // A candidate has a thin bar, so that it differs from a leader in more than its colour.
      const high = isFaint
        ? 1.5
        : role === 'candidate' || role === 'pre-candidate'
          ? lane * 0.35
          : Math.max(1, lane - 1);
      pen.fillStyle = tone(TONES[role] ?? '--follower');
      const top = TOP + node * lane + (lane - high) / 2;
      pen.fillRect(x(atMs), top, Math.max(isFaint ? 0 : 2, x(toMs) - x(atMs)), high);
      if (role !== 'leader' || lane < LOWEST_WITH_TEXT || x(toMs) - x(atMs) < TERM_REM * unit) continue;
      pen.fillStyle = tone('--text-on');
      pen.fillText(`term ${term}`, x(atMs) + 3, top + high / 2 + 1);
    }
    pen.fillStyle = tone('--accent');
    for (const atMs of marksMs) {
      pen.beginPath();
      pen.arc(x(atMs), 4, 3, 0, 2 * Math.PI);
      pen.fill();
    }
    pen.fillStyle = tone('--ink');
    pen.fillRect(x(nowMs) - 1, 0, 2, height);
  }
}
