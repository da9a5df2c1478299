/** @module Tests that libraries keep their promises with fifty callers at two nodes, while the third node leads and is killed. */
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import { freePorts } from '../../helpers/free-ports.ts';
import { PASSWORD, ProgramCluster } from '../../helpers/program-cluster.ts';
import { Callers } from './callers.ts';
import { PROMISES } from './promises.ts';

const cluster = new ProgramCluster(await freePorts(10));

test.before(() => cluster.start());
test.after(() => cluster.end());

for (const [promise, check] of Object.entries(PROMISES)) {
  test(`${promise}, while the leader dies`, async () => {
    const killed = await cluster.leader();
    await cluster.whileLeaderDies(async (...nodes) => {
      const ports = nodes.map(node => cluster.portOf(node));
      let hasNewLeader = false;
      // The checks follow each other without a pause, so that the kill interrupts one of them.
      const watch = async (): Promise<void> => {
        while ((await cluster.leader()) === killed) await sleep(50);
        hasNewLeader = true;
      };
      const work = async (): Promise<void> => {
        for (let round = 0; !hasNewLeader; round++) {
          await using callers = new Callers(
            { ports, password: PASSWORD, replicas: 1, keepsLeader: false },
            round % 2 === 1,
          );
          await check(callers);
        }
      };
      await Promise.all([watch(), work()]);
    });
  });
}

test.run();
