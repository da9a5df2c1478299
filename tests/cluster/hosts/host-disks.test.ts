/** @module Tests hosts whose disk is full, lost or reverted, or has a wrong `cluster.json`. */
import * as assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { test } from 'uvu';
import { statusText } from '../../../src/cluster/chaos/status-text.ts';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import { healthOf } from '../../../src/ops/metrics/metrics-server.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { inLongForm } from '../../helpers/long-form.ts';
import { eventually, RAFTKV } from '../../helpers/serve.ts';
import { getSurely, putSurely } from '../cluster-helpers.ts';
import { A, B, C, D, Hosts, PORT, withHosts } from './real-hosts.ts';

const SECURED = { linkSecret: 'a secret of tests, long enough' };

const until = (what: string, isDone: () => boolean) => eventually(what, async () => isDone() || undefined);
const says = ({ notices }: Hosts, text: string) =>
  until(text, () => notices.some(notice => notice.includes(text)));

test('a host keeps its node through a lost, damaged or unwritable cluster.json, and a full disk counts for no majority', () =>
  withHosts({}, async hosts => {
    const directory = join(hosts.root, C);
    const file = join(directory, 'cluster.json');
    await putSurely(hosts.at(A), 'key', 'value');
    const flip = (): void =>
      writeFileSync(file, readFileSync(file, 'utf8').replace(/"version": \d/, '"version": 5'));
    for (const [fault, harm] of [
      ['damaged', flip],
      ['missing', () => rmSync(file)],
    ] as const) {
      await hosts.stop(C);
      harm();
      await hosts.start(C, { mustExist: true });
      await says(hosts, `was ${fault}, and is rebuilt`);
      assert.equal(DataDirectory.existing(directory).nodes[0]?.incarnation, 0);
    }

    mkdirSync(`${file}.tmp`);
    await hosts.at(A).addHost(D);
    await says(hosts, 'cannot be written');
    await hosts.stop(C);
    await hosts.start(C);
    assert.equal(await getSurely(hosts.at(C), 'key', 2), 'value');
    rmSync(`${file}.tmp`, { recursive: true });
    await until('the new list', () => DataDirectory.existing(directory).hosts?.hosts.length === 4);

    const rollCall = (host: string, expected: string) =>
      eventually(expected, async () => {
        const result = await hosts
          .at(A)
          .checkHostStop(host)
          .then(() => 'may stop', String);
        return result.includes(expected) || undefined;
      });
    await rollCall(B, 'may stop');
    await hosts.at(C).execute('disk 2 full');
    await rollCall(B, `host ${C} (node 2) did not store a new entry`);
    await rollCall(C, 'may stop');
  }));

inLongForm(test)(
  'a grown first host stops with an old disk, shows a second cluster, and founds none if it is told of the first',
  async () => {
    const hosts = new Hosts({ servers: [A] });
    const [directory, image, existsFile] = [
      join(hosts.root, A),
      join(hosts.root, 'image'),
      join(hosts.root, 'exists'),
    ];
    const startOthers = () => Promise.all([B, C].map(host => hosts.start(host, { ...SECURED, join: A })));
    const wipe = async (): Promise<void> => {
      await hosts.stop(A, B, C);
      rmSync(directory, { recursive: true });
    };
    try {
      await putSurely(await hosts.start(A, { ...SECURED, existsFile }), 'key', 'value');
      await hosts.stop(A);
      cpSync(directory, image, { recursive: true });
      await hosts.start(A, SECURED);
      for (const host of [B, C]) await hosts.at(A).addHost(host);
      await startOthers();
      await putSurely(hosts.at(A), 'grown', 'yes');

      await wipe();
      cpSync(image, directory, { recursive: true });
      await hosts.start(A, SECURED);
      await startOthers();
      await says(hosts, 'the data of this host is older than the addition of');
      await hosts.at(A).ended;

      await wipe();
      await hosts.start(A, SECURED);
      await startOthers();
      for (const [host, isHealthy] of [
        [A, false],
        [B, true],
      ] as const) {
        const status = await hosts
          .at(host)
          .waitFor(now => now.otherClusters !== undefined && healthOf(now, host).isHealthy === isHealthy, {
            timeoutMs: HANG_MS,
          });
        assert.equal(healthOf(status, host).facts.status, 'two-clusters');
        assert.match(statusText(status), /^two clusters: another cluster/m);
      }
      const backup = join(hosts.root, 'backup');
      const saved = promisify(execFile)(process.execPath, [
        RAFTKV,
        'backup',
        backup,
        '--connect',
        `${A}:${PORT}`,
      ]);
      await assert.rejects(saved, { code: 1, stderr: /two clusters.*may be the wrong one/s });
      assert.ok(existsSync(backup));

      await wipe();
      await assert.rejects(hosts.start(A, { existsFile }), /it must exist/);
      const joined = hosts.start(A, { ...SECURED, existsFile });
      await says(hosts, `the cluster exists according to ${existsFile}`);
      await startOthers();
      assert.equal(await getSurely(await joined, 'key', 0), 'value');
    } finally {
      await hosts.close();
    }
  },
);

inLongForm(test)('a node that is damaged twice while its host runs gets a new incarnation each time', () =>
  withHosts({}, async hosts => {
    const directory = join(hosts.root, C);
    const count = (text: string): number => hosts.notices.filter(notice => notice.includes(text)).length;
    for (const round of [1, 2]) {
      await hosts.at(C).kill(2);
      rmSync(join(directory, 'node-2', 'meta'));
      await hosts.at(C).execute('try revive 2');
      await until('the rebuild', () => count('votes again') === round || count('is being rebuilt') > round);
      assert.equal(DataDirectory.existing(directory).nodes[0]?.incarnation, round);
    }
  }),
);

test.run();
