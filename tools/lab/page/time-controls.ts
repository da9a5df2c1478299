/**
 * The buttons and the slider that control time: play, pause, step, step back, speed.
 *
 * @module
 */
import { byId, svg } from '../../../src/explain/page/viewer/elements.ts';

const SPEEDS = [0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 4, 8, 16];

export type Landmark = 'message' | 'election';

export interface TimeEvents {
  readonly play: () => void;
  readonly step: (to: Landmark) => void;
  readonly back: (to: Landmark) => void;
  /** Virtual milliseconds per real millisecond. */
  readonly speed: (speed: number) => void;
}

export class TimeControls {
  readonly #slider = byId('speed') as HTMLInputElement;
  readonly #events: TimeEvents;

  constructor(events: TimeEvents) {
    this.#events = events;
    const controls: readonly (readonly [string, string, readonly string[], () => void])[] = [
      [
        'back-election',
        'Back to the last election',
        ['M6 5v14M19 5L9 12l10 7z'],
        () => events.back('election'),
      ],
      ['back-message', 'One message back', ['M16 5L6 12l10 7z'], () => events.back('message')],
      ['play', 'Play', ['M7 4l13 8-13 8z', 'M8 5v14M16 5v14'], events.play],
      ['next-message', 'Until the next message arrives', ['M8 5l10 7-10 7z'], () => events.step('message')],
      [
        'next-election',
        'Until the next election',
        ['M18 5v14M5 5l10 7-10 7z'],
        () => events.step('election'),
      ],
    ];
    for (const [id, name, paths, run] of controls) {
      const button = byId(id);
      button.setAttribute('aria-label', name);
      button.title = name;
      button.append(
        ...paths.map(d => svg('svg', { viewBox: '0 0 24 24', 'aria-hidden': 'true' }, svg('path', { d }))),
      );
      button.addEventListener('click', run);
    }
    this.#slider.max = String(SPEEDS.length - 1);
    this.#slider.addEventListener('input', () => this.setSpeed(Number(this.#slider.value)));
  }

  showPlaying(isPlaying: boolean): void {
    byId('play').classList.toggle('playing', isPlaying);
    for (const name of ['aria-label', 'title']) byId('play').setAttribute(name, isPlaying ? 'Pause' : 'Play');
  }

  /** @param place position in the list of speeds. A position outside of the list means the nearest speed. */
  setSpeed(place: number): void {
    const within = Math.max(0, Math.min(SPEEDS.length - 1, place));
    const speed = SPEEDS[within] ?? 1;
    this.#slider.value = String(within);
    const text = speed < 1 ? `1/${Math.round(1 / speed)}` : `${speed}×`;
    this.#slider.setAttribute('aria-valuetext', text);
    byId('speed-text').textContent = text;
    this.#events.speed(speed);
  }

  changeSpeed(by: number): void {
    this.setSpeed(Number(this.#slider.value) + by);
  }
}
