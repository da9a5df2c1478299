/**
 * Applies each fault of the chaos language for a second to a cluster whose links are half full, and demands that its throughput returns.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { COMMAND_NAMES, COMMANDS, usageOf } from '../../src/cluster/chaos/language/command-table.ts';
import { MESSAGE_KINDS } from '../../src/store/node/wire/frame.ts';
import { casesOf, isLong } from '../helpers/long-form.ts';
import { type Load, type Period, withBusyLinks } from './busy-links.ts';

/** `docs/reference/guarantee-details.md` states these two numbers. */
const SHARE = 0.9;
const WITHIN_MS = 5000;
/** The throughput must hold for two steps. */
const STEP_MS = 1000;
/** A cluster that still sends this many times its usual bytes has not recovered. */
const MAX_BYTES_RATIO = 1.3;
const SEEDS = isLong ? [1, 2, 3] : [1];

const USUAL: Load = { megabits: 2, valueBytes: 4000, writers: 15 };
const OTHER_LOADS: readonly Load[] = [
  { megabits: 1, valueBytes: 1000, writers: 15 },
  { megabits: 10, valueBytes: 30_000, writers: 6 },
  ...(isLong ? [{ megabits: 100, valueBytes: 300_000, writers: 6 }] : []),
];

const briefly = (fault: string, remedy = 'heal'): string => `${fault}, wait 1s, ${remedy}`;
const ofClients = (fault: string): string[] => [briefly(`clients ${fault}`, 'clients heal')];
/** In the short form, only the leader gets the fault. */
const atNodes = (lines: string): string[] =>
  (isLong ? ['$l', '$f'] : ['$l']).map(node => lines.replaceAll('NODE', () => node));

const LOSSES = [briefly('loss * * 0.2'), 'loss * * 1, wait 200ms, heal'];
const FILTERED = isLong ? MESSAGE_KINDS : ['AppendEntries', 'AppendEntriesReply', 'Propose'];

/** The trials for each form of a command. `$l` is the leader, and `$f` a follower. An empty row is a form that injects no fault here. */
const TRIALS: Readonly<Record<string, readonly string[]>> = {
  'matrix ROWS': [briefly('matrix 0 0.5 0; 0 0 0.5; 0.5 0 0', 'reset')],
  'edit FROM TO P': [briefly('edit $f $l 0.6')],
  'loss FROM TO P': LOSSES,
  'cut FROM TO': [briefly('cut $l $f')],
  'delay FROM TO MS [JITTER]': [briefly('delay * * 100ms 50ms')],
  'bandwidth FROM TO BANDWIDTH': [briefly('bandwidth $l * 500kB/s')],
  'duplicate FROM TO P': [briefly('duplicate * * 0.5')],
  'reorder FROM TO P': [briefly('reorder * * 0.5')],
  'clog FROM TO [on|off]': atNodes(briefly('clog NODE *')),
  'filter FROM TO TYPE [on|off]': FILTERED.map(kind => briefly(`filter * * ${kind}`)),
  'partition GROUPS': [briefly('partition 0 | 1 | 2')],
  'partition leader': ['partition leader, wait until leader is not $l, heal'],
  'partition majority': [briefly('partition majority')],
  'partition minority': [briefly('partition minority')],
  'partition random': [briefly('partition random')],
  'partition COUNT': [briefly('partition 2')],
  'isolate NODES': [briefly('isolate $f')],
  'bridge [NODE]': [briefly('bridge $f')],
  ring: [briefly('add 3, ring', 'heal, remove 3')],
  'kill NODES': atNodes(briefly('kill NODE', 'revive NODE')),
  'restart NODES': ['restart all'],
  'pause NODES': atNodes(briefly('pause NODE', 'resume NODE')),
  'timeout NODES': ['timeout followers'],
  'clock NODES OFFSET [RATE]': atNodes(briefly('clock NODE +60s 10', 'clock NODE +0s 1')),
  'disk NODES full': atNodes(briefly('disk NODE full', 'disk NODE ok')),
  'disk NODES eio': atNodes(briefly('disk NODE eio', 'disk NODE ok, try revive NODE')),
  'disk NODES slow MS': atNodes(briefly('disk NODE slow 300', 'disk NODE ok')),
  'disk NODES corrupt': ['disk $f corrupt'],
  'disk NODES lose': ['disk $f lose'],
  'speed [SPEED]': [briefly('speed 0.1', 'speed 1')],
  'speed SPEED all-clocks': [briefly('speed 0 all-clocks', 'speed 1')],
  'speed SPEED real-clocks': [briefly('speed 0 real-clocks', 'speed 1')],
  step: [briefly('step', 'speed 1')],
  'step TYPE': [briefly('step AppendEntriesReply', 'speed 1')],
  'transfer NODE': ['transfer $f'],
  'snapshot NODES': [briefly('isolate $f', 'snapshot $l, heal')],
  'clients [WHICH] lose reply of CALLS': ofClients('lose reply of set'),
  'clients [WHICH] lose command of CALLS': ofClients('lose command of set'),
  'clients [WHICH] break before|after|amid reply of CALLS': ofClients('break amid reply of set'),
  'clients [WHICH] break before command of CALLS': ofClients('break before command of set'),
  'clients [WHICH] break before replies of CALLS': ofClients('break before replies of set'),
  'clients [WHICH] break': ['clients break'],
  'clients [WHICH] silence [of CALLS]': ofClients('silence'),
  'clients [WHICH] delay DURATION [of CALLS]': ofClients('delay 700ms'),
  'clients [WHICH] slow BYTES': ofClients('slow 2'),
  'clients [WHICH] error ERROR of CALLS': ofClients('error TIMEOUT of set'),
  'clients [WHICH] refuse connections': ofClients('refuse connections, clients break'),
  'clients [WHICH] hold CALLS [within DURATION]': ofClients('hold set'),
  'clients [WHICH] hold CALLS until REDISCOMMAND [KEY] [within DURATION]': ofClients('hold set until del'),
  'clients [WHICH] cause EVENT at CALLS': ofClients('cause outage at next set'),

  // These only show or remove faults.
  matrix: [],
  reset: [],
  'heal [NODES]': [],
  'revive NODES': [],
  'resume NODES': [],
  'disk NODES ok': [],
  clients: [],
  'clients heal [N]': [],
  // These need an election or a typed command to follow. They stop time as `step` does.
  'step term': [],
  'step event': [],
  'step drop': [],
  // Without one of its rules, a cluster need not recover.
  'rule [RULE]': [],
  'rule RULE off': [],
  'rule RULE on': [],
  // Only `raftkv try` carries these out.
  'clients hold request at CALLS [until REDISCOMMAND [KEY]] [within DURATION]': [],
  'clients [WHICH] run LINE at CALLS': [],
};

test('each form of a fault has a row', () => {
  const faults = COMMAND_NAMES.filter(name => {
    const command = COMMANDS[name];
    return 'logs' in command && Object.values(command.logs).includes('fault');
  });
  assert.ok(faults.includes('loss'));
  assert.equal(
    faults.flatMap(usageOf).filter(form => !Object.hasOwn(TRIALS, form)),
    [],
  );
});

const usualPeriods = new Map<Load, Period>();

async function usualPeriodOf(load: Load): Promise<Period> {
  const period =
    usualPeriods.get(load) ?? (await withBusyLinks(load, 1, ({ measure }) => measure(2 * STEP_MS)));
  usualPeriods.set(load, period);
  const halfOfLink = load.megabits * 125 * STEP_MS;
  assert.ok(period.writes * load.valueBytes >= 0.95 * halfOfLink, 'the clients fill half of each link');
  return period;
}

function testRecovery(lines: string, load: Load): void {
  test(`after «${lines}», ${load.megabits} Mbit/s with values of ${load.valueBytes} bytes recover`, async () => {
    const usual = await usualPeriodOf(load);
    for (const seed of SEEDS) {
      await withBusyLinks(load, seed, async ({ chaos, measure }) => {
        await chaos(`let l = leader, let f = follower, ${lines}`);
        const steps = [await measure(STEP_MS)];
        const shareOf = (count: keyof Period): number =>
          steps.slice(-2).reduce((sum, step) => sum + step[count], 0) / usual[count];
        do {
          assert.ok(
            (steps.length - 1) * STEP_MS <= WITHIN_MS,
            `seed ${seed}: ${JSON.stringify({ usual, steps })}`,
          );
          steps.push(await measure(STEP_MS));
        } while (shareOf('writes') < SHARE || shareOf('reads') < SHARE || shareOf('bytes') > MAX_BYTES_RATIO);
      });
    }
  });
}

for (const lines of casesOf(Object.values(TRIALS).flat(), 8)) testRecovery(lines, USUAL);
for (const load of OTHER_LOADS) for (const lines of LOSSES) testRecovery(lines, load);

test.run();
