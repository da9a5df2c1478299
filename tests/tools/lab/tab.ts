/** A stage with the frames that it has sent, as a page would get them. */
import * as assert from 'uvu/assert';
import { type Request, Stage, type StageReply } from '../../../tools/lab/session/stage.ts';
import { experimentOf, nextRound } from './sessions.ts';

export type Shown = StageReply & { readonly kind: 'frame' };

export class Tab {
  readonly frames: Shown[] = [];
  /** The replies to lines, and what steps have told. */
  readonly texts: string[] = [];
  readonly #stage = new Stage(answer => {
    if (answer.kind === 'failed') this.#failure = answer.message;
    if (answer.kind === 'frame') this.frames.push(answer);
    if (answer.kind === 'said') this.texts.push(answer.reply.text);
    if (answer.kind === 'told') this.texts.push(answer.text);
  }, nextRound);
  #failure: string | null = null;

  /** Sends all requests at once, and returns the last frame. */
  async ask(...requests: readonly Request[]): Promise<Shown> {
    await Promise.all(requests.map(request => this.#stage.receive(request)));
    assert.is(this.#failure, null);
    return this.frames.at(-1) as Shown;
  }

  get card(): unknown {
    const stop = this.frames.findLast(({ stop }) => stop !== null)?.stop;
    return stop?.kind === 'clients'
      ? stop.blame.sentence
      : stop?.kind === 'promise'
        ? stop.violation.kind
        : null;
  }

  /** Turns the rule on again. */
  close(): Promise<void> {
    return this.#stage.receive({ kind: 'open', experiment: experimentOf(), atMs: 0 });
  }
}
