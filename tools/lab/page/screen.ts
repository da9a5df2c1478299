/**
 * Shows the frames of a run: the cluster, the logs, the verdict, the list of events, the timeline and the cards.
 *
 * @module
 */
import type { ClusterEvents } from '../../../src/explain/page/viewer/cluster.ts';
import { byId, foreignText, html, orderedWords } from '../../../src/explain/page/viewer/elements.ts';
import { clock } from '../../../src/explain/page/viewer/event-list.ts';
import type { Experiment } from '../experiment/experiment.ts';
import type { LabView, Line, LiveView, Stop } from '../session/lab-view.ts';
import { announce, say } from './announcer.ts';
import { LiveLanes } from './lanes.ts';
import { LiveEventList } from './panel/event-list.ts';
import { type SceneEvents, SceneView } from './panel/scene-card.ts';
import { stopCard } from './panel/stop-card.ts';
import { LiveLogs } from './picture/logs.ts';
import { MessageLayer } from './picture/message-layer.ts';
import { LiveRing } from './picture/ring.ts';
import { showVerdict } from './verdict.ts';

/** Name under which browsers record when the cluster was first visible. */
const FIRST_PICTURE = 'first-picture';

export interface ScreenEvents extends ClusterEvents, SceneEvents {
  readonly onMessage: (id: number) => void;
  readonly goTo: (atMs: number) => void;
}

export class Screen {
  readonly ring: LiveRing;
  readonly scene: SceneView;
  readonly lanes: LiveLanes;
  readonly #events: ScreenEvents;
  readonly #messageLayer: MessageLayer;
  readonly #logs = new LiveLogs();
  readonly #eventList: LiveEventList;
  #isFirstShown = false;
  /** The frame on the screen, and the other values that its picture depends on. */
  #drawn: { readonly frame: LabView; readonly look: string } | null = null;

  constructor(events: ScreenEvents) {
    this.#events = events;
    this.ring = new LiveRing(events);
    this.scene = new SceneView(byId('scene'), events);
    this.lanes = new LiveLanes(events.goTo);
    this.#messageLayer = new MessageLayer(this.ring.layers, events.onMessage);
    this.#eventList = new LiveEventList(events.goTo);
    byId('ring').append(this.ring.element);
    byId('logs').append(this.#logs.element);
    byId('story').append(this.#eventList.element);
    byId('lanes').append(this.lanes.timeline.element);
  }

  /** Removes everything that was shown for another experiment. */
  clear(): void {
    this.scene.reset();
    this.lanes.clear();
    this.rewind();
  }

  /** Removes messages, events and cards, because the run starts again and reports them anew. */
  rewind(): void {
    this.#drawn = null;
    this.#messageLayer.clear();
    this.#eventList.forgetFrom(0);
    this.showStop(null);
    this.showReply(null);
  }

  /** Removes the recorded future. It will not happen again after a new action. */
  branch(atMs: number): void {
    this.lanes.branch(atMs);
    this.showReply(null);
    this.#eventList.forgetFrom(atMs + 0.001);
  }

  /** Takes over what is new in a frame. It must get every frame, unlike `draw`. */
  add(frame: LabView, { acts }: Experiment): void {
    const { view } = frame;
    this.#messageLayer.add(frame.flights);
    this.#messageLayer.drop(frame.dropped);
    this.#eventList.add(frame.lines);
    // A card may hide the list of events.
    const held = frame.lines.findLast(({ kind, atMs }) => kind === 'held' && atMs === view.atMs);
    if (held !== undefined) this.showReply(held);
    this.lanes.show(view.atMs, view.places, frame.lanes, acts);
    const told = this.scene.show(frame.card);
    showVerdict(frame);
    if (told === null) announce(view);
    else say(told);
  }

  addLine(line: Line): void {
    this.#eventList.add([line]);
  }

  /** Shows the latest reply beside the command line, where no card can hide it. */
  showReply(reply: Pick<Line, 'kind' | 'text'> | null): void {
    byId('reply').className = reply?.kind ?? '';
    byId('reply').replaceChildren(
      ...(reply === null ? [] : [orderedWords(reply.text.split('\n', 1)[0] ?? '')]),
    );
  }

  /** Shows a sentence above the list of events. An empty one removes it. */
  showHint(text: string): void {
    byId('told').replaceChildren(...(text === '' ? [] : [foreignText(text)]));
  }

  showStop(stop: Stop | null): void {
    const card =
      stop === null || stop.kind === 'card' || stop.kind === 'goal'
        ? null
        : stopCard(stop, this.#events.play);
    byId('stop').replaceChildren(...(card === null ? [] : [card]));
    byId('stop').hidden = card === null;
    // `scrollIntoView` would also scroll a page that embeds this one.
    if (stop !== null) byId('panel').scrollTop = 0;
  }

  /** @param isSlow whether time passes slowly enough to read the labels of messages */
  draw(frame: LabView, { seed }: Experiment, isSlow: boolean): void {
    const look = JSON.stringify([seed, isSlow, this.ring.selected, innerWidth]);
    // A browser paints again after each write to the page, so a paused run would keep a processor busy.
    const isDrawn = this.#drawn?.frame === frame && this.#drawn.look === look;
    if (!isDrawn) this.#drawCluster(frame, seed, isSlow);
    this.#drawn = { frame, look };
    // The table measures its own width, and changes only if necessary.
    this.#logs.show(frame.view);
  }

  #drawCluster({ view, traceHash }: LabView, seed: Experiment['seed'], isSlow: boolean): void {
    this.ring.show(view);
    if (!this.#isFirstShown) performance.mark(FIRST_PICTURE);
    this.#isFirstShown = true;
    this.#messageLayer.show(view, isSlow ? 'requests' : 'own');
    showState(view);
    byId('clock').textContent = clock(view.atMs);
    byId('trace').textContent = `Seed ${seed}, events so far: ${traceHash}`;
  }
}

function showState({ leader, nodes, quorum, hasTimers }: LiveView): void {
  const up = nodes.filter(({ role }) => role !== 'down' && role !== 'faulty').length;
  const none = hasTimers ? 'no leader' : 'no leader, timers off';
  const who = leader === null ? none : `★ n${leader.node} leads in term ${leader.term}`;
  const count = ` · ${up} of ${nodes.length} up${up < quorum ? ` · ${quorum} are needed` : ''}`;
  if (byId('state').textContent !== who + count) byId('state').replaceChildren(who, html('span', {}, count));
}
