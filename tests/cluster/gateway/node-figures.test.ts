/**
 * Tests the reports of a node about its memory and about slow commands.
 *
 * @module
 */
import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { inMemoryOnly, startGateway, type TestGateway, until } from './helpers.ts';

const test = suite('figures of a node');
const inMemory = inMemoryOnly(test);

let server: TestGateway;
let client: Redis;

test.before.each(async () => {
  server = await startGateway({ dataBytes: () => 1000 });
  client = new Redis({ port: server.port, host: '127.0.0.1' });
});
test.after.each(async () => {
  client.disconnect();
  await server.gateway.close();
});

inMemory('MEMORY STATS counts keys, and USAGE is still that of a key', async () => {
  await client.mset('a', 1, 'b', 2);
  const items = (await client.call('MEMORY', 'STATS')) as readonly (string | number)[];
  const figure = (name: string): unknown => items[items.indexOf(name) + 1];
  assert.is(figure('keys.count'), 2);
  assert.is(figure('keys.bytes-per-key'), 500);
  assert.ok(Number(await client.memory('USAGE', 'a')) > 0);
  assert.equal(await client.multi().memory('USAGE', 'none').call('MEMORY', 'PURGE').exec(), [
    [null, null],
    [null, 'OK'],
  ]);
});

/** The fields that the Zabbix templates for Redis read by name, without those that they read only from replicas. */
const WATCHED: Readonly<Record<string, string>> = {
  server: 'process_id redis_mode redis_version tcp_port uptime_in_seconds executable',
  clients: 'blocked_clients client_recent_max_input_buffer client_recent_max_output_buffer connected_clients',
  memory:
    'used_memory used_memory_lua used_memory_peak used_memory_rss mem_fragmentation_ratio used_memory_peak_perc used_memory_overhead ' +
    'used_memory_startup used_memory_dataset used_memory_dataset_perc total_system_memory maxmemory maxmemory_policy ' +
    'active_defrag_running lazyfree_pending_objects allocator_active allocator_allocated allocator_resident allocator_frag_bytes ' +
    'allocator_frag_ratio allocator_rss_bytes allocator_rss_ratio rss_overhead_bytes rss_overhead_ratio mem_fragmentation_bytes ' +
    'mem_not_counted_for_evict mem_replication_backlog mem_clients_normal mem_clients_slaves',
  persistence:
    'aof_current_rewrite_time_sec aof_enabled aof_last_bgrewrite_status aof_last_rewrite_time_sec aof_last_write_status ' +
    'aof_rewrite_in_progress aof_rewrite_scheduled aof_last_cow_size loading rdb_bgsave_in_progress rdb_changes_since_last_save ' +
    'rdb_current_bgsave_time_sec rdb_last_bgsave_status rdb_last_bgsave_time_sec rdb_last_save_time rdb_last_cow_size',
  replication: 'connected_slaves role second_repl_offset',
  stats:
    'evicted_keys expired_keys instantaneous_input_kbps instantaneous_ops_per_sec instantaneous_output_kbps keyspace_hits ' +
    'keyspace_misses latest_fork_usec migrate_cached_sockets pubsub_channels pubsub_patterns rejected_connections sync_partial_err ' +
    'sync_partial_ok total_commands_processed total_connections_received total_net_input_bytes total_net_output_bytes ' +
    'expired_stale_perc expired_time_cap_reached_count slave_expires_tracked_keys active_defrag_hits active_defrag_misses ' +
    'active_defrag_key_hits active_defrag_key_misses',
  cpu: 'used_cpu_sys used_cpu_user used_cpu_sys_children used_cpu_user_children',
};

inMemory('INFO has the figures that monitoring asks for by name', async () => {
  for (const [section, names] of Object.entries(WATCHED)) {
    const text = await client.info(section);
    const missing = names.split(' ').filter(name => !new RegExp(`\\r\\n${name}:[^\\r]`).test(text));
    assert.equal(missing, [], section);
  }
});

inMemory('INFO and MEMORY STATS tell of one memory', async () => {
  const text = await client.info('memory');
  const figure = (name: string): number => Number(new RegExp(`${name}:([\\d.]+)`).exec(text)?.[1]);
  assert.is(figure('used_memory_dataset'), 1000);
  assert.is(figure('allocator_allocated'), figure('used_memory'));
  assert.is(figure('mem_fragmentation_bytes'), figure('allocator_active') - figure('used_memory'));
  const items = (await client.call('MEMORY', 'STATS')) as readonly (string | number)[];
  assert.is(items[items.indexOf('startup.allocated') + 1], figure('used_memory_startup'));
});

inMemory('MEMORY HELP names what is about the node and what is about a key', async () => {
  const lines = (await client.call('MEMORY', 'HELP')) as readonly string[];
  assert.match(lines[0] ?? '', /^MEMORY <subcommand>/);
  for (const name of ['USAGE', 'STATS', 'DOCTOR']) assert.ok(lines.includes(name), name);
});

inMemory('MEMORY DOCTOR names what is near its limit', async () => {
  assert.match(String(await client.call('MEMORY', 'DOCTOR')), /^No memory problem/);
  await client.config('SET', 'maxmemory', '1001');
  assert.match(String(await client.call('MEMORY', 'DOCTOR')), /near maxmemory/);
});

inMemory('a command that takes longer than the threshold is an event of LATENCY', async () => {
  assert.match(String(await client.call('LATENCY', 'DOCTOR')), /^Nothing is noted/);
  await client.config('SET', 'latency-monitor-threshold', '60000');
  await client.get('quick');
  assert.equal(await client.call('LATENCY', 'LATEST'), []);
  await client.config('SET', 'latency-monitor-threshold', '20');
  server.engine.mode = { kind: 'hold' };
  const slow = client.get('slow');
  await until('it is held', () => server.engine.heldCount === 1);
  await delay(25);
  server.engine.mode = { kind: 'execute' };
  server.engine.release();
  await slow;
  const [[name, atSeconds, ms, longest]] = (await client.call('LATENCY', 'LATEST')) as [unknown[]];
  assert.is(name, 'command');
  assert.ok(Number(ms) >= 20 && ms === longest, `${ms} ms, ${longest} ms`);
  assert.equal(await client.call('LATENCY', 'HISTORY', 'command'), [[atSeconds, ms]]);
  assert.is(await client.call('LATENCY', 'RESET'), 1);
  assert.equal(await client.call('LATENCY', 'HISTORY', 'command'), []);
});

test.run();
