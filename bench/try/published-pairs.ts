/**
 * Scores `raftkv try`, with its default options, on bugs of published libraries: the release with the bug, and the one with its fix.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { FindingKind } from '../../src/contract/calls/finding.ts';
import type { TryFinding } from '../../tools/try/session/try-result.ts';
import { say } from '../results.ts';
import { runTry } from './run-try.ts';

const FOLDER = fileURLToPath(new URL('../../bench/try/published', import.meta.url));

interface Pair {
  /** The packages of the folder are `NAME-before` and `NAME-after`. */
  readonly name: string;
  readonly program: string;
  /** Matches the faults under which the bug shows. */
  readonly fault: RegExp;
  /** The kinds of finding that name its cause. */
  readonly causes: readonly FindingKind[];
  /** Matches the call that the finding must name, if its kind alone names no cause. */
  readonly command?: RegExp;
  /** Other bugs that both releases have. Each was checked in the source. */
  readonly others?: readonly FindingKind[];
  /** Only if the default faults cannot show the bug. */
  readonly faults?: string;
  /** Seconds, for a program that does not exit. */
  readonly stopAfter?: number;
  /** Set if a correct program has the same calls, so that the finding is a risk. */
  readonly isDoubted?: true;
}

const PAIRS: readonly Pair[] = [
  {
    name: 'limiter-script',
    program: 'limiter.cjs',
    fault: /noscript|restart/,
    causes: ['never-reloaded'],
    others: ['window-renewed'],
  },
  { name: 'limiter-window', program: 'limiter.cjs', fault: /last-moment/, causes: ['window-renewed'] },
  {
    name: 'ioredis-hang',
    program: 'plain-calls.cjs',
    fault: /outage|restart/,
    causes: ['hang'],
  },
  {
    name: 'ioredis-script',
    program: 'pipelined-script.cjs',
    fault: /noscript/,
    causes: ['never-reloaded'],
    others: ['hang'],
  },
  {
    name: 'bullmq-result',
    program: 'job-result.cjs',
    fault: /delay|hold/,
    causes: ['race', 'check-failed'],
    command: /Checks if a job is finished/,
    others: ['hang', 'worker-stopped'],
  },
  {
    name: 'resubscribe',
    program: 'subscriber.cjs',
    fault: /outage|break-others/,
    causes: ['never-resubscribed'],
  },
  {
    name: 'bull-reconnect',
    program: 'job-events.cjs',
    fault: /cause outage/,
    causes: ['worker-stopped', 'hang'],
    // Both releases use ioredis 4, which drops a blocking call in a long outage. Both also repeat a failed BRPOPLPUSH without a pause.
    others: ['worker-stopped', 'retry-storm'],
  },
  {
    name: 'bullmq-worker',
    program: 'job-worker.cjs',
    fault: /CLUSTERDOWN/,
    causes: ['worker-stopped'],
    faults: 'refuse',
  },
  {
    name: 'resque-lock',
    program: 'job-lock.cjs',
    fault: /crash at .*expire/,
    causes: ['never-expires'],
    faults: 'crash',
  },
  { name: 'ratelimiter-ttl', program: 'three-requests.cjs', fault: /expire/, causes: ['never-expires'] },
  {
    name: 'ioredis-multi',
    program: 'transactions.cjs',
    fault: /break before repl/,
    causes: ['hang'],
    command: /^MULTI/,
    others: ['hang'],
  },
  {
    name: 'node-redis-handshake',
    program: 'retried-calls.cjs',
    fault: /outage|select/,
    causes: ['hang'],
    // Both releases keep half a reply, as in node-redis-cut.
    others: ['check-failed', 'error-swallowed'],
  },
  {
    name: 'bee-queue-loop',
    program: 'two-jobs.cjs',
    fault: /loading/,
    causes: ['retry-storm'],
    others: ['hang', 'unconfirmed', 'process-died'],
  },
  { name: 'bullmq-idle', program: 'idle-worker.cjs', fault: /long-outage/, causes: ['worker-stopped'] },
  {
    name: 'bullmq-quiet',
    program: 'quiet-worker.cjs',
    fault: /long-outage/,
    causes: ['worker-stopped'],
    stopAfter: 10,
  },
  { name: 'limiter-quiet', program: 'quiet-limiter.cjs', fault: /noscript/, causes: ['never-reloaded'] },
  { name: 'node-redis-cut', program: 'checked-value.cjs', fault: /amid/, causes: ['check-failed'] },
  {
    name: 'semaphore-refresh',
    program: 'refreshed-lock.cjs',
    fault: /takeover|expire/,
    causes: ['check-failed', 'lock-overtime'],
    isDoubted: true,
  },
];

export interface PairScore {
  readonly name: string;
  readonly needsOption: boolean;
  readonly isFound: boolean;
  readonly isExplained: boolean;
  /** The failures of the fixed release that are none of its known bugs. */
  readonly accusations: readonly string[];
}

async function failuresOf(
  { name, program, faults, stopAfter, isDoubted }: Pair,
  release: string,
): Promise<readonly TryFinding[]> {
  const options = [
    ...(faults === undefined ? [] : ['--faults', faults]),
    ...(stopAfter === undefined ? [] : ['--stop-after', String(stopAfter)]),
  ];
  const { result, ms } = await runTry([join(FOLDER, program), `${name}-${release}`], options);
  const failures = result.findings.filter(
    ({ status, evidence }) => status === 'fail' || (isDoubted === true && evidence === 'risk'),
  );
  say(`${name}-${release}: ${result.verdict}, ${result.runs} runs, ${(ms / 1000).toFixed(0)} s`);
  for (const { kind, faults: lines } of failures) say(`  ${kind}: ${lines.join('; ')}`);
  return failures;
}

/** Returns none if the libraries are not installed. @param wanted names of pairs; all if it is empty */
export async function scorePairs(wanted: readonly string[]): Promise<readonly PairScore[]> {
  if (!existsSync(join(FOLDER, 'node_modules'))) {
    say('published bugs: left out; install them with npm ci --prefix bench/try/published');
    return [];
  }
  const scores: PairScore[] = [];
  for (const pair of PAIRS.filter(({ name }) => wanted.length === 0 || wanted.includes(name))) {
    const [before, after] = await Promise.all([failuresOf(pair, 'before'), failuresOf(pair, 'after')]);
    const isHit = ({ faults }: TryFinding): boolean => faults.some(line => pair.fault.test(line));
    const isBug = (each: TryFinding): boolean =>
      isHit(each) && pair.causes.includes(each.kind) && pair.command?.test(each.text) !== false;
    scores.push({
      name: pair.name,
      needsOption: pair.faults !== undefined,
      isFound: before.some(isHit),
      isExplained: before.some(isBug),
      accusations: after.flatMap(each =>
        pair.others?.includes(each.kind) === true && !isBug(each) ? [] : each.text,
      ),
    });
  }
  return scores;
}
