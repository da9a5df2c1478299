/** Provokes errors of a real cluster, and looks each of them up in the reference of the library. */
import { rejects } from 'node:assert/strict';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../../src/base/config/load-config.ts';
import { ControlError, startCluster } from '../../../src/index.ts';
import { readProjectText } from '../../helpers/project-text.ts';

const SECTIONS = readProjectText(shippedFile('docs/reference/library.md')).split('\n#### ');

async function assertDocumented(calls: Readonly<Record<string, () => Promise<unknown>>>): Promise<void> {
  for (const [method, call] of Object.entries(calls)) {
    const thrown = await call().then(
      () => 'no error',
      (error: Error) => (error instanceof ControlError ? `\`${error.code}\`` : error.name),
    );
    const section = SECTIONS.find(text => text.startsWith(`Cluster.${method}\n`)) ?? '';
    assert.match(/^\*\*Errors:.*/m.exec(section)?.[0] ?? '', thrown, `${method}: ${thrown}`);
  }
}

test('the reference names the errors for a wrong value, an unknown node, a dead node and a stopped cluster', async () => {
  const cluster = await startCluster({ nodes: 1, threads: 'one', gateway: false });
  const callsAt = (node: number) => ({
    command: () => cluster.command(['GET', 'a'], node),
    kill: () => cluster.kill(node),
    pause: () => cluster.pause(node),
    resume: () => cluster.resume(node),
    snapshot: () => cluster.snapshot(node),
    debug: () => cluster.debug('log', node),
  });
  try {
    await assertDocumented({
      ...callsAt(9),
      revive: () => cluster.revive(0),
      addNode: () => cluster.addNode(0),
      removeNode: () => cluster.removeNode(0),
      transferLeadership: () => cluster.transferLeadership(9),
      setMatrix: () => cluster.setMatrix([]),
      setClock: () => cluster.setClock(0, 0, 101),
      setSpeed: () => cluster.setSpeed(2),
      findings: () => cluster.findings(),
    });
    await cluster.kill(0);
    await assertDocumented(callsAt(0));
  } finally {
    await cluster.stop();
  }
  await assertDocumented({
    status: () => cluster.status(),
    execute: () => cluster.execute('status'),
    heal: () => cluster.heal(),
    partition: () => cluster.partition([[0]]),
    waitForLeader: () => cluster.waitForLeader(),
  });
});

test('a file in place of the data directory is named as such', () =>
  rejects(startCluster({ nodes: 1, gateway: false, dataDirectory: shippedFile('matrix') }), {
    code: 'directory-unusable',
    message: /it is no directory/,
  }));

test.run();
