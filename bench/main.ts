/**
 * `npm run bench [-- MODE] [OPTIONS]`: see `bench/README.md`.
 *
 * Without a mode, the program measures everything that has a performance target (`targets`) and prints the table of the targets with ✓ and
 * ✗. It then measures the targets of the storage.
 *
 * Every mode prints a table, or JSON with `--json`. It saves its result in `bench/results/` under the measured commit, and draws it on the
 * page `bench/results/report.html`.
 *
 * @module
 */

import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { startBundles } from '../src/base/system/entries.ts';
import { busyText, coresInUse } from './busy-machine.ts';
import { endChildrenWithProgram } from './child.ts';
import type { BenchFlags, LoadKind } from './flags.ts';
import { benchBuild } from './modes/build.ts';
import { benchCalls } from './modes/calls.ts';
import { benchChecker } from './modes/checker.ts';
import { benchCommands } from './modes/commands.ts';
import { benchCompare } from './modes/compare.ts';
import { benchCourse } from './modes/course.ts';
import { benchCrowd } from './modes/crowd.ts';
import { benchDrops } from './modes/drops.ts';
import { benchEveryday } from './modes/everyday.ts';
import { benchFailover } from './modes/failover.ts';
import { benchFresh } from './modes/fresh.ts';
import { benchGiants } from './modes/giants.ts';
import { benchGrowth } from './modes/growth.ts';
import { benchHosts } from './modes/hosts.ts';
import { benchIdle } from './modes/idle.ts';
import { benchIdleLog } from './modes/idle-log.ts';
import { benchLab } from './modes/lab.ts';
import { benchLatency } from './modes/latency.ts';
import { benchLimits } from './modes/limits.ts';
import { benchMemory } from './modes/memory.ts';
import { benchModel } from './modes/model.ts';
import { benchNetwork } from './modes/network.ts';
import { benchOwnNodes } from './modes/own-nodes.ts';
import { benchAssertions, benchDepartures } from './modes/own-process.ts';
import { benchPeers } from './modes/peers.ts';
import { benchPubSub } from './modes/pubsub.ts';
import { benchQueues } from './modes/queues.ts';
import { benchRdbExport } from './modes/rdb-export.ts';
import { benchRelay } from './modes/relay.ts';
import { benchRest } from './modes/rest.ts';
import { benchRestarts } from './modes/restarts.ts';
import { benchScaling } from './modes/scaling.ts';
import { benchScreen } from './modes/screen.ts';
import { benchScripts } from './modes/scripts.ts';
import {
  benchConnections,
  benchDisks,
  benchNodes,
  benchPipelines,
  benchPromisedSeries,
  benchSizes,
} from './modes/series.ts';
import { benchSettings } from './modes/settings.ts';
import { benchSimulator } from './modes/simulator.ts';
import { benchSlowLink } from './modes/slow-link.ts';
import { benchSoak } from './modes/soak.ts';
import { benchSpeedUp } from './modes/speed-up.ts';
import { benchStart } from './modes/start.ts';
import { benchStorage } from './modes/storage.ts';
import { benchStores } from './modes/stores.ts';
import { benchTable } from './modes/table.ts';
import { benchTestStore } from './modes/test-store.ts';
import { benchTui } from './modes/tui.ts';
import { benchWaiting } from './modes/waiting.ts';
import { benchWarmSeries } from './modes/warm-series.ts';
import { PEER_NAMES, type PeerName } from './peers/peer.ts';
import { keepResult, say } from './results.ts';
import { LOSS_ALLOWED } from './statistics/regression.ts';
import { Targets } from './targets.ts';
import { benchTry } from './try/search-speed.ts';

const MODES: Readonly<Record<string, (flags: BenchFlags) => Promise<void>>> = {
  table: benchTable,
  build: benchBuild,
  stores: benchStores,
  peers: benchPeers,
  everyday: benchEveryday,
  failover: benchFailover,
  idle: benchIdle,
  waiting: benchWaiting,
  'idle-log': benchIdleLog,
  drops: benchDrops,
  connections: benchConnections,
  pipelines: benchPipelines,
  sizes: benchSizes,
  commands: benchCommands,
  disks: benchDisks,
  fresh: benchFresh,
  calls: benchCalls,
  latency: benchLatency,
  giants: benchGiants,
  growth: benchGrowth,
  hosts: benchHosts,
  limits: benchLimits,
  memory: benchMemory,
  model: benchModel,
  network: benchNetwork,
  nodes: benchNodes,
  lab: benchLab,
  'own-nodes': benchOwnNodes,
  course: benchCourse,
  pubsub: benchPubSub,
  queues: benchQueues,
  'rdb-export': benchRdbExport,
  relay: benchRelay,
  scaling: benchScaling,
  scripts: benchScripts,
  settings: benchSettings,
  simulator: benchSimulator,
  'slow-link': benchSlowLink,
  soak: benchSoak,
  storage: benchStorage,
  checker: benchChecker,
  try: benchTry,
  tui: benchTui,
  start: benchStart,
  screen: benchScreen,
  rest: benchRest,
  'test-store': benchTestStore,
  crowd: benchCrowd,
  restarts: benchRestarts,
  assertions: benchAssertions,
  departures: benchDepartures,
  compare: benchCompare,
  'speed-up': benchSpeedUp,
  'warm-series': benchWarmSeries,
  targets: benchTargets,
};

const USUAL_LOADS = 'set:1,set:16,get:1,get:16';
/** Few loads, because the regression guard has only one minute. */
const GUARD_LOADS = 'set:1,set:16,get:1';

const OPTIONS = {
  allowPositionals: true,
  options: {
    quick: { type: 'boolean', default: false },
    readme: { type: 'boolean', default: false },
    json: { type: 'boolean', default: false },
    port: { type: 'string', default: '6401' },
    connections: { type: 'string', default: '64' },
    rounds: { type: 'string', default: '' },
    allowed: { type: 'string', default: String(100 * LOSS_ALLOWED) },
    seconds: { type: 'string', default: '' },
    build: { type: 'string', default: '' },
    against: { type: 'string', default: PEER_NAMES.join(',') },
    minutes: { type: 'string', default: '60' },
    rate: { type: 'string', default: '1000' },
    'most-keys': { type: 'string', default: '3000000' },
    loads: { type: 'string', default: '' },
    writer: { type: 'boolean', default: false },
  },
} as const;

/** Ends the program with a one-line error if an option is unknown. */
function readArguments(): ReturnType<typeof parseArgs<typeof OPTIONS>> {
  try {
    return parseArgs(OPTIONS);
  } catch (error) {
    say(`${error instanceof Error ? error.message : String(error)}; modes: ${Object.keys(MODES).join(', ')}`);
    process.exit(2);
  }
}

const { values, positionals } = readArguments();

/** Parses a load such as `set:16`, which consists of the command and the pipeline length. */
function loadKind(text: string): LoadKind {
  const [command, pipeline] = text.split(':');
  if (command !== 'set' && command !== 'get')
    throw new Error(`unknown load ${text}; expected such as set:16`);
  return [command, Number(pipeline ?? 1)];
}

function peerName(text: string): PeerName {
  const name = PEER_NAMES.find(one => one === text);
  if (name === undefined) throw new Error(`unknown store ${text}; expected ${PEER_NAMES.join(', ')}`);
  return name;
}

/** Checks the main goals. The section "Goals" of the README lists these modes. */
async function benchTargets(all: BenchFlags): Promise<void> {
  const ofServers = [
    benchStores,
    benchSlowLink,
    benchPeers,
    benchEveryday,
    benchQueues,
    benchFresh,
    benchCalls,
    benchPubSub,
    benchFailover,
    benchPromisedSeries,
    benchDrops,
    benchIdle,
    benchScaling,
    benchMemory,
  ];
  for (const mode of [...ofServers, benchWarmSeries, benchModel, benchTestStore, benchTui]) await mode(all);
}

/** Prints all targets in one table after the mode `targets`. Other modes print their own targets. */
function reportTargets(): void {
  const { targets } = flags;
  if (targets.rows.length === 0 || !modes.includes('targets')) return;
  process.stdout.write(flags.json ? `${JSON.stringify(targets.rows)}\n` : `\n${targets.table()}\n`);
  say(`kept in ${keepResult('targets', targets.rows)}`);
}

const plain = values.readme ? ['table', 'fresh', 'stores', 'peers', 'try', 'memory'] : ['targets', 'storage'];
const modes = positionals.length === 0 ? plain : positionals.slice(0, 1);
const seconds = values.seconds === '' ? (values.quick ? 1.5 : 5) : Number(values.seconds);
const flags: BenchFlags = {
  port: Number(values.port),
  durationMs: seconds * 1000,
  connections: Number(values.connections),
  rounds: values.rounds === '' ? 5 : Number(values.rounds),
  lossAllowed: Number(values.allowed) / 100,
  roundsGiven: values.rounds !== '',
  secondsGiven: values.seconds !== '',
  against: values.against.split(',').filter(Boolean).map(peerName),
  maxKeys: Number(values['most-keys']),
  minutes: Number(values.minutes),
  rate: Number(values.rate),
  names: positionals.slice(1),
  targets: new Targets(),
  loads: (values.loads || (modes[0] === 'compare' ? GUARD_LOADS : USUAL_LOADS)).split(',').map(loadKind),
  json: values.json,
  readme: values.readme,
  quick: values.quick,
  writer: values.writer,
  build: values.build === '' ? null : values.build,
};

const unknown = modes.find(name => MODES[name] === undefined);
const busy = flags.readme && unknown === undefined ? busyText(await coresInUse()) : null;
if (unknown !== undefined) {
  say(`unknown mode ${unknown}; expected ${Object.keys(MODES).join(', ')}`);
  process.exitCode = 2;
} else if (busy !== null) {
  say(`--readme needs a quiet machine, and ${busy}`);
  process.exitCode = 1;
} else {
  startBundles();
  endChildrenWithProgram();
  const load = loadavg()[0] ?? 0;
  if (load > 0.5) say(`note: the load average is ${load.toFixed(2)}; only ratios within this run count`);
  for (const name of modes) await MODES[name]?.(flags);
  reportTargets();
  const { missed } = flags.targets;
  for (const measure of missed) say(`missed: ${measure}`);
  if (missed.length > 0) process.exitCode = 1;
}
