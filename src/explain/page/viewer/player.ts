/**
 * Plays the recording at a speed that viewers can follow. An election takes milliseconds in reality and several seconds here, while quiet periods pass
 * quickly.
 *
 * @module
 */
import type { Moments } from '../recording/moments.ts';
import { isText } from '../recording/words.ts';

/** Duration of a step: enough to see a message move and to read it. */
const STEP_MS = 1_100;
const LONGEST_MS = 1_500;
const QUIET_MS = 60;
/** Reading time per character: 25 characters per second. */
const CHARACTER_MS = 40;
/** The longest time for the events between two texts of a tour. */
const ACTION_MS = 4_000;

export class Player {
  readonly #moments: Moments;
  readonly #show: (at: number, isPlaying: boolean) => void;
  #timer = 0;
  #at = 0;
  /** The moment at which playing stops and waits for the reader, and the pace until then. */
  #goal: { readonly at: number; readonly stayMs: number } | null = null;
  speed = 1;

  constructor(moments: Moments, show: (at: number, isPlaying: boolean) => void) {
    this.#moments = moments;
    this.#show = show;
  }

  get at(): number {
    return this.#at;
  }

  get isPlaying(): boolean {
    return this.#timer !== 0;
  }

  /** Goes to a moment and stops playing. */
  goTo(at: number): void {
    this.#stop();
    this.#move(at);
  }

  /** Plays up to a later moment, and stops there. If it is playing already, it jumps there. */
  playTo(at: number): void {
    if (this.isPlaying || at <= this.#at + 1) {
      this.goTo(at);
      return;
    }
    this.#goal = { at, stayMs: Math.min(STEP_MS, ACTION_MS / (at - this.#at)) };
    this.#timer = -1;
    this.#move(this.#at + 1);
  }

  toggle(): void {
    if (this.isPlaying) {
      this.#stop();
      this.#show(this.#at, false);
      return;
    }
    this.#timer = -1;
    this.#move(this.#at >= this.#moments.last ? 0 : this.#at);
  }

  #stop(): void {
    clearTimeout(this.#timer);
    this.#timer = 0;
    this.#goal = null;
  }

  #move(at: number): void {
    this.#at = Math.max(0, Math.min(this.#moments.last, at));
    if (this.isPlaying && this.#at === (this.#goal?.at ?? this.#moments.last)) this.#stop();
    if (this.isPlaying) this.#timer = setTimeout(() => this.#move(this.#at + 1), this.#stay());
    this.#show(this.#at, this.isPlaying);
  }

  /** Returns how long the current moment is shown. */
  #stay(): number {
    if (this.#goal !== null) return this.#goal.stayMs / this.speed;
    const { times, steps } = this.#moments;
    const gapMs = (times[this.#at + 1] ?? 0) - (times[this.#at] ?? 0);
    const isStep = steps.includes(this.#at);
    const texts = this.#moments.notesAt(this.#at).filter(isText);
    const readingMs = texts.reduce((sum, [, , text]) => sum + text.length * CHARACTER_MS, 0);
    return (readingMs + Math.max(isStep ? STEP_MS : QUIET_MS, Math.min(LONGEST_MS, gapMs))) / this.speed;
  }
}
