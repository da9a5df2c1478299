/** Tests which configs may change the hosts of a cluster that they do not name. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseConfig } from '../../../src/base/config/parse-config.ts';
import { type ConfigSource, isSameCluster } from '../../../src/ops/deploy/same-cluster.ts';

const source = (servers: string, secret: string, password: string): ConfigSource => ({
  config: parseConfig(`servers: ${servers}\nlink_secret_file: secret\npassword_file: password`),
  read: async name => Buffer.from(name === 'secret' ? `${secret}\n` : `# of the admin\n${password}\n`),
});
const DEPLOYED = source('a b', 'secret', 'password');

for (const [name, own, namesMember, isSame] of [
  ['the first config, after all its servers have left', source('a b', 'secret', 'new'), false, true],
  ['a step of a rotation', source('a b', 'new\naccept: secret', 'new'), true, true],
  ['fewer servers with the same secrets', source('b', 'secret', 'password'), true, true],
  ['the same servers with another link secret', source('a b', 'other', 'password'), true, false],
  ['a checkout without the link secret', source('a b', '', 'password'), true, false],
  ['a trial on a member, with a shared link secret', source('b', 'secret', 'trial'), true, false],
  ['a trial on a removed host, with all secrets', source('b', 'secret', 'password'), false, false],
] as const) {
  test(`${name} is ${isSame ? 'the same' : 'another'} cluster`, async () => {
    assert.is(await isSameCluster(own, DEPLOYED, namesMember), isSame);
  });
}

test.run();
