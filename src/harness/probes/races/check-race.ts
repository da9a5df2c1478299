/**
 * Checks the calls of a race. Clients that send their commands at once must get the replies of one of the two runs in turn. For example,
 * two `DEL` in turn return 1 and 0, so 1 and 1 is wrong. The runs in turn, and the runs of a drill, must get the replies of Redis.
 *
 * @module
 */
import { isDeepStrictEqual } from 'node:util';
import type { Findings } from '../../guarantees/findings.ts';
import type { GuaranteeName } from '../../guarantees/guarantees.ts';
import { type Operation, stepOf } from '../../history/history.ts';
import { endNs, listOf, type ProbeCalls } from '../scene.ts';
import { replyText, TTL_STEP_SECONDS } from './reply-text.ts';

export const RACE_SCENE = 'race';

const RULE =
  'Two clients sent their commands at once, and got other replies than these commands get in turn.';

const TITLES: Readonly<Record<string, string>> = {
  alone: 'alone',
  'in-turn': 'in turn',
  'set-up': 'on fresh keys',
  'at-once': 'at once',
};

/**
 * Whether the replies of the race equal those of the sequential run `inTurn`, in which the client `earlier` came first. Each client's
 * output has the reply of its command, followed by the replies of its reads.
 */
function fits(inTurn: Operation, setUp: Operation, earlier: Operation, later: Operation): boolean {
  const [ofSetUp = [], ofEarlier = [], ofLater = []] = [setUp, earlier, later].map(({ output }) =>
    listOf(output),
  );
  const usual = listOf(inTurn.output);
  const usualOfLater = usual.slice(ofSetUp.length + ofEarlier.length);
  // A read of the earlier client may come before or after the command of the later client.
  const isPossible = (reply: string, at: number): boolean =>
    reply === usual[ofSetUp.length + at] || (at > 0 && reply === usualOfLater[at]);
  return (
    isDeepStrictEqual(ofSetUp, usual.slice(0, ofSetUp.length)) &&
    ofEarlier.every(isPossible) &&
    isDeepStrictEqual(ofLater, usualOfLater)
  );
}

function proofLine(operation: Operation): string {
  const { client, node, callNs, value, output } = operation;
  const replies = listOf(output);
  const calls = listOf(value).map((line, at) => `${line} → ${replies[at]}`);
  const who = `client ${client} at node ${node}, ${TITLES[stepOf(operation)]}`;
  return `  ${(callNs / 1e9).toFixed(3)} s  ${who}: ${calls.join('; ')}`;
}

export const isRace = ({ operations }: { readonly operations: readonly Operation[] }): boolean =>
  operations[0]?.op.startsWith(`probe/${RACE_SCENE}/`) === true;

/** The length of every TTL that a race reads. */
const TTL_SECONDS = 600;
/** A TTL is rounded to another value after half a step. The rest of that time allows for the store's clock. */
const MAX_TTL_RACE_NS = (TTL_STEP_SECONDS / 3) * 1e9;

function mayTtlHaveFallen({ all, trustsClocks }: ProbeCalls): boolean {
  const hasTtl = listOf(all[0]?.value).some(line => /TTL|EXPIRE|SETEX| [EP]X /.test(line));
  const startNs = all[0]?.callNs ?? 0;
  return hasTtl && (!trustsClocks || all.some(call => endNs(call) - startNs > MAX_TTL_RACE_NS));
}

function accuse(
  findings: Findings,
  guarantee: GuaranteeName,
  rule: string,
  calls: readonly Operation[],
): void {
  const operations = calls.filter(({ value }) => listOf(value).length > 0);
  const key = operations[0]?.key ?? '';
  const explanation = [`key ${JSON.stringify(key)}: ${rule}`, ...operations.map(proofLine)].join('\n');
  findings.add(guarantee, { key, operations, explanation });
}

/** Finds a TTL or a scan that is wrong in turn too, in a history before 0.17.0, which lacks the right replies. Returns whether it has accused the store. */
function accusesInTurn(inTurn: Operation, calls: ProbeCalls, findings: Findings): boolean {
  const [scan, expected] = listOf(calls.sent('expected')[0]?.value);
  const replies = listOf(inTurn.output);
  return listOf(inTurn.value).some((line, at) => {
    const reply = replies[at] ?? '';
    if (reply.startsWith('"about ') && reply !== replyText(line, TTL_SECONDS))
      accuse(findings, 'expiry', `A key with a TTL of ${TTL_SECONDS} s had another deadline.`, [inTurn]);
    else if (line === scan && reply !== expected)
      accuse(findings, 'linearizability', `A whole scan must find ${expected}.`, [inTurn]);
    else return false;
    return true;
  });
}

/** Returns whether the run has a reply that Redis would not give. */
function accusesRun(run: Operation, right: Operation | undefined, findings: Findings): boolean {
  const [lines, replies, expected] = [listOf(run.value), listOf(run.output), listOf(right?.value)];
  const at = expected.findIndex((reply, place) => reply !== replies[place]);
  const line = lines[at];
  if (line === undefined) return false;
  const guarantee = line.startsWith('TTL ') ? 'expiry' : 'linearizability';
  accuse(findings, guarantee, `${line} got ${replies[at]}, but Redis replies ${expected[at]}.`, [run]);
  return true;
}

export function checkRace(calls: ProbeCalls, findings: Findings): void {
  if (mayTtlHaveFallen(calls)) return;
  const right = calls.sent('right');
  const drills = calls.answered('alone');
  if (drills.length > 0 && !drills.some(run => accusesRun(run, right[0], findings)))
    findings.count('linearizability');
  const [forward, backward] = calls.answered('in-turn');
  if (forward === undefined || backward === undefined) return;
  const isWrong = (run: Operation, at: number): boolean =>
    right.length === 0 ? accusesInTurn(run, calls, findings) : accusesRun(run, right[at], findings);
  if ([forward, backward].some(isWrong)) return;
  const [firsts = [], seconds = []] = [1, 2].map(number =>
    calls.answered('at-once').filter(({ client }) => client === number),
  );
  for (const [at, setUp] of calls.answered('set-up').entries()) {
    const [first, second] = [firsts[at], seconds[at]];
    if (first === undefined || second === undefined) return;
    if (fits(forward, setUp, first, second) || fits(backward, setUp, second, first)) {
      findings.count('linearizability');
      continue;
    }
    accuse(findings, 'linearizability', RULE, [forward, backward, setUp, first, second]);
    return;
  }
}
