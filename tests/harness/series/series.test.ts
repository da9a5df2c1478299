/** Tests the order of the runs of a series, its figures and verdicts, and its table, plots and files. The runs are given. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { LoadRandom } from '../../../src/base/load-random.ts';
import { LOCAL_CONFIG } from '../../../src/cluster/library/local-config.ts';
import type { RunResult } from '../../../src/harness/series/cell-run.ts';
import { cellsOf } from '../../../src/harness/series/cells.ts';
import { type Parameter, parseParameters } from '../../../src/harness/series/parameters.ts';
import { verdictSentence } from '../../../src/harness/series/presentation.ts';
import { bestValueText } from '../../../src/harness/series/ranking.ts';
import {
  runSeries,
  type SeriesDescription,
  type SeriesPlan,
  seriesVerdict,
  type Turn,
} from '../../../src/harness/series/series.ts';
import {
  seriesCsv,
  seriesCsvFiles,
  seriesPage,
  seriesPlots,
} from '../../../src/harness/series/series-report.ts';
import { seriesText } from '../../../src/harness/series/series-text.ts';

const test = suite('series');

const DESCRIPTION: SeriesDescription = {
  title: 'test static',
  command: 'raftkv test static',
  model: null,
  circumstances: { startedAt: '2026-01-01T00:00:00Z', version: '0', machine: 'none', settings: {} },
};

const planOf = (
  parameters: readonly Parameter[],
  experiment: SeriesPlan['load']['experiment'],
): SeriesPlan => ({
  parameters,
  cells: cellsOf(
    parameters,
    {},
    { nodes: 5, clients: 1, readShare: 0, valueBytes: 16, config: LOCAL_CONFIG },
  ),
  load: {
    experiment,
    durationMs: 1000,
    warmUpMs: 0,
    maxCalls: null,
    workloads: ['register'],
    rate: null,
    timeoutMs: 600,
    distribution: 'uniform',
    faultIntervalMs: 1000,
    kill: null,
  },
  repeats: 3,
  seed: 7,
});

const LOSSES = parseParameters(['loss=0,20%']);
const PASSED = {
  verdict: 'PASS',
  reasons: [],
  seconds: 1,
  calls: 9,
  throughput: 100,
  p50Ms: 1,
  p99Ms: 4,
  errors: 0,
  elections: 0,
  unsent: 0,
  failoverMs: null,
  unavailableShare: 0,
  messagesPerWrite: 8,
  longestOutageMs: 0,
  failovers: [],
  lowerBounds: [],
} as const;

const seriesOf = (
  resultOf: (turn: Turn) => Partial<RunResult>,
  parameters = LOSSES,
  {
    repeats = 3,
    signal = new AbortController().signal,
    experiment = 'static' as SeriesPlan['load']['experiment'],
  } = {},
) =>
  runSeries(
    { ...planOf(parameters, experiment), repeats },
    { parallel: 1, run: async turn => ({ ...PASSED, seed: turn.seed, ...resultOf(turn) }) },
    signal,
  );

/** The first cell has 1000, 900 and 1100 calls a second, and the second cell a tenth of that. */
const falling = ({ cellNumber, round }: Turn): Partial<RunResult> => ({
  throughput: ([1000, 900, 1100][round - 1] ?? 0) / (cellNumber === 1 ? 1 : 10),
  errors: cellNumber === 1 ? 0 : round,
});

test('the cells take turns, and each round has its own seed', async () => {
  const order: string[] = [];
  await seriesOf(({ cellNumber, seed }) => {
    order.push(`${cellNumber}:${seed}`);
    return {};
  });
  assert.equal(order, ['1:7', '2:7', '1:8', '2:8', '1:9', '2:9']);
});

test('the terminal shows the median with its spread, bars to scale, and the best value', async () => {
  const text = seriesText(DESCRIPTION, await seriesOf(falling), 80);
  assert.match(text, /^ +0 +PASS +1,000 ±10% +1 ±0% +4 ±0% +0 +0$/m);
  assert.match(text, /^ +20% +PASS +100 ±10% +1 ±0% +4 ±0% +1-3 +0$/m);
  assert.match(text, /^ +0 +1,000 █{24}▋─┤ /m);
  assert.match(text, /^ +20% +100 ██▌ /m);
  assert.match(text, /^loss=0 probably has the highest throughput, in every round\. With fewer than 6/m);
  assert.ok(text.split('\n').every(line => line.length <= 80));
});

test('a table that is too wide for the terminal moves the further parameters into headings', async () => {
  const result = await seriesOf(falling, parseParameters(['loss=0,20%', 'election_timeout_start=0.2,0.4']));
  assert.match(seriesText(DESCRIPTION, result, 120), /^ +20% +400ms +PASS /m);
  const narrow = seriesText(DESCRIPTION, result, 80);
  assert.match(narrow, /^election_timeout_start=400ms\n +0 +PASS .*\n +20% +PASS /m);
  assert.ok(narrow.split('\n').every(line => line.length <= 80));
});

test('there is no winner if another value wins a round, or is as good', async () => {
  for (const second of [(round: number) => 85 + 10 * round, () => 100, () => 101]) {
    const result = await seriesOf(({ cellNumber, round }) => ({
      throughput: cellNumber === 1 ? 100 : second(round),
    }));
    assert.match(
      bestValueText(result) ?? '',
      /^No single winner: .* the highest throughput: loss=\S+, loss=\S+\.$/,
    );
  }
});

const withFailovers = (times: readonly number[], boundMs = Number.POSITIVE_INFINITY): Partial<RunResult> => ({
  failoverMs: times[0] ?? null,
  failovers: times.map(ms => ({ ms, isLowerBound: ms >= boundMs })),
});

test('kill-leader pools the failovers of its runs, and ranks by them', async () => {
  const ofRounds = [[100], [110, 120, 130, 140], [150]];
  const shiftedBy = (ms: number) =>
    seriesOf(
      ({ cellNumber, round }) => ({
        ...withFailovers((ofRounds[round - 1] ?? []).map(time => (cellNumber === 1 ? time + ms : time))),
        throughput: cellNumber === 1 ? 500 : 100,
      }),
      LOSSES,
      { experiment: 'kill-leader' },
    );
  const result = await shiftedBy(60);
  assert.equal(
    result.cells.map(({ failoverMs }) => failoverMs?.median),
    [185, 125],
  );
  assert.is(bestValueText(result), 'loss=20% has the shortest failover.');
  assert.match(bestValueText(await shiftedBy(20)) ?? '', /^No single winner/);
  assert.match(
    seriesCsvFiles(result).get('failovers.csv') ?? '',
    /^cell,loss,seed,failover_ms,is_lower_bound\n1,0,7,160,0\n(.*\n){11}$/,
  );
});

test('two equal cells get a sure winner in at most 5 % of the series, and a better cell wins six rounds', async () => {
  const random = new LoadRandom(1, 1);
  const noisy = () => ({ throughput: 100 * random.next(), ...withFailovers([100 * random.next()]) });
  for (const experiment of ['static', 'kill-leader'] as const)
    for (const repeats of [3, 5, 6]) {
      let sure = 0;
      for (let series = 0; series < 300; series++)
        if (/^\S+ has /.test(bestValueText(await seriesOf(noisy, LOSSES, { experiment, repeats })) ?? ''))
          sure++;
      assert.ok(sure <= 15, `${sure} of 300 series of ${repeats} rounds of ${experiment}`);
    }
  const clear = await seriesOf(({ cellNumber }) => ({ throughput: cellNumber }), LOSSES, { repeats: 6 });
  assert.is(bestValueText(clear), 'loss=20% has the highest throughput, in every round.');
});

test('each step keeps its row, with the median of its runs', async () => {
  const columns = ['dead', 'acknowledged/s', 'p50 ms', 'refused'];
  const result = await seriesOf(({ round }) => ({
    table: {
      title: '',
      columns,
      rows: [
        [0, 100 * round, 2, 0],
        [1, 0, '-', round],
      ],
    },
  }));
  assert.match(seriesText(DESCRIPTION, result, 80), /^ +20% +0 +200 ±50% +2 ±0% +0\n +20% +1 +0 +- +1-3$/m);
  assert.match(
    seriesCsvFiles(result).get('steps.csv') ?? '',
    /^cell,loss,dead,acknowledged_per_second,.*\n1,0,0,200,100,300,2,2,2,0,0,0\n1,0,1,0,0,0,,,,2,1,3\n/,
  );
});

test('a fixed rate ranks by downtime, or else by latency, and several rates are plotted against throughput', async () => {
  const fixed = parseParameters(['loss=0,20%', 'rate=50']);
  const slower = ({ cellNumber }: Turn) => ({ p50Ms: cellNumber, throughput: 40 * cellNumber });
  assert.match(
    bestValueText(await seriesOf(slower, fixed)) ?? '',
    /^loss=0 probably has the lowest median latency/,
  );
  const down = await seriesOf(
    turn => ({ ...slower(turn), unavailableShare: turn.cellNumber === 1 ? 0.1 : 0 }),
    fixed,
  );
  assert.match(bestValueText(down) ?? '', /^loss=20% probably has the least downtime/);
  const rates = await seriesOf(slower, parseParameters(['rate=50,100']));
  assert.is(bestValueText(rates), null);
  assert.equal(markersIn(seriesPlots(DESCRIPTION, rates).get('p50_ms_by_throughput.svg') ?? ''), [
    [342, 170],
    [620, 40],
  ]);
});

test('the CSV file has numbers, and no latency for a cell without one', async () => {
  const result = await seriesOf(turn => ({
    ...falling(turn),
    ...(turn.cellNumber === 2 && { p50Ms: null }),
  }));
  const [head = '', ...rows] = seriesCsv(result).trimEnd().split('\n');
  assert.match(head, /^cell,loss,verdict,runs,throughput,throughput_min,throughput_max,p50_ms,/);
  assert.equal(rows, [
    '1,0,PASS,3,1000,900,1100,1,1,1,4,4,4,0,0,0,0,0,0,,,,0,0,0,8,8,8,0,0,0,0,,1,1,1,0',
    '2,0.2,PASS,3,100,90,110,,,,4,4,4,2,1,3,0,0,0,,,,0,0,0,8,8,8,0,0,0,0,,1,1,1,0',
  ]);
});

test('one failed run fails its cell and the series, even if the series ends early', async () => {
  const aborting = new AbortController();
  const result = await seriesOf(
    ({ cellNumber, round }) => {
      if (round === 3) aborting.abort();
      return cellNumber === 2 && round === 2 ? { verdict: 'FAIL', reasons: ['a write is lost'] } : {};
    },
    LOSSES,
    { signal: aborting.signal },
  );
  assert.equal(
    [seriesVerdict(result), ...result.cells.map(({ verdict }) => verdict)],
    ['FAIL', 'PASS', 'FAIL'],
  );
  assert.match(seriesText(DESCRIPTION, result, 80), /^FAIL loss=20% seed 8: a write is lost$/m);
  assert.is(verdictSentence(result), '1 of 2 cells failed; the series was interrupted after 4 of 6 runs');
});

test('an undecided run is no pass', async () => {
  assert.is(
    seriesVerdict(await seriesOf(({ round }) => (round === 1 ? { verdict: 'UNDECIDED' } : {}))),
    'UNDECIDED',
  );
});

test('a cell that cannot run ends the series, and the finished cells stay', async () => {
  const result = await seriesOf(({ cellNumber }) => {
    if (cellNumber === 2) throw new Error('no port');
    return {};
  });
  assert.equal([seriesVerdict(result), result.cells.length], ['INCOMPLETE', 1]);
  assert.match(
    verdictSentence(result),
    /after 1 of 6 runs, because the cell loss=20% could not run: no port$/,
  );
});

const markersIn = (svg: string): readonly (readonly number[])[] =>
  Array.from(svg.matchAll(/translate\(([\d.]+) ([\d.]+)\)/g), ([, x, y]) => [Number(x), Number(y)]);

test('a value near zero keeps its label', async () => {
  const result = await seriesOf(() => ({}), parseParameters(['delay=0,5ms,0.1s']));
  assert.match(seriesPlots(DESCRIPTION, result).get('throughput.svg') ?? '', />5 ?ms</);
});

test('a plot places numbers in order and to scale, and a wide range on a logarithmic axis with a place for zero', async () => {
  const rates = [100, 10_000, 0, 1_000];
  const result = await seriesOf(
    ({ cellNumber }) => ({ throughput: rates[cellNumber - 1] ?? 0 }),
    parseParameters(['loss=0.2,0,0.4,0.1']),
  );
  const plots = seriesPlots(DESCRIPTION, result);
  assert.equal(markersIn(plots.get('throughput.svg') ?? ''), [
    [92, 40],
    [217, 144],
    [342, 248],
    [592, 300],
  ]);
  for (const svg of plots.values()) assert.not.match(svg, /NaN|Infinity|undefined/);
});

test('one bad run flattens no plot and no bar, and its value is shown', async () => {
  const result = await seriesOf(({ cellNumber, round }) => {
    const value = cellNumber === 2 && round === 1 ? 600 : 20 + 10 * cellNumber;
    return { p99Ms: value, errors: value, unavailableShare: value / 1000 };
  });
  for (const file of ['p99_ms.svg', 'errors.svg', 'unavailable_share.svg']) {
    const svg = seriesPlots(DESCRIPTION, result).get(file) ?? '';
    const [first = 0, second = 0] = markersIn(svg).map(([, y]) => y);
    assert.ok(first - second > 30, file);
    assert.match(svg, />(600|60%)<\/text>/);
  }
  assert.match(seriesText(DESCRIPTION, result, 80), / 40 █{13}\S*─→$/m);
});

test('crowded numbers stay to scale', async () => {
  const xsOf = async (values: string) =>
    markersIn(
      seriesPlots(DESCRIPTION, await seriesOf(() => ({}), parseParameters([values]))).get('throughput.svg') ??
        '',
    ).map(([x]) => x);
  assert.equal(await xsOf('delay=1,10,10000'), [92, 217, 592]);
  assert.equal(await xsOf('delay=0,10,1000'), [92, 97, 592]);
});

test('tables and plots mark a lower bound and a failed cell', async () => {
  const result = await seriesOf(({ cellNumber }) =>
    cellNumber === 1
      ? withFailovers([100])
      : { verdict: 'FAIL', p99Ms: 600, lowerBounds: ['p99Ms'], ...withFailovers([200, 900, 900], 900) },
  );
  const signsIn = (file: string) =>
    Array.from(
      seriesPlots(DESCRIPTION, result)
        .get(file)
        ?.matchAll(/<path class="(\w+)"/g) ?? [],
      ([, sign]) => sign,
    );
  // Each sign stands once in the plot and once in the legend.
  assert.equal(signsIn('p99_ms.svg'), ['above', 'FAIL', 'above', 'FAIL']);
  assert.equal(signsIn('p50_ms.svg'), ['FAIL', 'FAIL']);
  assert.equal(signsIn('failover_cdf.svg'), ['beyond', 'FAIL', 'beyond', 'FAIL']);
  assert.match(seriesText(DESCRIPTION, result, 100), /^ +20% +FAIL .* ≥600 [\s\S]*^ +20% +9 +≥900 /m);
  assert.match(seriesCsv(result), /,9,p99_ms failover_ms,1,1,1,0\n$/);
});

test('long names of files differ in the plots and in the bars', async () => {
  const values = ['low', 'high'].map(name => ({
    text: `${'folder/'.repeat(9)}${name}/matrix.txt`,
    position: null,
    change: {},
  }));
  const result = await seriesOf(() => ({}), [{ name: 'matrix', values }]);
  assert.match(seriesPlots(DESCRIPTION, result).get('throughput.svg') ?? '', /…[^<]*low[\s\S]*…[^<]*high/);
  assert.match(seriesText(DESCRIPTION, result, 200), /low.*█\S* *.*\n.*high.*█/);
});

test('the name of a file stays text in the page, the plots, the CSV file and the terminal', async () => {
  const values = ['=<script>"a"', '\u001b[2Jb'].map(text => ({ text, position: null, change: {} }));
  const result = await seriesOf(() => ({}), [...LOSSES, { name: 'matrix', values }]);
  assert.not.match(seriesPage(DESCRIPTION, result), '=<script>');
  assert.match(seriesPlots(DESCRIPTION, result).get('throughput.svg') ?? '', '&lt;script&gt;');
  assert.match(seriesCsv(result), `,"'=<script>""a""",`);
  assert.not.match(seriesText(DESCRIPTION, result, 80), '\u001b');
});

test.run();
