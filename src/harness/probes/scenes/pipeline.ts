/**
 * Many callers share one connection, as with ioredis. Only this connection writes the keys, so the order of its calls decides every reply.
 *
 * A write with an unknown outcome has no place in that order.
 *
 * @module
 */
import type { Findings } from '../../guarantees/findings.ts';
import { accusesSeenWrites } from '../../guarantees/key-histories.ts';
import { type Operation, stepOf } from '../../history/history.ts';
import { sizedValue } from '../../workloads/sized-value.ts';
import type { Probe } from '../probe.ts';
import type { ProbeClient } from '../probe-client.ts';
import { endedBefore, type ProbeCalls, type Scene } from '../scene.ts';

const CALLS = 30;
/** Each append adds its position with this many characters, so a length tells the number of appends. */
const ENTRY_LENGTH = 3;
const LARGE_BYTES = 70_000;
/** Larger than one part of a log entry. */
const HUGE_BYTES = 300_000;
/** raftkv charges the work of a whole log entry for this call without doing it, and so defers the commands behind it. */
const FILL_ENTRY = 'pcall(table.insert, string, -64000000, 1)';
const LOOP = 'for i = 1, 20000 do end';

type Send = (probe: Probe, client: ProbeClient, entry: string) => Promise<Operation>;

const append: Send = (probe, client, entry) =>
  client.call('append', ['APPEND', probe.key('log'), entry], entry);
const read: Send = (probe, client) => client.call('read', ['GET', probe.key('log')]);
const get: Send = (probe, client) => client.call('get', ['GET', probe.key('value')]);
const echo: Send = (_probe, client, entry) => client.call('echo', ['ECHO', `e${entry}`], `e${entry}`);

const appendInTransaction: Send = (probe, client, entry) =>
  client.transact('append', [['APPEND', probe.key('log'), entry]], entry);

const set: Send = (probe, client, entry) => {
  const largeBytes = probe.chance(0.05) ? HUGE_BYTES : LARGE_BYTES;
  const value = sizedValue(`v${entry}`, probe.chance(0.03) ? largeBytes : 0);
  return client.call('set', ['SET', probe.key('value'), value], `v${entry}`);
};

const slowRead: Send = (probe, client, entry) => {
  if (probe.site.store.kind !== 'raftkv' || !probe.site.store.hasScripts) return read(probe, client, entry);
  return client.call('read', [
    'EVAL_RO',
    `${FILL_ENTRY} return redis.call('get', KEYS[1])`,
    1,
    probe.key('log'),
  ]);
};

const slowAppend: Send = (probe, client, entry) => {
  const { hasScripts, mayStrain } = probe.site.store;
  if (!hasScripts) return append(probe, client, entry);
  const work = mayStrain && probe.chance(0.2) ? FILL_ENTRY : LOOP;
  const script = `${work} return redis.call('append', KEYS[1], ARGV[1])`;
  return client.call('append', ['EVAL', script, 1, probe.key('log'), entry], entry);
};

type Mix = readonly [Send, ...Send[]];

const PLAIN: Mix = [append, append, read, read, set, get, echo];
/** A store takes other paths if a pipeline has slow calls, or only reads. */
const MIXES: readonly [Mix, ...Mix[]] = [
  PLAIN,
  [append, read, set, get],
  [...PLAIN, ...PLAIN, appendInTransaction, appendInTransaction, slowAppend, slowRead],
  [slowRead, read, get, echo],
];

async function play(probe: Probe): Promise<void> {
  const client = await probe.open();
  // A store may put the calls of several connections into one batch.
  const neighbour = probe.chance(0.25) ? await probe.open(client.node) : null;
  const mix = probe.random.pick(MIXES);
  const gapMs = probe.random.pick([2, 8, 30]);
  // A store may treat calls that arrive together as one, so some probes send nearly every call alone.
  const gapChance = probe.random.pick([0.35, 0.9]);
  const calls: Promise<Operation>[] = [];
  for (let position = 0; position < CALLS && !client.isClosed; position++) {
    const send = [append, set][position] ?? probe.random.pick(mix);
    calls.push(send(probe, client, `${position},`.padStart(ENTRY_LENGTH, '0')));
    void neighbour?.prepare(['INCR', probe.key('other')]);
    if (probe.chance(gapChance)) await probe.dawdle(gapMs);
  }
  const results = await Promise.all(calls);
  // A write that was wrongly refused needs time to take effect.
  if (results.some(({ ok }) => ok === false)) await probe.until(probe.site.isStopping, 500);
  await probe.insist(reader => reader.call('final', ['GET', probe.key('log')]));
}

const FOREIGN_REPLY = 'A call got a reply that does not belong to it.';

function check(calls: ProbeCalls, findings: Findings): void {
  const pipelined = calls.answered('append', 'read', 'set', 'get', 'echo');
  const overlapping = pipelined.filter((call, at) => at > 0 && !endedBefore(pipelined[at - 1] ?? call, call));
  findings.count('connection-order', overlapping.length);
  for (const call of calls.answered('echo', 'set')) {
    const expected = stepOf(call) === 'echo' ? call.value : 'OK';
    if (call.output !== expected) findings.accuse('connection-order', FOREIGN_REPLY, [call]);
  }
  const appends = calls.sent('append');
  const reads = calls.answered('read', 'final');
  // A refused or repeated write changes the replies behind it, which then say nothing about the order.
  if (reads.some(call => accusesSeenWrites(call, appendsSeenBy(call, appends) ?? [], findings))) return;
  for (const call of reads) checkRead(call, appends, findings);
  for (const call of calls.answered('append')) checkLength(call, appends, findings);
  for (const call of calls.answered('get')) checkValue(call, calls.sent('set'), findings);
  if (calls.answered('final').length === 0) return;
  findings.count('at-most-once', calls.answered('append').length);
  if (calls.answered('append').length > 0) findings.confirm('refusals');
  findings.count('refusals', appends.filter(({ ok }) => ok === false).length);
}

/** Returns the appends that a read has seen, or null if its reply is no log. */
function appendsSeenBy({ output }: Operation, appends: readonly Operation[]): readonly Operation[] | null {
  const entries = output === null ? [] : String(output).split(/(?<=,)/);
  const seen = entries.flatMap(entry => appends.find(({ value }) => value === entry) ?? []);
  return seen.length === entries.length ? seen : null;
}

function checkRead(call: Operation, appends: readonly Operation[], findings: Findings): void {
  const seen = appendsSeenBy(call, appends)?.filter(({ ok }) => ok === true);
  if (seen === undefined) {
    findings.accuse('connection-order', FOREIGN_REPLY, [call]);
    return;
  }
  const missed = appends.find(
    write => write.ok === true && write.callNs < call.callNs && !seen.includes(write),
  );
  if (missed !== undefined) {
    const guarantee = endedBefore(missed, call) ? 'no-stale-reads' : 'connection-order';
    findings.accuse(guarantee, 'A read missed a write that was sent before it.', [missed, call]);
  }
  for (const [at, write] of seen.entries()) {
    const previous = seen[at - 1] ?? write;
    if (write.callNs > call.callNs)
      findings.accuse('connection-order', 'A read saw a write that was sent behind it.', [call, write]);
    if (write.callNs < previous.callNs)
      findings.accuse('connection-order', 'A write overtook an earlier one.', [write, previous, call]);
  }
}

function checkLength(call: Operation, appends: readonly Operation[], findings: Findings): void {
  const earlier = appends.filter(({ callNs }) => callNs <= call.callNs);
  const certain = earlier.filter(({ ok }) => ok === true).length;
  const possible = certain + appends.filter(({ ok }) => ok !== true).length;
  const count = Number(call.output) / ENTRY_LENGTH;
  if (!(count >= certain && count <= possible))
    findings.accuse('connection-order', 'The last length does not fit the appends before it.', earlier);
}

function checkValue(call: Operation, sets: readonly Operation[], findings: Findings): void {
  const last = sets.findLast(({ ok, callNs }) => ok === true && callNs < call.callNs);
  const source = sets.find(({ value }) => value === call.output);
  if (call.output === (last?.value ?? null) || source?.ok === 'unknown') return;
  const proof = [last ?? call, source ?? call, call];
  if (source?.ok === false) findings.accuse('refusals', 'A refused write took effect.', proof);
  else
    findings.accuse(
      'connection-order',
      'A read did not return the last value that was sent before it.',
      proof,
    );
}

export const PIPELINE: Scene = { play, check };
