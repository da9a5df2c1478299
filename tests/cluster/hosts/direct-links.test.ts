/** Tests the direct links between hosts with real threads, sockets and certificates. */

import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { DirectSockets } from '../../../src/cluster/hosts/direct-sockets.ts';
import { DEFAULT_LINK_TIMES } from '../../../src/cluster/hosts/link-connection.ts';
import { createForwardingTable, ForwardingTable } from '../../../src/cluster/router/forwarding-table.ts';
import type { SocketSettings } from '../../../src/cluster/router/node-sockets.ts';
import { nodeIndex } from '../../../src/store/node/peer-id.ts';
import { MESSAGE_KINDS, type MessageKind } from '../../../src/store/node/wire/frame.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { inLongForm } from '../../helpers/long-form.ts';
import { eventually, hasProgram } from '../../helpers/serve.ts';
import { Authority, pemOf } from '../../helpers/servers/certificates.ts';
import { A, B, C, Hosts } from './real-hosts.ts';

const until = (what: string, holds: () => boolean | Promise<boolean>) =>
  eventually(what, async () => (await holds()) || undefined);

const block = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

async function endOf(node: number, tls: SocketSettings['tls']) {
  const forwarding = createForwardingTable();
  const table = new ForwardingTable(forwarding);
  for (const each of [0, 1, 2]) {
    table.admit(each, each + 1);
    table.set(node, each, each + 1);
  }
  const received: Uint8Array[] = [];
  const sockets = new DirectSockets({
    node,
    forwarding,
    receive: ({ body }) => void received.push(body),
    onUnreached: () => {},
  });
  const own = { node, host: '127.0.0.1', run: `run ${node}`, generation: node + 1 };
  const port = await sockets.listen({
    ...own,
    port: 0,
    secret: Buffer.alloc(0),
    acceptedSecrets: [],
    tls,
    silenceMs: DEFAULT_LINK_TIMES.silenceMs,
  });
  /** Sends to node 2. */
  const send = (kind: MessageKind = 'RequestVote', body = new Uint8Array(1)): boolean =>
    sockets.forward({
      from: nodeIndex(node),
      to: nodeIndex(2),
      kinds: [MESSAGE_KINDS.indexOf(kind)],
      ends: [body.length],
      body,
    });
  return { sockets, received, send, run: { ...own, port } };
}

type End = Awaited<ReturnType<typeof endOf>>;

async function withEnds(ends: readonly End[], use: () => Promise<void>): Promise<void> {
  try {
    for (const end of ends)
      end.sockets.setRemoteRuns(ends.filter(other => other !== end).map(({ run }) => run));
    await use();
  } finally {
    for (const { sockets } of ends) sockets.close();
  }
}

test('a large frame arrives whole, a full queue refuses frames, and a blocked thread leaves its frames to the router', async () => {
  const [sender, receiver] = [await endOf(0, null), await endOf(2, null)];
  await withEnds([sender, receiver], async () => {
    const body = new Uint8Array(1024 * 1024).map((_, at) => at % 251);
    await until('the link', () => sender.send('AppendEntries', body));
    await until('the frame', () => receiver.received.length > 0);
    assert.ok(Buffer.from(body).equals(receiver.received[0] ?? Buffer.alloc(0)));
    block(DEFAULT_LINK_TIMES.silenceMs * 0.6);
    assert.is(sender.send(), false);
    await until('the link again', () => sender.send());
    assert.ok(Array.from({ length: 200 }, () => sender.send('AppendEntries', body)).includes(false));
  });
});

const withOpenssl = hasProgram('openssl') ? test : test.skip;

withOpenssl(
  'a certificate must name its host, and no heartbeat waits in the TLS socket of a blocked thread',
  async () => {
    const authority = new Authority();
    const tlsOf = (name: string, host: string) => ({
      ca: authority.ca,
      ...pemOf(authority.issue(name, [`IP:${host}`])),
    });
    const [right, wrong] = [tlsOf('right', '127.0.0.1'), tlsOf('wrong', '127.0.0.9')];
    authority.remove();
    const [misnamed, sender, receiver] = [
      await endOf(0, wrong),
      await endOf(1, right),
      await endOf(2, right),
    ];
    await withEnds([misnamed, sender, receiver], async () => {
      await until('some frames', () => {
        assert.is(misnamed.send(), false);
        return sender.send() && receiver.received.length >= 3;
      });
      assert.equal(receiver.sockets.linked, [1]);
      block(50);
      assert.is(sender.send(), false);
    });
  },
);

test('nodes link directly, obey the matrix, and link again after a restart and a pause, beside a host without direct links', async () => {
  const hosts = new Hosts({});
  const run = async (line: string): Promise<string> => {
    const { kind, text } = await hosts.at(A).execute(line);
    assert.is(kind, 'done', `${line}: ${text}`);
    return text;
  };
  const links = (wanted: string) =>
    until(`direct links to [${wanted}]`, async () => {
      await run('try transfer 0');
      return String(JSON.parse(await run('debug direct 0'))) === wanted;
    });
  try {
    await Promise.all(
      [A, B, C].map(host =>
        hosts.start(host, { threads: 'many', config: host === C ? { directPort: null } : {} }),
      ),
    );
    await links('1');
    for (const [fault, repair] of [
      ['kill 1', 'revive 1'],
      ['pause 1', 'resume 1'],
    ] as const) {
      await run(fault);
      await links('');
      await run(repair);
      await links('1');
    }
    for (const line of [
      'kill 2',
      'wait until available',
      'cut 0 1',
      'expect unavailable',
      'heal',
      'wait until available',
    ])
      await run(line);
  } finally {
    await hosts.close();
  }
});

inLongForm(test)('a host says that its direct port is taken, and serves without it', async () => {
  const directPort = await freePorts(3);
  const occupant = createServer().listen(directPort, A);
  await once(occupant, 'listening');
  const hosts = new Hosts({ directPort });
  try {
    await Promise.all([hosts.start(A, { threads: 'many' }), hosts.start(B), hosts.start(C)]);
    await until('the notice', () =>
      hosts.notices.some(text => text.includes(`port ${directPort} is in use`)),
    );
    assert.is((await hosts.at(A).execute('wait until available')).kind, 'done');
  } finally {
    occupant.close();
    await hosts.close();
  }
});

test('a node dials the addresses that its host knows, if DNS does not know the name', async () => {
  const { sockets, send } = await endOf(0, null);
  let isDialled = false;
  const server = createServer(socket => {
    isDialled = true;
    socket.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    const { port } = server.address() as AddressInfo;
    // The resolver of the system rejects an empty label without a query.
    const [host, addresses] = ['no..name', [{ address: '127.0.0.1', family: 4 }]];
    sockets.setRemoteRuns([{ node: 2, run: 'run 2', generation: 3, host, port, addresses }]);
    send();
    await until('a connection', () => isDialled);
  } finally {
    sockets.close();
    server.close();
  }
});

test.run();
