/**
 * The node, link or message that the user has selected. The inspector describes it.
 *
 * @module
 */
import { byId } from '../../../src/explain/page/viewer/elements.ts';
import type { LiveNode, LiveView } from '../session/lab-view.ts';
import type { Request } from '../session/stage.ts';
import { Inspector } from './panel/inspector.ts';
import type { LiveRing } from './picture/ring.ts';

/** Interval at which the description of a selected node is updated. */
const EXPLAIN_EVERY_MS = 400;

type Selected =
  | { readonly kind: 'node'; readonly node: number }
  | { readonly kind: 'link'; readonly ends: readonly [number, number] }
  | { readonly kind: 'message'; readonly id: number }
  | null;

export class Selection {
  readonly #ring: LiveRing;
  readonly #ask: (request: Request) => void;
  readonly #inspector: Inspector;
  readonly #act: (line: string) => void;
  /** The selected node as it was last drawn. */
  #shown: LiveNode | null = null;
  #selected: Selected = null;
  #explainedAtMs = 0;

  constructor(ring: LiveRing, ask: (request: Request) => void, act: (...lines: readonly string[]) => void) {
    this.#ring = ring;
    this.#ask = ask;
    this.#act = act;
    this.#inspector = new Inspector(byId('inspector'), { act, close: () => this.select(null) });
  }

  /** The selected node, or null. */
  get node(): number | null {
    return this.#selected?.kind === 'node' ? this.#selected.node : null;
  }

  /** Runs a command for the selected node, if there is one. */
  act(lineFor: (node: LiveNode) => string): void {
    if (this.#shown !== null) this.#act(lineFor(this.#shown));
  }

  select(next: Selected): void {
    this.#shown = null;
    this.#selected = next;
    this.#explainedAtMs = 0;
    this.#ring.selected = next?.kind === 'link' ? next.ends : this.node;
    if (next === null) this.#inspector.hide();
    else byId('panel').scrollTop = 0;
    if (next?.kind === 'message') this.#ask({ kind: 'explain-message', id: next.id });
  }

  /** Must be called when another experiment opens. */
  reset(isDirected: boolean): void {
    this.select(null);
    this.#inspector.isDirected = isDirected;
  }

  explain(title: string, lines: readonly string[]): void {
    if (this.#selected !== null)
      this.#inspector.explain(this.#selected.kind === 'message' ? title : '', lines);
  }

  show(view: LiveView, nowMs: number): void {
    const selected = this.#selected;
    if (selected === null) return;
    if (selected.kind === 'link') this.#inspector.showLink(...selected.ends, view);
    else if (selected.kind === 'message') this.#inspector.showMessage(selected.id);
    else this.#showNode(selected.node, view, nowMs);
  }

  #showNode(selected: number, view: LiveView, nowMs: number): void {
    const node = view.nodes.find(other => other.node === selected);
    if (node === undefined) {
      this.select(null);
      return;
    }
    this.#shown = node;
    this.#inspector.showNode(node, view);
    if (nowMs - this.#explainedAtMs < EXPLAIN_EVERY_MS) return;
    this.#explainedAtMs = nowMs;
    this.#ask({ kind: 'explain-node', node: selected });
  }
}
