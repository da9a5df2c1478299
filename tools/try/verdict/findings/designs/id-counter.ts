/**
 * Detects counters that a program only uses to generate ids: `INCR next-id` returns 7, and `HSET user:7 …` follows. If
 * such a counter increases twice, one number stays unused, but no data is duplicated.
 *
 * @module
 */
import { alikeIn, type ProgramOperation } from '../operation.ts';
import type { Suspect } from './suspect.ts';

/** A UUID or a hash contains small numbers by chance. */
const RANDOM_ID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|(?=\d{0,31}[a-f])[0-9a-f]{16,}/gi;

/** Last time at which each number was used at one position of a command, as in `HSET user:# …`. */
type Mentions = ReadonlyMap<string, number>;

/**
 * True if there is a position in later commands at which every number from a received reply is used, but not the number
 * from the lost reply. If the program counted existing things that have numbers themselves, it would also use the
 * number from the lost reply.
 */
export function isDrawnForNames({ record, operation, effect }: Suspect): boolean {
  const lost = effect?.reply;
  if (typeof lost !== 'number' && typeof lost !== 'bigint') return false;
  const [here, ...usual] = [record.operations, ...record.usual].map(operations => ({
    drawn: drawnIn(operations, operation),
    places: placesOf(operations, operation.identity),
  }));
  if (here === undefined || here.drawn.length === 0) return false;
  return [...here.places].some(
    ([place, mentions]) =>
      (mentions.get(String(lost)) ?? 0) < operation.call.atMs &&
      [here, ...usual].every(({ drawn, places }) => areAllIn(drawn, places.get(place))),
  );
}

/** `isLast`: the connection did not send any later command. */
function drawnIn(operations: readonly ProgramOperation[], like: ProgramOperation) {
  const last = new Map(operations.map(({ call }) => [call.connection, call]));
  return alikeIn(operations, like, 'identity').flatMap(({ call, isAnswered }) => {
    const number = call.reply?.type === 'integer' ? String(call.reply.value) : '';
    const isLast = last.get(call.connection) === call;
    return isAnswered ? { number, repliedAtMs: call.toldAtMs ?? call.atMs, isLast } : [];
  });
}

/** True if the numbers are used at this position. The last reply on a connection may not have reached the client. */
function areAllIn(drawn: ReturnType<typeof drawnIn>, mentions: Mentions | undefined): boolean {
  const unused = drawn.filter(({ number, repliedAtMs }) => (mentions?.get(number) ?? 0) < repliedAtMs);
  return unused.length <= drawn.length / 2 && unused.every(({ isLast }) => isLast);
}

/** Numbers in all other operations, by their position in the command. */
function placesOf(operations: readonly ProgramOperation[], identity: string): ReadonlyMap<string, Mentions> {
  const places = new Map<string, Map<string, number>>();
  for (const operation of operations) {
    if (operation.identity === identity) continue;
    for (const { command, args } of operation.commands) {
      for (const [index, word] of args.entries()) {
        const arg = word.replace(RANDOM_ID, '*');
        const form = arg.replace(/\d+/g, '#');
        for (const [part, [number]] of [...arg.matchAll(/\d+/g)].entries()) {
          const place = `${command.name} ${index} ${part} ${form}`;
          const mentions = places.get(place) ?? new Map<string, number>();
          places.set(place, mentions.set(number, operation.call.atMs));
        }
      }
    }
  }
  return places;
}
