/**
 * The picture of a figure: the cluster, its logs and the calls of its clients. It shows only what the text has introduced.
 *
 * @module
 */
import { html } from '../../../../src/explain/page/viewer/elements.ts';
import type { Chapter } from '../../essay/chapter.ts';
import { partsKnownIn } from '../../essay/chapters.ts';
import type { Part } from '../../essay/prose.ts';
import type { LiveView } from '../../session/lab-view.ts';
import { isQuiet, type LoggedFlight } from '../../session/logs/flight-log.ts';
import type { Playback } from '../../session/playback.ts';
import { replyText, stateOf } from '../picture/clients.ts';
import { MessageLayer } from '../picture/message-layer.ts';
import { LiveRing } from '../picture/ring.ts';
import { FigureLogs } from './figure-logs.ts';
import { legendOf } from './prose.ts';

/** The messages that the paper has. Snapshots travel in chunks here, and Propose is a forwarded command. */
const OF_THE_PAPER = /^(?:(?:AppendEntries|RequestVote|Heartbeat)(?:Reply)?|SnapshotChunk|Propose)$/;

export class FigurePicture {
  readonly element: HTMLElement;
  readonly #known: ReadonlySet<Part>;
  /** A node that joins later has its place from the beginning. */
  readonly #places: number;
  readonly #ring = new LiveRing(null);
  readonly #messageLayer = new MessageLayer(this.#ring.layers, () => undefined);
  readonly #logs: FigureLogs;
  readonly #calls = html('ol', { class: 'call-list', 'aria-label': 'Calls and their answers' });
  #shown: { readonly recorded: LiveView; readonly view: LiveView } | null = null;

  constructor(chapter: Chapter) {
    const { legend, story } = chapter;
    this.#known = partsKnownIn(chapter);
    this.#places = story.setting.nodes + (story.setting.spares ?? 0);
    this.#logs = new FigureLogs(legend, this.#places);
    const unknown = (['term', 'unapplied'] as const).filter(part => !this.#known.has(part));
    this.element = html(
      'div',
      { class: ['picture', `of-${this.#places}`, ...unknown.map(part => `no-${part}`)].join(' ') },
      this.#ring.element,
      html('div', { class: 'records' }, this.#logs.element, this.#calls),
      legendOf(legend),
    );
    this.#ring.showIdle(story.setting.nodes, this.#places);
  }

  /** Makes room for everything that these recordings will show, so that nothing jumps. */
  fit(playbacks: readonly Playback[]): void {
    this.#logs.fit(playbacks.flatMap(({ views }) => views));
    const calls = Math.max(...playbacks.map(({ views }) => views.at(-1)?.calls.length ?? 0));
    this.#calls.style.setProperty('--calls', String(calls));
  }

  show({ flights, views }: Playback, recorded: LiveView, atMs: number): void {
    if (this.#shown?.recorded !== recorded) {
      this.#shown = { recorded, view: this.#introduced(recorded) };
      this.#showState(this.#shown.view);
    }
    this.#messageLayer.clear();
    // A message that has not arrived by the end plays no part in the story.
    if (recorded !== views.at(-1))
      this.#messageLayer.add(flights.filter(flight => this.#isIntroduced(flight)));
    this.#messageLayer.show({ ...this.#shown.view, atMs }, this.#known.has('append') ? 'all' : 'requests');
  }

  #showState(view: LiveView): void {
    this.#ring.show(view);
    this.#logs.show(view);
    this.#calls.replaceChildren(
      ...view.calls.map(call =>
        html(
          'li',
          { class: stateOf(call) },
          html('span', { class: 'who' }, `client ${call.client}`),
          html('code', {}, call.text),
          html('b', {}, replyText(call)),
        ),
      ),
    );
  }

  #introduced(view: LiveView): LiveView {
    const knowsLeader = this.#known.has('leader');
    const knowsCandidate = this.#known.has('candidate');
    const nodes = view.nodes.map(node =>
      (node.role === 'leader' && !knowsLeader) || (node.role === 'candidate' && !knowsCandidate)
        ? { ...node, role: 'follower' as const }
        : node,
    );
    return { ...view, nodes, places: this.#places };
  }

  #isIntroduced({ kind }: LoggedFlight): boolean {
    return OF_THE_PAPER.test(kind) && (this.#known.has('heartbeat') || !isQuiet(kind));
  }
}
