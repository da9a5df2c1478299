/**
 * Runs the gateway tests with a real etcd. Redis itself and three Redis clients must see no difference. Tests that inspect the memory
 * engine or use functions that etcd does not offer are left out.
 *
 * @module
 */
import { suite } from 'uvu';
import { hasEtcd } from '../../helpers/servers/etcd-members.ts';

if (hasEtcd) {
  await import('./etcd-gateway-suites.ts');
} else {
  const test = suite('the gateway tests on etcd');
  process.stdout.write('skipped: needs etcd\n');
  test.skip('there is no etcd on this machine', () => undefined);
  test.run();
}
