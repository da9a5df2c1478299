/**
 * Compares the processor time of the default terminal UI in its second idle minute with that of another build. The two programs of a pair
 * run side by side, so that both meet the same machine. The goal applies to version 0.12.0, which does not rest.
 *
 * @module
 */
import { setTimeout as delay } from 'node:timers/promises';
import { NoEarlierBuild, withEarlierBuild } from '../earlier-build.ts';
import type { BenchFlags } from '../flags.ts';
import { describeMachine } from '../machine.ts';
import { usageOf } from '../process-usage.ts';
import { keepResult, say } from '../results.ts';
import { showSpread, spreadOf } from '../statistics/spread.ts';
import { Targets } from '../targets.ts';
import { startProgram, THIS_BUILD } from '../terminal-program.ts';
import { programUnder } from './tui.ts';

const MINUTE_MS = 60_000;
const PAIRS = 3;
const MAX_RATIO = 0.7;

/** Returns the percentage of a core for each build. A build starts when the previous one has a leader, because a start takes all cores. */
async function measureSideBySide(builds: readonly string[]): Promise<readonly number[]> {
  const programs: ReturnType<typeof startProgram>[] = [];
  try {
    for (const build of builds) {
      const program = startProgram(120, 40, 4 * MINUTE_MS, { build });
      programs.push(program);
      await program.timeUntil(/★ n\d/);
    }
    await delay(MINUTE_MS);
    return await Promise.all(
      programs.map(async ({ child }) => {
        const pids = [programUnder(child.pid ?? 0)];
        const before = usageOf(pids).cpuSeconds;
        await delay(MINUTE_MS);
        return (100_000 * (usageOf(pids).cpuSeconds - before)) / MINUTE_MS;
      }),
    );
  } finally {
    await Promise.all(programs.map(({ stop }) => stop()));
  }
}

export async function benchRest(flags: BenchFlags): Promise<void> {
  if (flags.build === null)
    throw new NoEarlierBuild('rest needs --build with the dist folder of another build');
  const pairs: { readonly own: number; readonly other: number }[] = [];
  await withEarlierBuild(flags, undefined, async folder => {
    while (pairs.length < (flags.roundsGiven ? flags.rounds : PAIRS)) {
      const [own = 0, other = 0] =
        pairs.length % 2 === 0
          ? (await measureSideBySide([folder, THIS_BUILD])).toReversed()
          : await measureSideBySide([THIS_BUILD, folder]);
      pairs.push({ own, other });
      say(`pair ${pairs.length}: ${own.toFixed(1)} % of a core, the other build ${other.toFixed(1)} %`);
    }
  });
  const ratio = spreadOf(pairs.map(({ own, other }) => own / other));
  const target = {
    measure: 'processor time of the terminal UI in its second idle minute / that of the other build',
    value: ratio.median,
    shown: showSpread(ratio, 2),
    better: 'lower',
    floor: MAX_RATIO,
    goal: null,
  } as const;
  const targets = new Targets();
  targets.add(target);
  flags.targets.add(target);
  process.stdout.write(
    flags.json ? `${JSON.stringify(pairs)}\n` : `${describeMachine()}\n\n${targets.table()}\n`,
  );
  say(`kept in ${keepResult('rest', pairs)}`);
}
