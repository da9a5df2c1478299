/** Tests a host without data that hears of two clusters, as after a restore. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.ts';
import { firstResidences } from '../../../src/cluster/data/residence.ts';
import { HostCluster } from '../../../src/cluster/hosts/host-cluster.ts';
import { realSurroundings } from '../../../src/cluster/hosts/host-surroundings.ts';
import { type HostIdentity, refusalOf } from '../../../src/cluster/hosts/identity.ts';
import { configuredHosts, withNodes } from '../../../src/cluster/hosts/next-host-list.ts';
import { namesOf } from '../../../src/store/kv/host-list.ts';

const configOf = (servers: readonly string[]) => ({ ...DEFAULT_CONFIG, servers, nodesPerServer: 1 });

const emptyHost = (): HostCluster =>
  new HostCluster({
    self: 'empty',
    config: configOf(['empty']),
    isJoining: true,
    member: 'restored',
    surroundings: realSurroundings(null),
  });

function memberOf(
  clusterId: string,
  host: string,
  servers: readonly string[],
  version: number,
): HostIdentity {
  const first = configuredHosts(configOf(servers));
  const hosts = { ...withNodes(first, firstResidences(first), () => 'founder'), version };
  return { ...emptyHost().identity(), host, clusterId, level: 9, hosts };
}

const STALE = memberOf('old', 'stale', ['stale', 'empty'], 7);
const RESTORED = memberOf('new', 'restored', ['stale', 'empty', 'restored'], 1);

test('the list of the host that --join names replaces that of another cluster', () => {
  const host = emptyHost();
  host.receive(STALE);
  host.learnFrom(RESTORED);
  assert.equal(namesOf(host.list), ['stale', 'empty', 'restored']);
});

test('a list of another cluster does not make a member a removed host', () => {
  const host = emptyHost();
  host.receive(STALE);
  const refusal = refusalOf(RESTORED, { own: host.identity(), peers: ['stale'], instanceOf: () => null });
  assert.is(refusal?.code, 'unknown-host');
});

test('the host waits, and names both clusters as the reason', () => {
  const host = emptyHost();
  host.receive(STALE);
  host.receive(RESTORED);
  assert.is(host.founded, null);
  assert.match(host.waitingText ?? '', 'different clusters (stale: old; restored: new)');
});

test.run();
