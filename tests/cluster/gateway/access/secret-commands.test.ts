/** @module Tests each command that takes a password against MONITOR, the slow log, the recorded calls and the prompt's history. */
import * as assert from 'node:assert/strict';
import { inspect } from 'node:util';
import { test } from 'uvu';
import { connect } from '../../../../src/base/client/index.ts';
import { holdsSecret } from '../../../../src/base/text/secrets.ts';
import { AskedCalls } from '../../../../src/cluster/gateway/record/asked-calls.ts';
import { CallJournal } from '../../../../src/cluster/gateway/record/call-journal.ts';
import { error, QUEUED, type Reply } from '../../../../src/store/kv/replies/reply.ts';
import { HANG_MS } from '../../../helpers/hang-limit.ts';
import { RawClient, startGateway, until } from '../helpers.ts';

const LINES = [
  'AUTH ann hunter2',
  'hello 2 auth ann hunter2',
  'ACL SETUSER ann on >hunter2',
  'CONFIG SET requirepass hunter2',
  'CONFIG SET tls-key-file-pass hunter2',
  'MIGRATE localhost 1 k 0 1 AUTH hunter2',
  `MIGRATE localhost 1 k 0 1 AUTH2 ann it's-hunter2${'x'.repeat(200)}`,
  'SENTINEL SET main auth-pass hunter2',
  'SENTINEL CONFIG SET sentinel-pass hunter2',
];

test('no output shows a password, also from inside another command, and data stays visible', async () => {
  let record = '';
  const { port, gateway } = await startGateway({
    reportCalls: reports => {
      record += JSON.stringify(reports);
    },
  });
  gateway.clients.recordCalls(true);
  const monitor = await RawClient.open(port);
  const client = await connect({ host: '127.0.0.1', port, timeoutMs: HANG_MS });
  try {
    monitor.command('MONITOR');
    await monitor.expect('+OK\r\n');
    await client.command(['CONFIG', 'SET', 'slowlog-log-slower-than', '0']);
    for (const line of LINES) {
      assert.ok(holdsSecret(line), line);
      for (const wrapper of ['', 'CHAOS as worker redis ', 'RAFT.ONCE 1 1 ', 'COMMAND GETKEYS '])
        await client.execute((wrapper + line).split(' '));
      await client.execute(['CHAOS', `as worker ${line}`]);
      await client.execute(['CHAOS', `${line} ${'x'.repeat(5_000)}`]);
    }
    await client.execute(['CHAOS', 'put', 'author', 'x'.repeat(5_000)]);
    for (const line of ['ACL WHOAMI', 'acl getuser ann', 'ACL SETUSR ann >hunter2'])
      await client.execute(line.split(' '));
    const slow = await client.command(['SLOWLOG', 'GET', '-1']);
    await client.command(['SET', 'auth', 'visible']);
    await until('the last command', () => [record, monitor.received].every(text => text.includes('visible')));
    assert.equal(
      /.{0,90}hunter2/.exec(record + monitor.received + inspect(slow, { depth: 9 }))?.[0],
      undefined,
    );
    assert.match(monitor.received, /"ACL" "WHOAMI".*"acl" "getuser" "ann"/s);
    assert.match(monitor.received, /"CHAOS" "put" "author"/);
    assert.match(record, /unknown command 'MIGRATE', with args beginning with: \*{3}"/);
  } finally {
    monitor.close();
    client.close();
    await gateway.close();
  }
});

test('the record hides the passwords in the replies of another server, also inside EXEC', () => {
  const told: unknown[] = [];
  const journal = new CallJournal(0, reports => told.push(...reports));
  const calls = new AskedCalls(journal, { id: 1, name: '', address: '', user: null, database: 0 });
  const settings = ['port', '6379', 'requirepass', 'hunter2'];
  const replies: readonly (readonly [string, Reply])[] = [
    ['config get *', settings],
    ['acl setuser ann <hunter2', QUEUED],
    ['config get *', QUEUED],
    ['get k', QUEUED],
    ['exec', [error("ERR Error in ACL SETUSER modifier '<hunter2': unknown"), settings, "it's data"]],
  ];
  for (const [line] of replies) calls.ask(line.split(' '));
  for (const [, reply] of replies) calls.answer(reply, { isDelivered: true, instead: null, fault: null });
  journal.flush();
  assert.doesNotMatch(JSON.stringify(told), /hunter2/);
  assert.match(JSON.stringify(told), /6379.*it's data/);
});

test.run();
