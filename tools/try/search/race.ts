/**
 * Explains a race as a table of calls, with a column for the request whose call was held, and one for each that went first.
 *
 * @module
 */

import { tableLines } from '../../../src/base/display/table.ts';
import { shorten } from '../../../src/base/text/shorten.ts';
import type { ClientFault } from '../../../src/contract/calls/client-fault.ts';
import type { FindingKind } from '../../../src/contract/calls/finding.ts';
import { actorOf, type RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { wordText } from '../../../src/contract/calls/word-text.ts';
import { isEval } from '../../../src/store/kv/command-facts.ts';
import { callsIn, conflicts, isSameActor, lacksScript, type ProgramCall, sharesKey } from './calls.ts';
import { overlapsIn } from './overlap.ts';

const CALLS_BEFORE = 2;
const MAX_BETWEEN = 6;
const CALLS_AFTER = 1;
const MAX_COLUMNS = 4;
const MAX_WORDS = 4;
const LONGEST_REPLY = 24;

/** Example: `GET spent → (nil)  (shop.js:9)`. */
export function callText({ event, main, commands, transaction }: ProgramCall): string {
  const { args, told, source } = event;
  const words = isEval(main.name) ? main.keys : args.slice(1);
  const command =
    transaction === null
      ? [main.name.toUpperCase(), ...words.slice(0, MAX_WORDS).map(wordText)].join(' ')
      : `MULTI ${commands.map(({ name }) => name.toUpperCase()).join(' ')} EXEC`;
  const reply = told === null ? 'no reply' : shorten(told, LONGEST_REPLY);
  return `${command} → ${reply}${source === undefined ? '' : `  (${source})`}`;
}

export const previousOf = (call: ProgramCall, calls: readonly ProgramCall[]): ProgramCall | undefined =>
  calls.slice(0, calls.indexOf(call)).findLast(other => isSameActor(other, call));

const hasOvertaken = (other: ProgramCall, held: ProgramCall): boolean =>
  other.event.atMs >= held.event.atMs - (held.event.held?.forMs ?? 0) && !isSameActor(other, held);

/** Returns the calls of others that ran while this call was held, and that conflict with it or with the previous call of its request. */
export function conflictsOf(held: ProgramCall, calls: readonly ProgramCall[]): readonly ProgramCall[] {
  const own = [held, previousOf(held, calls) ?? held];
  const earlier = calls.slice(0, calls.indexOf(held));
  return earlier.filter(other => hasOvertaken(other, held) && own.some(call => conflicts(call, other)));
}

/**
 * Returns the held call that others have overtaken. That need not be the planned one: a hook holds a call in every process, and another
 * call than the awaited one may go first.
 */
export function racedCallIn(
  calls: readonly ProgramCall[],
  faults: readonly ClientFault[],
): ProgramCall | undefined {
  // Other faults hold a call too, while they prepare their effect.
  const orders = new Set(faults.flatMap(({ id, effect }) => (effect.kind === 'hold' ? id : [])));
  const held = calls.filter(
    ({ event: { held } }) => held !== undefined && (held.isOvertaken || orders.has(held.fault)),
  );
  const raced = held.filter(call => conflictsOf(call, calls).length > 0);
  const isOvertaken = ({ event }: ProgramCall): boolean => event.held?.isOvertaken === true;
  return raced.findLast(isOvertaken) ?? raced.at(-1) ?? held.findLast(isOvertaken);
}

/** Returns the lines of the table; none if no call of another client came between the calls of one, or while a reply was on its way. */
export function raceIn(
  run: { readonly events: readonly RecordedEvent[]; readonly injections: readonly ClientFault[] },
  kind: FindingKind,
  key?: string,
): readonly string[] {
  const [calls, faults] = [callsIn(run.events), run.injections];
  const held = racedCallIn(calls, faults);
  if (held !== undefined) return heldCallTable(held, calls);
  if (kind === 'lost-update' || kind === 'race') return overlapTable(calls, key);
  // Any other kind names a cause of its own, such as a reply that has reached the wrong call.
  return kind === 'check-failed' || kind === 'hang' ? lateReplyTable(calls, faults) : [];
}

/** A call, or a remark in the column of a call. */
type Row = ProgramCall | readonly [call: ProgramCall, text: string];

const commandOf = ({ transaction, main }: ProgramCall): string =>
  transaction === null ? main.name.toUpperCase() : 'EXEC';

function overlapTable(calls: readonly ProgramCall[], key?: string): readonly string[] {
  const overlap = overlapsIn(calls).find(({ write }) => key === undefined || write.keys.includes(key));
  if (overlap === undefined) return [];
  const { read, other, write } = overlap;
  const before = previousOf(other, calls);
  const shown = [read, other, write, ...(before !== undefined && sharesKey(before, write) ? [before] : [])];
  const inOrder = calls.filter(call => shown.includes(call));
  return tableOf(inOrder, inOrder);
}

/** Shows the writes of others that have outdated a reply before it arrived. */
function lateReplyTable(calls: readonly ProgramCall[], faults: readonly ClientFault[]): readonly string[] {
  for (const { id, effect } of faults) {
    const late = calls.find(({ event }) => event.fault === id);
    if (effect.kind !== 'delay' || late === undefined) continue;
    const writes = calls
      .slice(calls.indexOf(late))
      .filter(call => call.event.atMs < late.event.atMs + effect.delayMs && !isSameActor(call, late))
      .filter(call => call.isWrite && !lacksScript(call) && sharesKey(call, late))
      .slice(0, MAX_BETWEEN);
    const rows: Row[] = [late, [late, '… its reply is on its way'], ...writes, [late, '… its reply arrives']];
    if (writes.length > 0) return tableOf([late, ...writes], rows);
  }
  return [];
}

function heldCallTable(held: ProgramCall, calls: readonly ProgramCall[]): readonly string[] {
  // The held call often acts on what the previous call of its client has read from another key.
  const previous = previousOf(held, calls) ?? held;
  const near = calls.filter(
    call =>
      call.event.isFixture !== true && (call === held || sharesKey(call, held) || sharesKey(call, previous)),
  );
  const earlier = near.slice(0, near.indexOf(held));
  const before = earlier.filter(call => !hasOvertaken(call, held)).slice(-CALLS_BEFORE);
  const between = earlier.filter(call => hasOvertaken(call, held)).slice(-MAX_BETWEEN);
  const after = near.slice(earlier.length, earlier.length + 1 + CALLS_AFTER);
  const remark: Row = [held, `… ${commandOf(held)} is on its way`];
  return tableOf([held, ...between], [...before, remark, ...between, ...after]);
}

/** @param columns the request of each of these calls gets a column */
function tableOf(columns: readonly ProgramCall[], content: readonly Row[]): readonly string[] {
  const actors = [...new Map(columns.map(({ event }) => [actorOf(event), event]))].slice(0, MAX_COLUMNS);
  const isShared = (request?: string): boolean =>
    actors.filter(([, event]) => event.request === request).length > 1;
  const titles = actors.map(([, { request, connection }]) =>
    request === undefined || isShared(request) ? `connection ${connection}` : request,
  );
  const row = (call: ProgramCall, text = callText(call)): readonly (readonly string[])[] => {
    const cells = actors.map(([actor]) => (actor === actorOf(call.event) ? text : ''));
    return cells.includes(text) ? [cells] : [];
  };
  const rows = [titles, ...content.flatMap(each => ('event' in each ? row(each) : row(...each)))];
  return tableLines(rows, { gap: ' │ ' });
}
