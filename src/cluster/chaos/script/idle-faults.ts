/**
 * Finds the faults of a script that never hit anything. A script that passes has not tested them.
 *
 * @module
 */
import { isPerfect, linkSettings } from '../../../contract/link-faults.ts';
import type { LinkStatus } from '../../../contract/status/status.ts';
import type { ClientsStatus } from '../../control/clients/client-api.ts';
import { drawnFaultsOf, startsFault } from './fault-actions.ts';
import type { ScriptStep } from './run-script.ts';

export interface IdleFault {
  readonly line: number;
  readonly command: string;
  readonly missed: 'node' | 'message' | 'client' | 'write' | 'failed';
}

interface Suspect extends IdleFault {
  /** The links that still have the fault, as they were before it. */
  links: readonly LinkStatus[];
  /** A filter and a partial loss must drop a message. For any other fault, a message on its link is enough. */
  readonly counter: 'dropped' | 'sent';
  readonly clientFaults: number[];
}

const sameLink = (links: readonly LinkStatus[], { from, to }: LinkStatus): LinkStatus | undefined =>
  links[from * Math.sqrt(links.length) + to];

export class IdleFaults {
  /** By line. */
  readonly #suspects = new Map<number, Suspect>();
  /** A line in a `repeat` needs only one hit. */
  readonly #linesWithHit = new Set<number>();
  #links: readonly LinkStatus[];

  constructor(links: readonly LinkStatus[]) {
    this.#links = links;
  }

  get hasClientFaults(): boolean {
    return [...this.#suspects.values()].some(({ missed }) => missed === 'client');
  }

  /** Call this after each step that sets or removes a fault. @param links the links after the step */
  add(step: ScriptStep, links: readonly LinkStatus[]): void {
    const { line, command, action, result } = step;
    // A loss of 0 is a repair, also on a link that keeps another fault.
    const isFaulty = ({ faults }: LinkStatus): boolean =>
      action.kind === 'edit' ? faults.drop > 0 : !isPerfect(faults);
    const changed = links.filter(
      link => isFaulty(link) && linkSettings(link.faults, sameLink(this.#links, link)?.faults).length > 0,
    );
    const isLoss =
      ['edit', 'matrix', 'upload'].includes(action.kind) && changed.every(({ faults }) => faults.drop < 1);
    const counter = action.kind === 'filter' || isLoss ? 'dropped' : 'sent';
    // A message may have been dropped between the step and its status.
    const watched = counter === 'sent' ? changed : changed.map(link => sameLink(this.#links, link) ?? link);
    this.#look(links);
    if (!startsFault(action) || result.kind !== 'done' || this.#linesWithHit.has(line)) return;
    const known = this.#suspects.get(line);
    const stillWatched = known?.links.filter(
      old => !watched.some(({ from, to }) => from === old.from && to === old.to),
    );
    const suspected = [...(stillWatched ?? []), ...watched];
    const missed = missedBy(step, suspected.length > 0);
    if (missed === null) {
      this.#hit(line);
      return;
    }
    const clientFaults = known?.clientFaults ?? [];
    if (missed === 'client') clientFaults.push((result.data as { readonly id: number }).id);
    this.#suspects.set(line, {
      line,
      command,
      missed,
      counter,
      clientFaults,
      links: missed === 'message' ? suspected : [],
    });
  }

  /** @param clients null if unknown; no fault of clients is then reported */
  atEnd(links: readonly LinkStatus[], clients: ClientsStatus | null): readonly IdleFault[] {
    this.#look(links);
    const withoutHit = new Set(clients?.unused);
    return [...this.#suspects.values()]
      .filter(({ clientFaults }) => clientFaults.every(id => withoutHit.has(id)))
      .map(({ line, command, missed }) => ({ line, command, missed }));
  }

  #look(links: readonly LinkStatus[]): void {
    this.#links = links;
    const now = (link: LinkStatus): LinkStatus => sameLink(links, link) ?? link;
    for (const suspect of this.#suspects.values()) {
      const { counter, line } = suspect;
      if (suspect.links.some(link => now(link).counters[counter] > link.counters[counter])) this.#hit(line);
      else suspect.links = suspect.links.filter(link => !isPerfect(now(link).faults));
    }
  }

  #hit(line: number): void {
    this.#suspects.delete(line);
    this.#linesWithHit.add(line);
  }
}

/** Returns what a fault has not hit yet, or null if it has taken effect. */
function missedBy(step: ScriptStep, hasLinks: boolean): IdleFault['missed'] | null {
  const { action, result } = step;
  if (result.kind !== 'done' || result.hasFailed === true) return 'failed';
  switch (action.kind) {
    case 'clients-fault':
      return 'client';
    case 'random':
      return drawnFaultsOf(step).length === 0 ? 'node' : null;
    case 'kill':
    case 'restart':
    case 'pause':
      return result.data === undefined ? 'node' : null;
    default:
      return hasLinks ? 'message' : null;
  }
}
