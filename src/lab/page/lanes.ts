/**
 * The timeline. It shows the leaders with their term, the candidates, and the nodes that were down, in the colours of the reports. A click jumps to that time.
 *
 * @module
 */
import type { PageRole } from '../../explain/page/recording/recording.js';
import { html } from '../../explain/page/viewer/elements.js';
import { clock } from '../../explain/page/viewer/event-list.js';
import type { Act } from '../experiment/experiment.js';
import type { LaneChange } from '../session/logs/lane-log.js';

/** The height of a lane, if the canvas has room for it. */
const LANE_REM = 1.15;
/** The dots of the user's actions are above the lanes. */
const TOP = 7;
const SHORTEST_MS = 3_000;
/** Room for the names of the nodes. It matches the margin of the slider in `screen.css`. */
const LEFT_REM = 2;
/** A shorter bar has no room for the number of its term. */
const TERM_REM = 4;

const rem = (): number => Number.parseFloat(getComputedStyle(document.documentElement).fontSize);

const TONES: Readonly<Partial<Record<PageRole, string>>> = {
  leader: '--leader',
  candidate: '--candidate',
  'pre-candidate': '--candidate',
  down: '--kill',
  faulty: '--kill',
  paused: '--pause',
};

export class LiveLanes {
  readonly element = html('div', { class: 'live-lanes' });
  readonly #canvas = html('canvas');
  readonly #slider = html('input', { type: 'range', min: 0, step: 'any', 'aria-label': 'Moment' });
  #changes: LaneChange[] = [];
  #acts: readonly Act[] = [];
  #nodes = 0;
  #nowMs = 0;
  /** The latest time that was shown. The user can go back, and then forward again up to this time. */
  #seenMs = 0;
  #drawn = '';

  constructor(goTo: (atMs: number) => void) {
    this.element.append(this.#canvas, this.#slider);
    this.#slider.addEventListener('input', () => goTo(Number(this.#slider.value)));
    this.#canvas.addEventListener('click', event => {
      const { left, width } = this.#canvas.getBoundingClientRect();
      const share = (event.clientX - left - LEFT_REM * rem()) / (width - LEFT_REM * rem());
      goTo(Math.min(this.#seenMs, Math.max(0, share * this.#lengthMs)));
    });
  }

  get #lengthMs(): number {
    return Math.max(SHORTEST_MS, this.#seenMs);
  }

  /** Removes everything after this time, because the run takes another course from here. */
  branch(atMs: number): void {
    this.#changes = this.#changes.filter(change => change.atMs <= atMs);
    this.#seenMs = atMs;
  }

  clear(): void {
    this.branch(-1);
    this.#seenMs = 0;
  }

  show(nowMs: number, nodes: number, changes: readonly LaneChange[], acts: readonly Act[]): void {
    // After going back and forth, the session reports the same changes again. Only new ones are added.
    const lastMs = this.#changes.at(-1)?.atMs ?? -1;
    this.#changes.push(
      ...changes.filter(({ atMs }) => atMs > lastMs || (atMs === lastMs && nowMs > this.#seenMs)),
    );
    this.#nodes = nodes;
    this.#nowMs = nowMs;
    this.#seenMs = Math.max(this.#seenMs, nowMs);
    if (acts.length > 0 || nowMs >= this.#seenMs) this.#acts = acts;
    this.#slider.max = String(this.#lengthMs);
    this.#slider.value = String(nowMs);
    this.#slider.setAttribute('aria-valuetext', clock(nowMs));
    this.draw();
  }

  draw(force = false): void {
    const { clientWidth: width, clientHeight: height } = this.#canvas;
    const unit = rem();
    const left = LEFT_REM * unit;
    const lane = Math.min(LANE_REM * unit, (height - TOP) / this.#nodes);
    const scale = (width - left) / this.#lengthMs;
    const drawn = `${width} ${this.#nodes} ${Math.round(this.#nowMs * scale * 2)} ${Math.round(this.#seenMs * scale)} ${this.#changes.length} ${this.#acts.length}`;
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
    for (let node = 0; node < this.#nodes; node++) {
      pen.fillStyle = tone('--soft');
      pen.fillText(`n${node}`, 2, TOP + node * lane + lane / 2);
    }
    for (const { atMs, node, role, term } of this.#changes.toReversed()) {
      const toMs = ends.get(node) ?? this.#seenMs;
      ends.set(node, atMs);
      const isFaint = role === 'follower' || role === 'serving' || role === 'starting';
      // A candidate has a thin bar, so that it differs from a leader in more than its colour.
      const high = isFaint ? 1.5 : role === 'candidate' || role === 'pre-candidate' ? lane * 0.35 : lane - 1;
      pen.fillStyle = tone(TONES[role] ?? '--follower');
      const top = TOP + node * lane + (lane - high) / 2;
      pen.fillRect(x(atMs), top, Math.max(isFaint ? 0 : 2, x(toMs) - x(atMs)), high);
      if (role !== 'leader' || x(toMs) - x(atMs) < TERM_REM * unit) continue;
      pen.fillStyle = tone('--text-on');
      pen.fillText(`term ${term}`, x(atMs) + 3, top + high / 2 + 1);
    }
    pen.fillStyle = tone('--accent');
    for (const { atMs } of this.#acts) {
      pen.beginPath();
      pen.arc(x(atMs), 4, 3, 0, 2 * Math.PI);
      pen.fill();
    }
    pen.fillStyle = tone('--ink');
    pen.fillRect(x(this.#nowMs) - 1, 0, 2, height);
  }
}
