/** @module Compares the right replies of the drills and the races with those of real servers. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { connect } from '../../src/base/client/connection.ts';
import { LoadRandom } from '../../src/base/load-random.ts';
import { DATA_FORMS } from '../../src/harness/conversations/data-source.ts';
import { pause } from '../../src/harness/pause.ts';
import { ConnectionPool } from '../../src/harness/probes/connection-pool.ts';
import { Probe } from '../../src/harness/probes/probe.ts';
import { playDrill, turnsOf } from '../../src/harness/probes/races/play-race.ts';
import { RACES } from '../../src/harness/probes/races/race-table.ts';
import { DRILLS, runInTurn, runText } from '../../src/harness/probes/races/right-replies.ts';
import { listOf } from '../../src/harness/probes/scene.ts';
import { RAFTKV } from '../../src/harness/probes/store-traits.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { isRedisInstalled, RedisProcess } from '../store/kv/redis-process.ts';

const RUNS = [...DRILLS, ...RACES.flatMap(turnsOf).map(runInTurn)];

/** Returns the rows as the server would have them, if they differ. */
async function differences(port: number): Promise<readonly string[]> {
  const pool = new ConnectionPool((_, timeoutMs) => connect({ host: '127.0.0.1', port, timeoutMs }), HANG_MS);
  const site = {
    nodes: 1,
    store: RAFTKV,
    workloads: [],
    pool,
    sleep: pause,
    nowNs: () => 0,
    isStopping: () => false,
  };
  const rows = new Set<string>();
  for (const [at, run] of RUNS.entries()) {
    const probe = new Probe('race', `run${at}`, site, new LoadRandom(at));
    await playDrill(probe, run, 1);
    await probe.end();
    const row = runText({ lines: run.lines, replies: listOf(probe.operations[0]?.output) });
    if (row !== runText(run)) rows.add(row);
  }
  pool.close();
  return [...rows];
}

const PORT = await freePorts(1);

for (const version of [7, 8, 'valkey'] as const) {
  const name = version === 'valkey' ? 'Valkey' : `Redis ${version}`;
  if (!isRedisInstalled(version)) process.stdout.write(`skipped: needs ${name}, which is not installed\n`);
  (isRedisInstalled(version) ? test : test.skip)(`${name} gives the right replies`, async () => {
    const redis = await RedisProcess.start(PORT, version, ['--bind', '127.0.0.1']);
    const rows = await differences(PORT).finally(() => redis.stop());
    // Redis 7.0 lacks the TTLs of fields, and a failed run has no replies.
    const wrong = rows.filter(
      row => version !== 7 || !row.includes('HEXPIRE k 600 FIELDS 2 x z → undefined'),
    );
    // uvu would change the backslashes in the text of an error.
    for (const row of wrong) process.stdout.write(`${row}\n`);
    assert.equal(wrong.length, 0, 'the server has these replies in the rows above');
  });
}

test('the drills and the races have each command that the conversations draw', () => {
  const names = new Set(RUNS.flatMap(({ lines }) => lines.map(line => line.split(' ')[0])));
  const drawn = DATA_FORMS.flatMap(form => form.split(' ')[0]?.split('|'));
  assert.deepEqual(
    drawn.filter(name => !names.has(name)),
    [],
  );
});

test.run();
