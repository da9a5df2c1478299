/** @module Plays invented histories of targets to the unchanged rules in promtool. */
import * as assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RULE_FILE } from './shipped-files.ts';

/** The values of each series, in the notation of promtool. The key is the name and the labels, without those of the target. */
export type Target = Readonly<Record<string, string>>;

/** Returns a value for each character of the history. A character without a value ends the series. */
export const valuesOf = (history: string, values: Readonly<Record<string, number>>): string =>
  Array.from(history, state => values[state] ?? 'stale').join(' ');

/** Returns a counter that grows by `step` at each of the `states`. */
export function counterOf(history: string, states: RegExp, step = 1): string {
  let total = 0;
  return Array.from(history, state => (total += states.test(state) ? step : 0)).join(' ');
}

/**
 * The history has a character for each scrape. `A`, `B`: the target serves in that cluster. `a`: it is in cluster A, and knows no leader.
 * `o`: it serves without an id. `s`: it is starting. `-`: it is down. A space: Prometheus does not scrape it.
 * `e`: it is a gateway of a healthy etcd. `f`: that etcd is full. `m`: a member of it is down.
 */
export function targetOf(history: string): Target {
  const serving = { A: 1, B: 1, o: 1, e: 1, f: 1, m: 1 };
  const starts = counterOf(history, /-/).split(' ');
  return {
    up: valuesOf(history, { ...serving, a: 1, s: 1, '-': 0 }),
    process_start_time_seconds: starts
      .map((start, at) => (/[- ]/.test(history[at] ?? '') ? 'stale' : start))
      .join(' '),
    raftkv_has_leader: valuesOf(history, { ...serving, a: 0, s: 0 }),
    raftkv_etcd_alarms: valuesOf(history, { e: 0, f: 1, m: 0 }),
    raftkv_etcd_member_up: valuesOf(history, { e: 1, f: 1, m: 0 }),
    'raftkv_cluster_info cluster_id="A"': valuesOf(history, { A: 1, a: 1 }),
    'raftkv_cluster_info cluster_id="B"': valuesOf(history, { B: 1 }),
  };
}

/** The alerts, without their prefix, that have fired in the last `withinSeconds` before `atSeconds`. Default: those that fire then. */
export interface Expected {
  readonly atSeconds: number;
  readonly withinSeconds?: number;
  readonly severity?: 'critical';
  readonly alerts: readonly string[];
}

function queryOf({ atSeconds, withinSeconds, severity, alerts }: Expected) {
  const firing = `ALERTS{alertstate="firing",severity=~"${severity ?? '.*'}"}`;
  const series = withinSeconds === undefined ? firing : `last_over_time(${firing}[${withinSeconds}s])`;
  return {
    expr: `group by (alertname) (${series})`,
    eval_time: `${atSeconds}s`,
    exp_samples: alerts.map(alert => ({ labels: `{alertname="Raftkv${alert}"}`, value: 1 })),
  };
}

export function assertAlerts(
  targets: readonly Target[],
  scrapeSeconds: number,
  ...expected: readonly Expected[]
): void {
  const input = targets.flatMap((target, instance) =>
    Object.entries(target).map(([key, values]) => {
      const [name, labels = ''] = key.split(' ');
      return { series: `${name}{job="any",instance="${instance}",${labels}}`, values };
    }),
  );
  const interval = `${scrapeSeconds}s`;
  const tests = [{ interval, input_series: input, promql_expr_test: expected.map(queryOf) }];
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-rules-'));
  const file = { rule_files: [RULE_FILE], evaluation_interval: interval, tests };
  writeFileSync(join(folder, 'test.yml'), JSON.stringify(file));
  const ran = spawnSync('promtool', ['test', 'rules', 'test.yml'], { cwd: folder, encoding: 'utf8' });
  rmSync(folder, { recursive: true });
  assert.equal(ran.status, 0, ran.stdout + ran.stderr);
}
