/**
 * Adapts the text of a proof to a page, which has its own clock and its own names of clients.
 *
 * @module
 */
import { CLIENT_STEP, MARKER_CLIENT, type Operation, WITNESS_CLIENT } from './history.ts';

const NAMES: ReadonlyMap<number, string> = new Map([
  [MARKER_CLIENT, 'marker'],
  [WITNESS_CLIENT, 'witness'],
]);

/** After an unknown outcome, a client continues under a higher number in the history. A page shows the number that it began with. */
export const firstNumberOf = (client: number): string =>
  NAMES.get(client % CLIENT_STEP) ?? String(client % CLIENT_STEP);

export const withFirstNumbers = (
  text: string,
  { operations }: { readonly operations: readonly Operation[] },
): string =>
  text.replace(/(?<=\bclient )\d+/g, digits =>
    operations.some(({ client }) => client === Number(digits)) ? firstNumberOf(Number(digits)) : digits,
  );

/** Replaces each time of a call or a reply. Quoted values stay as they are. */
export const withProofTimes = (text: string, timeText: (ms: number) => string): string =>
  text.replace(/"(?:[^"\\\n]|\\.)*"|(?<= at )(-?\d+\.\d{3}) ms/g, (found, ms?: string) =>
    ms === undefined ? found : timeText(Number(ms)),
  );
