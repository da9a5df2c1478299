/**
 * Makes three hosts sick, and asks a real Prometheus for the alerts of the shipped rules. Their job also has a healthy second cluster,
 * and a dead target that is not ours.
 *
 * Only the times of the rules are shortened. `alert-rules.test.ts` runs the rules with their real times.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { isLong } from '../../helpers/long-form.ts';
import { eventually, hasProgram, type Server, startServer, workspace } from '../../helpers/serve.ts';
import { enter, isInside } from '../../helpers/servers/host-network.ts';
import { type Prometheus, startPrometheus } from '../../helpers/servers/prometheus.ts';
import { skipFile } from '../../helpers/skip-file.ts';
import { FAULTS, type Fault } from './faults.ts';
import { ALL, MonitoredHosts, targetOf } from './monitored-hosts.ts';
import { ALERT_NAMES, DASHBOARD, MANUAL_SCRAPE_SECONDS, RULES, type Rule } from './shipped-files.ts';

const JOB = 'shop';
const OTHER_CLUSTER = '127.0.0.1:9100';
const STRANGER = '127.0.0.1:9101';
const SECONDS_PER_MINUTE = 2;
const POLL_MS = 200;
/**
 * Grafana's `$__rate_interval` is at least four times the scrape interval of the data source, by default 15 s.
 * This Prometheus scrapes each second, so the window shrinks by the factor of the manual's interval.
 */
const GRAFANA_RATE_SECONDS = 60;

const test = suite('alerts');
let hosts: MonitoredHosts;
let prometheus: Prometheus;
const cleanUps: (() => unknown)[] = [];

/** A critical alert must still outlast an election on a busy machine. */
const shortened = (rule: Rule): Rule => ({
  ...rule,
  expr: rule.expr.replace(/\[(\d+)m\]/g, (_, minutes) => `[${Number(minutes) * SECONDS_PER_MINUTE}s]`),
  ...(rule.for !== undefined && { for: rule.labels?.severity === 'critical' ? '12s' : '1s' }),
});

const labelsOf = async (query: string) => (await prometheus.query(query)).map(({ metric }) => metric);

/** Waits until the query has a result. */
async function until(query: string, meanwhile?: () => unknown): Promise<void> {
  await eventually(query, async () => {
    if ((await labelsOf(query)).length > 0) return true;
    await meanwhile?.();
    return sleep(POLL_MS, undefined);
  }).catch(async (error: Error) => {
    assert.fail(`${error.message}\nalerts: ${JSON.stringify(await labelsOf('ALERTS'))}`);
  });
}

const scraped = () => until(`timestamp(raftkv_build_info{instance="${targetOf(2)}"}) > ${Date.now() / 1000}`);

async function checkTexts(): Promise<void> {
  const { alerts } = await prometheus.api<{ alerts: { annotations: { summary: string } }[] }>('alerts');
  for (const { annotations } of alerts) assert.doesNotMatch(annotations.summary, /[<{]|^ | [ .]/);
}

/** A failed scrape also ends an alert, so all hosts must have answered meanwhile. */
function untilEnded(names: readonly string[]): Promise<void> {
  const answering = `min_over_time(up{instance=~"${ALL.map(targetOf).join('|')}"}[3s])`;
  return until(`sum(${answering}) == ${ALL.length} unless on () ALERTS{alertname=~"${names.join('|')}"}`);
}

/** Such an alert outlasts its fault by the range of its query. The short form waits for these alerts only once, after all faults. */
const hasRange = (name: string): boolean =>
  RULES.some(({ alert, expr }) => alert === name && expr.includes('['));

async function raiseAndEnd({ alerts, begin, repeat, end }: Fault): Promise<void> {
  const selectors = Object.entries(alerts).map(
    ([name, labels]) => `ALERTS{alertname="${name}",alertstate="firing",${labels}}`,
  );
  await hosts.untilAllWork();
  await until(`absent(${selectors.join(' or ')})`);
  await begin?.(hosts);
  try {
    await until(selectors.join(' and on () '), () => repeat?.(hosts, scraped));
    await checkTexts();
  } finally {
    await end?.(hosts);
  }
  await hosts.untilAllWork();
  await untilEnded(isLong ? ALERT_NAMES : Object.keys(alerts).filter(name => !hasRange(name)));
}

test.before(async () => {
  hosts = new MonitoredHosts();
  const other = workspace(1, 5001, ['metrics_port: 9100']);
  cleanUps.push(
    () => other.remove(),
    () => hosts.close(),
  );
  const rules = { groups: [{ name: 'raftkv', rules: RULES.map(shortened) }] };
  prometheus = await startPrometheus(other.folder, rules, {
    [JOB]: [...ALL.map(targetOf), OTHER_CLUSTER, STRANGER],
  });
  cleanUps.push(() => prometheus.stop());
  const onSpawn = (server: Server) => cleanUps.push(() => server.end('SIGKILL'));
  await Promise.all([hosts.open(), startServer([other.config, '--memory'], { onSpawn })]);
});
test.after(async () => {
  for (const cleanUp of cleanUps.toReversed()) await cleanUp();
});

test('a healthy cluster under load has no alert, not even a pending one', async () => {
  const isLoaded = 'count(rate(raftkv_disk_sync_duration_seconds_count[3s] offset 2s) > 0) >= 3';
  await until(`${isLoaded} and on () absent_over_time(ALERTS[3s])`);
});

test('promtool accepts the metrics', async () => {
  const input = await (await fetch(`http://${targetOf(0)}/metrics`)).text();
  const { status, stderr } = spawnSync('promtool', ['check', 'metrics'], { input, encoding: 'utf8' });
  assert.equal(status, 0, stderr);
});

test('the dashboard finds the hosts of one cluster, and each query returns data for its legend', async () => {
  const [own] = await labelsOf(`last_over_time(raftkv_cluster_info{instance="${targetOf(0)}"}[1h])`);
  const values: Record<string, string> = {
    __rate_interval: `${GRAFANA_RATE_SECONDS / MANUAL_SCRAPE_SECONDS}s`,
  };
  const expand = (query: string) =>
    query.replace(/\$(\w+)/g, (_, name: string) => values[name] ?? assert.fail(name));
  for (const { name, query } of DASHBOARD.templating.list.filter(({ type }) => type === 'query')) {
    const [, series = '', label = ''] = /^label_values\((.+), (\w+)\)$/.exec(expand(query)) ?? [];
    const offered = await prometheus.api<string[]>(
      `label/${label}/values?match[]=${encodeURIComponent(series)}`,
    );
    values[name] = offered.filter(value => name === 'instance' || value === own?.[label]).join('|');
  }
  assert.equal(values.instance, ALL.map(targetOf).join('|'));
  for (const { expr, legendFormat } of DASHBOARD.panels.flatMap(({ targets = [] }) => targets)) {
    // The comparison drops NaN.
    const labels = await eventually(expr, async () => (await labelsOf(`(${expand(expr)}) >= 0`))[0]);
    for (const [, label = ''] of legendFormat.matchAll(/\{\{(\w+)\}\}/g)) assert.ok(label in labels, expr);
  }
});

test('a rolling restart raises no critical alert', async () => {
  const startedAtMs = Date.now();
  for (const host of ALL) {
    await hosts.end('SIGTERM', host);
    await until(`up{instance="${targetOf(host)}"} == 0`);
    // The alert is not even pending, so the host could stay down for any time.
    const isDown = `ALERTS{alertname="RaftkvHostDown",instance="${targetOf(host)}"}`;
    await until(`${isDown} unless on () ALERTS{severity="critical"}`);
    await hosts.start(host);
    await hosts.untilAllWork();
  }
  const critical = `ALERTS{severity="critical",alertstate="firing"}[${Date.now() - startedAtMs}ms]`;
  assert.deepEqual(await labelsOf(critical), []);
});

for (const fault of FAULTS.filter(each => isLong || !each.isLong))
  test(`${fault.name} raises ${Object.keys(fault.alerts).join(', ')} while it lasts`, () =>
    raiseAndEnd(fault));

test('no alert remains after the last fault', () => untilEnded(ALERT_NAMES));

test('no rule has failed, or accused a target that is not ours', async () => {
  await until('prometheus_rule_evaluation_failures_total == 0');
  for (const labels of [`instance="${STRANGER}"`, `job!="${JOB}"`])
    assert.deepEqual(await labelsOf(`ALERTS{${labels}}[1h]`), []);
});

if (isInside()) {
  test.run();
} else if (['prometheus', 'promtool', 'openssl'].every(hasProgram)) {
  const outside = suite('alerts in namespaces');
  outside('the tests pass there', () => {
    const ran = enter(fileURLToPath(import.meta.url), 4 * HANG_MS, undefined, 'inherit');
    if (ran === null) process.stdout.write('skipped: needs network namespaces\n');
    else assert.equal(ran.code, 0);
  });
  outside.run();
} else {
  skipFile('alerts');
}
