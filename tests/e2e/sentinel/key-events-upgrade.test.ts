/**
 * Upgrades three hosts from 0.17.0 one by one, under a subscriber of key events.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { KEY_EVENTS_LEVEL } from '../../../src/store/kv/level.ts';
import { RawClient, until } from '../../cluster/gateway/helpers.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { releasedBuild } from '../../helpers/released-build.ts';
import { RELEASES } from '../../helpers/releases.ts';
import { LASTING_LEADER, PATIENT_REQUESTS } from '../../helpers/serve.ts';
import { ALL, ThreeHosts } from '../three-hosts.ts';

const released = releasedBuild(RELEASES.find(({ version }) => version === '0.17.0')?.commit ?? '');
if (released === null) process.stdout.write('skipped: needs the git history\n');

(released === null ? test.skip : test)(
  "a subscriber keeps its node's setting while the level rises",
  async () => {
    const port = await freePorts(10);
    const hosts = new ThreeHosts(port, [...LASTING_LEADER, PATIENT_REQUESTS]);
    try {
      for (const host of ALL) hosts.launch(host, host === 0 ? undefined : (released ?? ''));
      await hosts.settle();
      assert.is(await hosts.ask(0, 'CONFIG', 'SET', 'notify-keyspace-events', 'Ex'), 'OK');
      using subscriber = await RawClient.open(port);
      subscriber.command('PSUBSCRIBE', '*:*');
      await until('the subscription', () => subscriber.received.endsWith(':1\r\n'));
      const hearsOf = async (key: string): Promise<void> => {
        await hosts.until('the write', async () => (await hosts.ask(0, 'SET', key, 'v', 'PX', '1')) === 'OK');
        await until(`the expiry of ${key}`, () => subscriber.received.includes(key));
      };
      for (const host of [1, 2]) {
        await hearsOf(`before-${host}`);
        await hosts.end([host], 'SIGTERM');
        hosts.launch(host);
        await hosts.settle();
      }
      await hosts.until(
        'the new level',
        async () => ((await hosts.status(0))?.level ?? 0) >= KEY_EVENTS_LEVEL,
      );
      await hearsOf('afterwards');
      assert.equal([...new Set(subscriber.received.match(/__key\S+/g))], ['__keyevent@0__:expired']);
    } finally {
      await hosts.close();
    }
  },
);

test.run();
