/**
 * The Lua scripts that the program has sent in any run. A shared server, and the store of a test that is repeated, keep their scripts
 * between runs. The record of such a run has only their hashes, which a replay cannot execute.
 *
 * @module
 */
import type { RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { hashOf, scriptsIn } from './findings/operation.ts';
import type { ObservedRun } from './run.ts';

export class KnownScripts {
  /** By their hashes. */
  readonly #texts = new Map<string, string>();

  /** Learns the scripts of the run. Returns the run with the texts of those that only other runs have sent. Its `end` stays the same object. */
  complete(run: ObservedRun): ObservedRun {
    const own = scriptsIn(run.events);
    for (const [hash, text] of own) this.#texts.set(hash, text);
    const completed = (event: RecordedEvent): RecordedEvent => {
      const hash = event.kind === 'call' && event.cachedScript === undefined ? (hashOf(event) ?? '') : '';
      const cachedScript = own.has(hash) ? undefined : this.#texts.get(hash);
      return event.kind === 'call' && cachedScript !== undefined ? { ...event, cachedScript } : event;
    };
    const events = run.events.map(completed);
    return events.every((event, at) => event === run.events[at]) ? run : { ...run, events };
  }

  /** Returns the hash of a script that was executed without a reply, and that no run has sent. */
  unknownIn({ events }: ObservedRun): string | undefined {
    return events
      .filter(call => call.kind === 'call')
      .flatMap(call =>
        call.outcome === 'done' && call.reply === null && !call.cachedScript ? (hashOf(call) ?? []) : [],
      )
      .find(hash => !this.#texts.has(hash));
  }
}
