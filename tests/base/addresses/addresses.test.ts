/** Tests the parsing of addresses and the addresses that a host name has on this machine. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseHostPort } from '../../../src/base/addresses/host-port.ts';
import {
  isLoopback,
  listenAddresses,
  unreachableName,
} from '../../../src/base/addresses/listen-addresses.ts';
import {
  controlEndpointsOf,
  DEFAULT_CONFIG,
  linkPortOf,
  nodeAddress,
} from '../../../src/base/config/cluster-config.ts';

const test = suite('addresses');

test('HOST:PORT, with an IPv6 address in brackets', () => {
  assert.equal(parseHostPort('db1:5001'), { host: 'db1', port: 5001 });
  assert.equal(parseHostPort('[::1]:5001'), { host: '::1', port: 5001 });
  assert.equal(parseHostPort('::1:5001'), { host: '::1', port: 5001 });
  assert.equal(parseHostPort('[fe80::1%eth0]:80'), { host: 'fe80::1%eth0', port: 80 });
  for (const wrong of ['db1', ':5001', 'db1:', 'db1:0', 'db1:65536', '[::1]', '[]:5001', '::1', '']) {
    assert.is(parseHostPort(wrong), null, wrong);
  }
});

test('an address stands for itself, and localhost for both of its own', async () => {
  assert.equal(await listenAddresses('10.0.0.1'), ['10.0.0.1']);
  assert.equal(await listenAddresses('localhost'), ['127.0.0.1', '::1']);
  assert.equal(await listenAddresses('no-such-host.invalid'), ['no-such-host.invalid']);
});

test('a machine whose own name is loopback is told so; addresses and localhost are meant as they are', async () => {
  for (const host of ['127.0.1.1', '10.0.0.1', 'localhost'])
    assert.is(await unreachableName(host), null, host);
  const name = 'ip6-loopback';
  const [address = ''] = await listenAddresses(name);
  if (isLoopback(address))
    assert.match((await unreachableName(name)) ?? '', /ip6-loopback is ::1 .*\/etc\/hosts/);
  else process.stdout.write('/etc/hosts has no second name for loopback: not tried\n');
});

test('ports that follow from port_start exist, however high it is', () => {
  const servers = ['a', 'b'];
  for (const portStart of [5001, 50_000, 55_000, 55_536, 60_000, 65_500]) {
    const config = { ...DEFAULT_CONFIG, servers, portStart, nodesPerServer: 2 };
    const moved = nodeAddress(config, 3, 'a').port;
    const ports = [linkPortOf(config), controlEndpointsOf(config)[0]?.port ?? 0, moved];
    assert.ok(
      ports.every(port => port > 0 && port <= 65_535),
      `${portStart}: ${ports}`,
    );
    assert.is(new Set([...ports, portStart, portStart + 1]).size, 5, `${portStart}: ${ports}`);
  }
});

test.run();
