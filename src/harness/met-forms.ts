/**
 * Counts the forms that a test has met. A form is a command of the conversations with its options, a race or a drill.
 *
 * @module
 */
import { grouped } from '../base/text/count.ts';
import { CONVERSATION_SCENE } from './conversations/history-lines.ts';
import { featureOf, sampleCommands } from './conversations/vocabulary.ts';
import type { Operation } from './history/history.ts';
import { RACE_SCENE } from './probes/races/check-race.ts';
import { listOf } from './probes/scene.ts';

export interface FormCounts {
  readonly known: number;
  /** The forms that the test has not met, also because the store lacks their commands. */
  readonly missed: readonly string[];
  /** The number of missed races and drills that a fault or Ctrl-C has kept from running. */
  readonly prevented: number;
  /** How often the median race or drill has run. */
  readonly medianRuns: number;
}

/** The steps whose replies are compared with the model, or with those of Redis. */
const COMPARED_STEPS: ReadonlySet<string> = new Set([
  ...['send', 'wait'].map(step => `probe/${CONVERSATION_SCENE}/${step}`),
  ...['alone', 'in-turn'].map(step => `probe/${RACE_SCENE}/${step}`),
]);

export class MetForms {
  readonly #features = new Set<string>();

  note({ op, value }: Operation): void {
    if (!COMPARED_STEPS.has(op)) return;
    for (const line of listOf(value))
      this.#features.add(featureOf(line.split(' ', line.startsWith('EVAL') ? 1 : undefined)));
  }

  /** @param rows how often each race and drill has run */
  count(rows: readonly { readonly name: string; readonly calls: number }[], prevented = 0): FormCounts {
    const features = [...sampleCommands('', '').keys()];
    const missedRows = rows.filter(({ calls }) => calls === 0).map(({ name }) => name);
    return {
      known: features.length + rows.length,
      missed: [...features.filter(feature => !this.#features.has(feature)), ...missedRows],
      prevented,
      medianRuns: rows.map(({ calls }) => calls).sort((a, b) => a - b)[rows.length >> 1] ?? 0,
    };
  }
}

/** Example: `met 331 of 333 forms of commands; a race or drill ran about 512 times`. */
export function formsText({ known, missed, prevented, medianRuns }: FormCounts): string {
  const runs = medianRuns === 0 ? '' : `; a race or drill ran about ${grouped(medianRuns)} times`;
  const byFaults = prevented === 0 ? '' : `, and missed ${prevented} because of faults`;
  return `met ${known - missed.length} of ${known} forms of commands${byFaults}${runs}`;
}
