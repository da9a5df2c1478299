/** @module Runs the unchanged rules in promtool, with a scrape each minute, through histories that would take hours. */
import * as assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import { shippedFile } from '../../../src/base/config/load-config.js';
import { readProjectText } from '../../helpers/project-text.js';
import { hasProgram } from '../../helpers/serve.js';
import { FAULTS } from './faults.js';
import { ALERT_NAMES, RULE_FILE } from './shipped-files.js';

const test = suite('alert rules');
const withPromtool = hasProgram('promtool') ? test : test.skip;

/**
 * Each history has a character for each minute of a target. `A`, `B`: it serves in that cluster. `o`: it serves without an id.
 * `s`: it is starting. `-`: it is down. A space: Prometheus does not scrape it.
 * `e`: it is a gateway of a healthy etcd. `f`: that etcd is full. `m`: a member of it is down.
 */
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
];

function seriesOf(history: string, instance: number) {
  const series = (name: string, labels: string, values: Record<string, number>) => ({
    series: `${name}{job="any",instance="${instance}",${labels}}`,
    values: Array.from(history, state => values[state] ?? 'stale').join(' '),
  });
  const serving = { A: 1, B: 1, o: 1, e: 1, f: 1, m: 1 };
  return [
    series('up', '', { ...serving, s: 1, '-': 0 }),
    series('raftkv_has_leader', '', { ...serving, s: 0 }),
    series('raftkv_etcd_alarms', '', { e: 0, f: 1, m: 0 }),
    series('raftkv_etcd_member_up', '', { e: 1, f: 1, m: 0 }),
    ...['A', 'B'].map(id => series('raftkv_cluster_info', `cluster_id="${id}"`, { [id]: 1 })),
  ];
}

for (const [name, targets, firing] of HISTORIES) {
  withPromtool(`${name}: ${firing.join(', ') || 'no alert'}`, () => {
    const expected = {
      expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
      eval_time: `${(targets[0] ?? '').length - 1}m`,
      exp_samples: firing.map(alert => ({ labels: `{alertname="Raftkv${alert}"}`, value: 1 })),
    };
    const tests = [{ interval: '1m', input_series: targets.flatMap(seriesOf), promql_expr_test: [expected] }];
    const folder = mkdtempSync(join(tmpdir(), 'raftkv-rules-'));
    writeFileSync(join(folder, 'test.yml'), JSON.stringify({ rule_files: [RULE_FILE], tests }));
    const ran = spawnSync('promtool', ['test', 'rules', 'test.yml'], { cwd: folder, encoding: 'utf8' });
    rmSync(folder, { recursive: true });
    assert.equal(ran.status, 0, ran.stdout + ran.stderr);
  });
}

test('the manual explains each alert, and the table of faults raises each that needs no etcd', () => {
  const page = readProjectText(shippedFile('docs/operate/monitoring.md'));
  assert.deepEqual(page.match(/Raftkv\w+/g), ALERT_NAMES);
  const ofOwnNodes = ALERT_NAMES.filter(name => !name.includes('Etcd'));
  assert.deepEqual(new Set(FAULTS.flatMap(({ alerts }) => Object.keys(alerts))), new Set(ofOwnNodes));
});

test.run();
