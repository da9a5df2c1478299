/**
 * Measures the cluster that users start: five new, durable nodes in one process with the shipped settings, beside five new members of etcd.
 * The first round of a start is cold, and the third is warm.
 *
 * @module
 */
import type { BenchFlags } from '../flags.ts';
import { describeMachine } from '../machine.ts';
import { versionNumberOf } from '../peers/peer.ts';
import { writeIntoReadme } from '../readme.ts';
import { keepResult, say } from '../results.ts';
import { prepareSavedCode } from '../saved-code.ts';
import { thousands } from '../statistics/spread.ts';
import { type FreshStore, measureFreshStart, type StoreRounds } from '../stores/fresh-start.ts';
import { figureTable, freshReadmeLines, type Row, ratiosOf } from '../stores/tables.ts';

const NODES = 5;
const STARTS = 3;
const ROUNDS = 3;
const WRITES_PER_ROUND = 6_000;
const QUICK_WRITES_PER_ROUND = 200;

/** Each row has one figure for each start. */
function rowsOf(stores: readonly FreshStore[], measured: readonly StoreRounds[]): readonly Row[] {
  const row = (load: Row['load'], round: number, store: FreshStore): Row => ({
    load,
    store,
    rounds: measured.filter(one => one.store === store).flatMap(({ rounds }) => rounds[round] ?? []),
  });
  return [
    ...stores.map(store => row('cold', 0, store)),
    ...stores.map(store => row('warm', ROUNDS - 1, store)),
  ];
}

async function measureStarts(stores: readonly FreshStore[], flags: BenchFlags): Promise<StoreRounds[]> {
  const { port, build, quick } = flags;
  const common = { port, build, writesPerRound: quick ? QUICK_WRITES_PER_ROUND : WRITES_PER_ROUND };
  // Stores of one node, which are then thrown away, warm the load generator up for both protocols.
  const protocols = stores.filter(store => store === 'process' || store === 'etcd');
  await measureFreshStart({ ...common, stores: protocols, nodes: 1, rounds: 2 });
  const usualStarts = quick ? 1 : STARTS;
  const starts = flags.roundsGiven ? flags.rounds : usualStarts;
  const measured: StoreRounds[] = [];
  for (let start = 0; start < starts; start++) {
    say(`start ${start + 1} of ${starts}`);
    const order = start % 2 === 0 ? stores : stores.toReversed();
    for (const one of await measureFreshStart({ ...common, stores: order, nodes: NODES, rounds: ROUNDS })) {
      say(`  ${one.store}: ${one.rounds.map(({ perSecond }) => `${thousands(perSecond)}/s`).join(', ')}`);
      measured.push(one);
    }
  }
  return measured;
}

export async function benchFresh(flags: BenchFlags): Promise<void> {
  const etcd = flags.against.includes('etcd') ? versionNumberOf('etcd') : undefined;
  if (flags.readme && (etcd === undefined || flags.build !== null || flags.quick))
    throw new Error('--readme needs etcd on the PATH, and takes neither --build nor --quick');
  if (flags.build !== null) await prepareSavedCode(flags.build, flags.port);
  // The stores that a ratio compares with `process` run next to it.
  const stores: readonly FreshStore[] = [
    ...(etcd === undefined ? [] : (['etcd'] as const)),
    'process',
    ...(flags.build === null ? [] : (['otherProcess'] as const)),
    'oneThread',
  ];
  const rows = rowsOf(stores, await measureStarts(stores, flags));
  const ratios = ratiosOf(rows);
  for (const target of ratios.rows) flags.targets.add(target);
  const figures = `${describeMachine()} etcd ${etcd ?? 'absent'}.\n\n${figureTable(rows)}`;
  process.stdout.write(flags.json ? `${JSON.stringify(rows)}\n` : `${figures}\n\n${ratios.table()}\n`);
  if (flags.readme && writeIntoReadme('fresh', figures)) {
    writeIntoReadme('fresh-goals', ratios.figures(), 0);
    writeIntoReadme('fresh-speed', freshReadmeLines(rows), 0);
  }
  say(`kept in ${keepResult('fresh', { etcd, rows })}`);
}
