/**
 * Injects every fault of the command language into a real cluster, and reads a screen of 80×24. The events are left
 * out, because they scroll away.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { COMMAND_NAMES, COMMANDS, type CommandName } from '../../src/cluster/chaos/language/command-table.ts';
import type { LinkFaultName } from '../../src/contract/link-faults.ts';
import { type Cluster, startCluster } from '../../src/index.ts';
import { eventually } from '../helpers/serve.ts';
import { stateWith } from './fixtures.ts';
import { screenLines } from './screen-lines.ts';

const test = suite('visible faults');

type Shown = readonly [line: string, picture: RegExp];

/** For each command that logs a fault: how the screen names it, or why nothing remains to be shown. */
const PICTURES: Record<LinkFaultName, readonly Shown[]> &
  Partial<Record<CommandName, readonly Shown[] | string>> = {
  matrix: [['matrix 0 0 0 0 0; 0 0 0.2 0 0; 0 0 0 0 0; 0 0 0 0 0; 0 0 0 0 0', /1 fault +loss \.2 1→2/]],
  edit: [['edit 3 4 0.6', /loss \.6 3→4/]],
  loss: [['loss * * 0.01', /loss \.01 on all links/]],
  cut: [['cut 1 *', /cut 1→\*/]],
  delay: [
    ['delay 1 2 5s', /1 +· +╲ +d +· +· │[\s\S]*delay 5s 1→2/],
    ['delay 1 2 0 20ms', /jitter 20ms 1→2/],
  ],
  duplicate: [['duplicate 1 2 0.5', /duplicate \.5 1→2/]],
  reorder: [['reorder 1 2 0.5', /reorder \.5 1→2/]],
  bandwidth: [['bandwidth 1 2 10kB/s', /bandwidth 10kB\/s 1→2/]],
  clog: [['clog 1 2', /clog 1→2/]],
  filter: [['filter 1 2 PreVote', /filter PreVote 1→2/]],
  partition: [['partition 0,1,2 | 3,4', /cut 0,1,2⇄3,4/]],
  isolate: [['isolate 4', /cut \*⇄4/]],
  bridge: [['bridge 2', /cut \d,\d⇄\d,\d/]],
  ring: [['ring', /cut on \d+ links/]],
  kill: [['kill 4', /n4 +✖ down/]],
  pause: [['pause 4', /n4 +‖ paused/]],
  clock: [
    ['clock 4 +10s', /clock \+10s n4/],
    ['clock 4 0 0.5', /clock ×0.5 n4/],
  ],
  disk: [
    ['disk 4 full', /disk full n4/],
    ['disk 4 slow 20ms', /disk slow n4/],
    ['disk 4 eio', /disk eio n4/],
  ],
  speed: [
    ['speed 0.5', /SLOW: 0.5/],
    ['speed 0', /TIME STANDS STILL/],
  ],
  step: [['step', /TIME STANDS STILL/]],
  clients: [
    ['clients lose reply of next lpush', /client fault \d+: lose reply of next lpush/i],
    ['clients lose command of next set', /client fault \d+: lose command/],
    ['clients break before reply of 4th incr', /client fault \d+: break before reply/],
    ['clients silence', /client fault \d+: silence/],
    ['clients delay 200ms', /client fault \d+: delay 200ms/],
    ['clients slow 100', /client fault \d+: slow 100/],
    ['clients error READONLY of next set', /client fault \d+: error READONLY/],
    ['clients refuse connections', /client fault \d+: refuse connections/],
    ['clients hold 2nd get until 1st set', /client fault \d+: hold/],
  ],
  rule: 'this cluster refuses it; rules.test.ts has its pictures',
  restart: 'the node runs again when the command ends',
  timeout: 'it only starts an election',
  reset: 'it repairs',
  heal: 'it repairs',
  revive: 'it repairs',
  resume: 'it repairs',
};

const REPAIRS = ['speed 1', 'try resume 4', 'heal', 'clients heal', 'disk 4 ok', 'try revive 4', 'clock 4 0'];

let cluster: Cluster;

test.before(async () => {
  const config = { heartbeatMs: 100, electionTimeoutMinMs: 1_500, electionTimeoutMaxMs: 3_000 };
  cluster = await startCluster({ nodes: 5, threads: 'one', config });
});
test.after(() => cluster.stop());

async function screen(): Promise<string> {
  return screenLines(stateWith([{ ...(await cluster.status()), events: [] }])).join('\n');
}

async function run(...lines: readonly string[]): Promise<void> {
  for (const line of lines) {
    const { kind, text } = await cluster.execute(line);
    assert.is(kind, 'done', `${line}: ${text}`);
  }
}

async function screenWith(picture: RegExp): Promise<string> {
  let last = '';
  return eventually(String(picture), async () => {
    last = await screen();
    return picture.test(last) ? last : undefined;
  }).catch(() => assert.unreachable(`${picture} is not on\n${last}`) as never);
}

const HEALTHY = /5\/5 up │ writable .* ● LIVE/;
/** After the repair of a disk, the screen shows the fault until the node's next report. */
const WITHOUT_FAULTS = new RegExp(`^(?![^]*fault)[^]*${HEALTHY.source}`);

test('every command that injects a fault has a picture here', () => {
  const faults = COMMAND_NAMES.filter(name => {
    const row = COMMANDS[name];
    return 'logs' in row && Object.values(row.logs).includes('fault');
  });
  assert.equal(Object.keys(PICTURES).sort(), faults.sort());
});

test('every kind of disk fault has a picture here', () => {
  const lines = String(PICTURES.disk);
  for (const form of Object.keys(COMMANDS.disk.forms)) {
    const [, kind] = form.split(' ');
    // A damaged node is rebuilt, so no fault remains to be shown.
    const isRebuilt = kind === 'corrupt' || kind === 'lose';
    assert.ok(kind === 'ok' || isRebuilt || lines.includes(`disk 4 ${kind}`), form);
  }
});

for (const [line, picture] of Object.values(PICTURES).flatMap(shown =>
  typeof shown === 'string' ? [] : shown,
)) {
  test(`the screen names the fault of: ${line}`, async () => {
    assert.not.match(await screenWith(WITHOUT_FAULTS), picture);
    await run(line);
    try {
      await screenWith(picture);
    } finally {
      await run(...REPAIRS);
    }
  });
}

test('the header says that no write can commit exactly when a majority of the disks is full', async () => {
  await screenWith(HEALTHY);
  const { leader } = await cluster.status();
  const [first, second, third] = [0, 1, 2, 3, 4].filter(node => node !== leader);
  await run(`disk ${first} full`, `disk ${second} full`, 'put a 1');
  await screenWith(HEALTHY);
  await run(`disk ${third} full`);
  await screenWith(/5\/5 up, disks cannot store .* NO WRITES\n/);
  assert.is((await cluster.execute('put a 2')).kind, 'failed');
});

test.run();
