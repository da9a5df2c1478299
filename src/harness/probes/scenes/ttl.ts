/**
 * One client gives a key a TTL, and others read it at random nodes. The key must live for its TTL, then end, and never return.
 *
 * The TTL starts between the call and the reply of the write, and a read looks between its own. The check takes the ends that favour the store, so
 * a slow machine only weakens it.
 *
 * @module
 */
import type { Findings } from '../../guarantees/findings.ts';
import { type Operation, stepOf } from '../../history/history.ts';
import type { Probe } from '../probe.ts';
import type { ProbeClient, Words } from '../probe-client.ts';
import { endedBefore, endNs, listOf, type ProbeCalls, type Scene } from '../scene.ts';

/** The time by which a key may end early and late. The log time of raftkv may shift by a second, and may also lag after an election. */
const SLACK_MS = { raftkv: [1_000, 2_000], gateway: [1_000, 2_000], other: [100, 100] } as const;
/** Nobody awaits this end. PTTL shows at once if the store has scaled the TTL. */
const LONG_TTL_MS = 60_000;
const LONGEST_PAUSE_MS = 400;
const SHORTEST_PAUSE_MS = 10;
const READS_AFTER_END = 4;

function setWithTtl(probe: Probe, client: ProbeClient, ttlMs: number): Promise<Operation> {
  const key = probe.key('value');
  const set = ['SET', key, 1];
  const [unit, prefix, ttl] =
    ttlMs % 1000 === 0 && probe.chance(0.7) ? ['EX', '', ttlMs / 1000] : ['PX', 'P', ttlMs];
  const expire = [`${prefix}EXPIRE`, key, ttl];
  const commands = probe.random.pick<readonly [Words, ...Words[]]>([
    [[...set, unit, ttl]],
    [[...set, 'NX', unit, ttl]],
    [[`${prefix}SETEX`, key, ttl, 1]],
    [set, expire],
    [[...set, 'PX', 10 * LONG_TTL_MS], expire],
  ]);
  return commands.length === 1
    ? client.call('set', commands[0], ttlMs)
    : client.transact('set', commands, ttlMs);
}

async function play(probe: Probe): Promise<void> {
  const key = probe.key('value');
  const ttlMs = probe.chance(0.5) ? LONG_TTL_MS : probe.random.pick([100, 300, 600, 1_000, 1_000, 2_000]);
  const [earlyMs, lateMs] = SLACK_MS[probe.site.store.kind];
  const writer = await probe.open();
  writer.note('slack', [String(earlyMs), String(lateMs)]);
  const set = await setWithTtl(probe, writer, ttlMs);
  if (set.ok !== true) return;
  await probe.insist(client => client.call('pttl', ['PTTL', key]));
  if (ttlMs === LONG_TTL_MS) return;
  for (let empty = 0; empty < READS_AFTER_END && !probe.site.isStopping();) {
    const read = await probe.insist(client => client.call('get', ['GET', key]));
    if (read === null) return;
    const overdueMs = (read.callNs - endNs(set)) / 1e6 - ttlMs;
    if (overdueMs > lateMs && read.output !== null) return;
    if (read.output === null) empty++;
    // The nodes could disagree near the deadline, so the reads are dense there.
    const pauseMs = Math.min(LONGEST_PAUSE_MS, Math.max(SHORTEST_PAUSE_MS, Math.abs(overdueMs)));
    await probe.dawdle(empty === READS_AFTER_END - 1 ? LONGEST_PAUSE_MS : pauseMs);
  }
}

const isGone = ({ output }: Operation): boolean => output === null || output === -2;

function check(calls: ProbeCalls, findings: Findings): void {
  const [set] = calls.answered('set');
  if (set === undefined) return;
  const reads = calls.answered('get', 'pttl');
  const gone = reads.find(isGone);
  const alive = reads.findLast(read => !isGone(read));
  if (gone !== undefined && alive !== undefined) {
    if (endedBefore(gone, alive))
      findings.accuse('expiry', 'A key returned after its end.', [set, gone, alive]);
    else if (calls.trustsClocks) findings.count('expiry');
  }
  const [earlyMs = 0, lateMs = 0] = listOf(calls.sent('slack')[0]?.value).map(Number);
  for (const read of reads) {
    const leastLeftMs = Number(set.value) - (endNs(read) - set.callNs) / 1e6 - earlyMs;
    const mostLeftMs = Number(set.value) - (read.callNs - endNs(set)) / 1e6 + lateMs;
    const wrongTime = calls.trustsClocks ? wrongTimeOf(read, leastLeftMs, mostLeftMs) : null;
    const problem = read.output === -1 ? 'had no deadline' : wrongTime;
    if (problem !== null)
      findings.accuse('expiry', `A key with a TTL of ${set.value} ms ${problem}.`, [set, read]);
  }
}

function wrongTimeOf(read: Operation, leastLeftMs: number, mostLeftMs: number): string | null {
  if (isGone(read)) return leastLeftMs > 0 ? 'ended early' : null;
  if (mostLeftMs < 0) return 'lived too long';
  const leftMs = Number(read.output);
  return stepOf(read) === 'pttl' && (leftMs < leastLeftMs || leftMs > mostLeftMs)
    ? 'had another deadline'
    : null;
}

export const TTL: Scene = { play, check };
