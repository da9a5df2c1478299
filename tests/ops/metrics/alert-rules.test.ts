/** @module Runs the unchanged rules in promtool, through histories that would take hours. */
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { shippedFile } from '../../../src/base/config/load-config.ts';
import { readProjectText } from '../../helpers/project-text.ts';
import { hasProgram } from '../../helpers/serve.ts';
import { FAULTS } from './faults.ts';
import { assertAlerts, counterOf, type Target, targetOf, valuesOf } from './histories.ts';
import { ALERT_NAMES, DASHBOARD, RULES } from './shipped-files.ts';

const test = suite('alert rules');
const withPromtool = hasProgram('promtool') ? test : test.skip;

/** Each target has a scrape each minute. `targetOf` explains the characters. */
const HISTORIES: readonly [name: string, targets: string[], firingAtEnd: string[]][] = [
  ['all hosts are down for over a day', [`A${'-'.repeat(1500)}`], ['HostDown', 'NoLeader']],
  ['another cluster hides no outage', ['A---', 'BBBB'], ['HostDown', 'NoLeader']],
  ['a restarted host waits for a majority', ['A-ss', 'BBBB'], ['NoLeader']],
  ['one host is down', ['A---', 'AAAA'], ['HostDown']],
  ['a new host cannot join', ['sssssss', 'AAAAAAA'], ['HostWithoutLeader']],
  ['a new cluster does not form', ['sss', 'sss'], ['NoLeader']],
  ['a restore changes the id', ['AA-sBBBB', 'AA-sBBBB'], []],
  ['the targets are removed', ['A---  '], []],
  ['the last old host of an upgrade is down', ['o-AAAA', 'ooo---'], ['HostDown']],
  ['Prometheus has paused', [`A${' '.repeat(30)}---`], ['HostDown', 'NoLeader']],
  ['a target of another program is down', ['----', 'AAAA'], []],
  ['etcd is full', ['efff'], ['EtcdAlarm']],
  ['a member of etcd is down', ['emmm'], ['EtcdMemberDown']],
  ['etcd has recovered', ['fffmmme'], []],
  [
    'a majority is lost, and the restored host waits for the others',
    ['AAa-sss', 'AA-----'],
    ['HostDown', 'NoLeader'],
  ],
  ['a recovery leaves a lost host off', ['AAa--sBBBB', 'AA----BBBB', 'AA--------'], ['HostDown']],
  [
    'a lost host is still off a day after a recovery',
    [`A--${'B'.repeat(1500)}`, `A${'-'.repeat(1502)}`],
    ['HostDown'],
  ],
  ['a lost host runs on after a recovery', ['Aa-BBBBBB', 'Aaaaaaaaa'], ['HostWithoutLeader']],
  ['Prometheus has missed a recovery', [`A${' '.repeat(30)}BBB`, `A${' '.repeat(30)}---`], ['HostDown']],
  ['the recovered cluster fails', ['A--BB---', 'A-------'], ['HostDown', 'NoLeader']],
  [
    'a cluster fails after a machine has moved to another',
    ['A-BBBBBB', 'AAAAA---'],
    ['HostDown', 'NoLeader'],
  ],
  ['a recovery hides no outage of another cluster', ['o-BBBB', 'A-----'], ['HostDown', 'NoLeader']],
  ['a server crashes every five minutes', ['AAAA-'.repeat(5), 'A'.repeat(25)], ['CrashLoop']],
];

for (const [name, targets, alerts] of HISTORIES) {
  withPromtool(`${name}: ${alerts.join(', ') || 'no alert'}`, () => {
    assertAlerts(targets.map(targetOf), 60, { atSeconds: 60 * ((targets[0] ?? '').length - 1), alerts });
  });
}

/** The longer histories have a scrape every 15 s, as in the manual. */
const SCRAPE_SECONDS = 15;
const minutes = (count: number, state: string): string => state.repeat((60 * count) / SCRAPE_SECONDS);
const secondsOf = (history: string): number => SCRAPE_SECONDS * (history.length - 1);

/** Returns a host of cluster A with these further series. */
const hostWith = (history: string, series: Target): Target => ({
  ...targetOf('A'.repeat(history.length)),
  ...series,
});
const gauge = (name: string, good: number, bad: number) => (history: string) => [
  hostWith(history, { [name]: valuesOf(history, { '.': good, x: bad }) }),
];
const counter = (name: string, step: number) => (history: string) => [
  hostWith(history, { [name]: counterOf(history, /x/, step) }),
];
const inStates = (good: string, bad: string) => (history: string) =>
  targetOf(history.replace(/./g, state => (state === 'x' ? bad : good)));

/** The targets for the fault of each alert. The history has `x` for a scrape with the fault, and `.` for one without. */
const TARGETS: Readonly<Record<string, (history: string) => Target[]>> = {
  NoLeader: history => [inStates('A', 'a')(history)],
  NodeUnhealthy: history => [
    hostWith(history, {
      'raftkv_node_health state="ok"': valuesOf(history, { '.': 1 }),
      'raftkv_node_health state="stalled"': valuesOf(history, { x: 1 }),
    }),
  ],
  HostDown: history => [
    hostWith(history, {}),
    { ...inStates('A', '-')(history), process_start_time_seconds: '1' },
  ],
  NodeDown: gauge('raftkv_node_up', 1, 0),
  HostUnreachable: gauge('raftkv_host_reached', 1, 0),
  HostNameUnreachable: gauge('raftkv_host_name_reachable', 1, 0),
  HostWithoutLeader: history => [hostWith(history, {}), inStates('A', 'a')(history)],
  FrequentElections: counter('raftkv_raft_term', 1),
  FollowerLagging: gauge('raftkv_node_is_behind', 0, 1),
  CrashLoop: counter('process_start_time_seconds', 1),
  Bug: counter('raftkv_bugs_total', 1),
  DiskSlow: history => [
    hostWith(history, {
      'raftkv_disk_sync_duration_seconds_bucket le="0.05"': counterOf(history, /\./, 10),
      'raftkv_disk_sync_duration_seconds_bucket le="1"': counterOf(history, /./, 10),
      'raftkv_disk_sync_duration_seconds_bucket le="+Inf"': counterOf(history, /./, 10),
    }),
  ],
  DiskFilling: history => [
    hostWith(history, {
      raftkv_disk_free_bytes: valuesOf(history, { '.': 30, x: 10 }),
      raftkv_disk_size_bytes: `100x${history.length}`,
    }),
  ],
  StoreFilling: gauge('raftkv_store_used_ratio', 0.7, 0.9),
  CertificateExpiring: gauge('raftkv_tls_certificate_expiry_timestamp_seconds', 1e9, 1e5),
  CommandsFailing: history => [
    hostWith(history, {
      raftkv_gateway_refused_commands_total: counterOf(history, /x/),
      raftkv_gateway_unknown_outcomes_total: `0x${history.length}`,
    }),
  ],
  ConnectionsRejected: counter('raftkv_gateway_rejected_connections_total', 1),
  LoginsFailing: counter('raftkv_gateway_auth_failures_total', 100),
  EtcdAlarm: history => [inStates('e', 'f')(history)],
  EtcdMemberDown: history => [inStates('e', 'm')(history)],
};

test('each alert has a fault that comes and goes', () => {
  assert.deepEqual(
    Object.keys(TARGETS).map(name => `Raftkv${name}`),
    ALERT_NAMES,
  );
});

for (const [alert, targetsOf] of Object.entries(TARGETS)) {
  withPromtool(`a fault for 45 s of every minute raises ${alert}, which ends after the fault`, () => {
    const fault = '.xxx'.repeat(15);
    const history = fault + minutes(31, '.');
    const alerts = alert === 'NoLeader' ? [alert, 'HostWithoutLeader'] : [alert];
    assertAlerts(
      targetsOf(history),
      SCRAPE_SECONDS,
      { atSeconds: secondsOf(fault), alerts },
      { atSeconds: secondsOf(fault) + 5 * 60, severity: 'critical', alerts: [] },
      { atSeconds: secondsOf(history), alerts: [] },
    );
  });
}

withPromtool('a cluster without a leader at one scrape of each minute raises the critical alert', () => {
  const history = 'AAAa'.repeat(10);
  const expected = { atSeconds: secondsOf(history), severity: 'critical', alerts: ['NoLeader'] } as const;
  assertAlerts([targetOf(history)], SCRAPE_SECONDS, expected);
});

function assertSilent(targets: readonly Target[], history: string): void {
  const atSeconds = secondsOf(history);
  assertAlerts(targets, SCRAPE_SECONDS, { atSeconds, withinSeconds: atSeconds, alerts: [] });
}

withPromtool('three short faults, four minutes apart, raise no alert', () => {
  const history = `${minutes(3.75, '.')}x`.repeat(3) + minutes(15, '.');
  // A certificate does not expire for a moment, one bug is enough, and three slow scrapes are over 1 % of the fsyncs.
  const targets = Object.entries(TARGETS).filter(([alert]) => !/Certificate|Bug|DiskSlow/.test(alert));
  for (const [, targetsOf] of targets) assertSilent(targetsOf(history), history);
});

withPromtool('14 elections in 200 s raise an alert, also with a scrape each minute', () => {
  const host = { ...targetOf('AAAAAA'), raftkv_raft_term: '1 5 9 13 15 15' };
  assertAlerts([host], 60, { atSeconds: 300, alerts: ['FrequentElections'] });
});

withPromtool('a new node that learns the term has seen no elections', () => {
  const history = minutes(2, 'A');
  const terms = { 'raftkv_raft_term node="0"': '90x7', 'raftkv_raft_term node="1"': '_ _ 0 1 90x3' };
  assertSilent([hostWith(history, terms)], history);
});

withPromtool('a change of the secrets raises no alert, even if each restart hits the leader', () => {
  const restarts = '...0...1...2'.repeat(3) + minutes(15, '.');
  const hosts = ['0', '1', '2'];
  const targets = hosts.map(host => ({
    ...targetOf(restarts.replace(/./g, state => (state === host ? '-' : 'A'))),
    raftkv_raft_term: counterOf(restarts, /\d/),
    ...Object.fromEntries(
      hosts.map(other => [
        `raftkv_host_reached host="${other}"`,
        Array.from(restarts, state => (state === host ? 'stale' : Number(state !== other))).join(' '),
      ]),
    ),
  }));
  assertSilent(targets, restarts);
});

/** The targets during the manual's recipes, with a scrape each minute. Each recipe has ended at the last scrape, and no target was removed. */
const RECIPES: Readonly<Record<string, readonly string[]>> = {
  'Restore a backup': ['A---sB', 'A---sB', 'A---sB'],
  'Lose a majority': ['Aaa--ssB', 'A-----sB', 'A-------'],
  'Repair a damaged node': ['A---sA'],
  'Change the secrets, on a single host': ['A-sA-sA-sA'],
  'Add a host': ['AAAAA', '--ssA'],
  'Grow from one host': ['A--sAAA', '----ssA'],
  'Replace a host': ['AAAAAA', 'A---sA', 'A-----', '   -sA'],
  'Remove a host': ['AAAA', 'AAa-'],
  'Move to new addresses': ['A-----', 'A-----', '   -sA', '   -sA'],
};

for (const [recipe, targets] of Object.entries(RECIPES)) {
  withPromtool(`no critical alert fires after "${recipe}"`, () => {
    const later = targets.map(history => targetOf(history + history.slice(-1).repeat(30)));
    const atSeconds = 60 * ((targets[0] ?? '').length + 29);
    assertAlerts(later, 60, { atSeconds, withinSeconds: 30 * 60, severity: 'critical', alerts: [] });
  });
}

/** Why no alert and no panel reads a counter. */
const UNREAD_COUNTERS: Readonly<Record<string, string>> = {
  raftkv_gateway_connections_total: 'counts no failure',
  raftkv_link_sent_messages_total: 'counts no failure',
  raftkv_link_delivered_messages_total: 'counts no failure',
  raftkv_link_sent_bytes_total: 'counts no failure',
  raftkv_link_dropped_messages_total: 'counts only the faults that a user has injected',
  raftkv_etcd_conflicts_total: 'the gateway retries, and counts a command that fails in the end as refused',
};

// `metrics-server.test.ts` checks that the page lists all metrics.
test('an alert or a panel reads each counter, unless the list gives the reason', () => {
  const counters = new Set(
    readProjectText(shippedFile('docs/reference/metrics.md')).match(/raftkv_\w+_total/g),
  );
  const queries = [...RULES, ...DASHBOARD.panels.flatMap(({ targets = [] }) => targets)];
  const unread = [...counters].filter(name => !queries.some(({ expr }) => expr.includes(name)));
  assert.deepEqual(unread.toSorted(), Object.keys(UNREAD_COUNTERS).toSorted());
});

test('the alerts of released versions keep their names', () => {
  const released = `NoLeader NodeUnhealthy HostDown NodeDown HostUnreachable HostWithoutLeader FollowerLagging CrashLoop DiskSlow
    DiskFilling StoreFilling CertificateExpiring CommandsFailing LoginsFailing EtcdAlarm EtcdMemberDown`;
  for (const name of released.split(/\s+/)) assert.ok(ALERT_NAMES.includes(`Raftkv${name}`), name);
});

test('the manual explains each alert, and the table of faults raises each that needs no etcd and no bug', () => {
  const page = readProjectText(shippedFile('docs/operate/monitoring.md'));
  assert.deepEqual(page.match(/Raftkv\w+/g), ALERT_NAMES);
  const ofOwnNodes = ALERT_NAMES.filter(name => !/Etcd|Bug/.test(name));
  assert.deepEqual(new Set(FAULTS.flatMap(({ alerts }) => Object.keys(alerts))), new Set(ofOwnNodes));
});

test.run();
