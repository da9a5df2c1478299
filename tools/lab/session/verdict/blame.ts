/**
 * Picks the replies that contradict each other from the proof of a violation, and says in one sentence which client was misled.
 *
 * @module
 */
import type { Operation } from '../../../../src/harness/check.ts';
import { operationTexts, valueTexts } from '../../../../src/harness/history/picture.ts';
import { contradictionIn } from '../../../../src/harness/linearizability/explain.ts';

export interface Blame {
  readonly sentence: string;
  /** The calls that the sentence names, in the order of their replies. */
  readonly calls: readonly Operation[];
}

const MAX_VALUE = 40;
/** Limit for the search for two contradicting calls. It counts checks and not time, so that every reader of a link gets the same sentence. */
const MAX_CHECKS = 2_000;

const nameOf = ({ client, clientName }: Operation): string => clientName ?? String(client);
const endOf = ({ returnNs }: Operation): number => returnNs ?? Number.POSITIVE_INFINITY;

function shown(value: unknown, among: readonly Operation[] = []): string {
  if (value === null || value === undefined) return 'nothing';
  return valueTexts(among, MAX_VALUE)(value).replace(/^"(\w+)"$/, '$1');
}

/** @param history all calls on the key of the proof */
export function blameOf(proof: readonly Operation[], history: readonly Operation[] = proof): Blame {
  const answered = proof.filter(({ ok }) => ok === true).sort((one, other) => endOf(one) - endOf(other));
  const last = answered.at(-1);
  if (last === undefined) return { sentence: 'No order of these calls explains their replies.', calls: [] };
  return (
    sameCount(answered, history) ??
    countTooHigh(last, history) ??
    staleRead(last, answered, proof) ??
    wrongOrder(proof) ?? {
      sentence: `No order of the calls explains the reply to client ${nameOf(last)}: ${operationTexts(proof)(last)}.`,
      calls: [last],
    }
  );
}

const isCounter = (history: readonly Operation[]): boolean =>
  history.every(({ op, value }) => op === 'get' || (op === 'incr' && value === undefined));

function sameCount(answered: readonly Operation[], history: readonly Operation[]): Blame | null {
  if (!isCounter(history)) return null;
  const increments = answered.filter(({ op, output }) => op === 'incr' && output !== undefined);
  for (const [at, second] of increments.entries()) {
    const first = increments.slice(0, at).find(({ output }) => output === second.output);
    if (first === undefined) continue;
    const sentence =
      first.client === second.client
        ? `Client ${nameOf(first)} got ${shown(first.output)} from two increments.`
        : `Clients ${nameOf(first)} and ${nameOf(second)} both got ${shown(first.output)}.`;
    return { sentence, calls: [first, second] };
  }
  return null;
}

function countTooHigh(last: Operation, history: readonly Operation[]): Blame | null {
  const sent = history.filter(({ op }) => op === 'incr');
  const [only] = sent;
  if (!isCounter(history) || last.op !== 'get' || only === undefined || !(Number(last.output) > sent.length))
    return null;
  const times = sent.length === 1 ? 'once' : `${sent.length} times`;
  return {
    sentence: `Client ${nameOf(last)} read ${shown(last.output)}, but clients had incremented the counter only ${times}.`,
    calls: sent.length === 1 ? [only, last] : [last],
  };
}

/** Finds a read of a value that an earlier call had already replaced, or had seen replaced. */
function staleRead(
  read: Operation,
  answered: readonly Operation[],
  proof: readonly Operation[],
): Blame | null {
  if (read.op !== 'get' || !proof.every(({ op }) => ['get', 'put', 'cas'].includes(op))) return null;
  const writtenBy = ({ op, value }: Operation): unknown =>
    op === 'cas' && Array.isArray(value) ? value[1] : value;
  const isRead = (value: unknown): boolean => String(value) === String(read.output);
  const sources = proof.filter(
    call => call.op !== 'get' && call.ok !== false && call.output !== false && isRead(writtenBy(call)),
  );
  if (sources.length === 0 && read.output !== null) return null;
  const newer = answered.findLast(
    call =>
      endOf(call) < read.callNs &&
      (call.op === 'get' ? !isRead(call.output) : call.output !== false && !isRead(writtenBy(call))) &&
      sources.every(source => endOf(source) < call.callNs),
  );
  if (newer === undefined) return null;
  const who = newer.client === read.client ? 'it' : `client ${nameOf(newer)}`;
  const before =
    newer.op === 'get'
      ? `had already read ${shown(newer.output, proof)}`
      : `had been told that ${shown(writtenBy(newer), proof)} was stored`;
  return {
    sentence: `Client ${nameOf(read)} read ${shown(read.output, proof)} after ${who} ${before}.`,
    calls: [newer, read],
  };
}

function wrongOrder(proof: readonly Operation[]): Blame | null {
  let checks = 0;
  const reason = contradictionIn(proof, () => ++checks > MAX_CHECKS);
  if (typeof reason === 'string') return null;
  const { later, ended } = reason;
  const operationText = operationTexts(proof);
  return {
    sentence: `Client ${nameOf(later)} got ${operationText(later)}, which fits only before ${operationText(ended)} of client ${nameOf(ended)}, but that call had already ended.`,
    calls: [ended, later],
  };
}
