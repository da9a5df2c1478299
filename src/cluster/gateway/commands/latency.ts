/**
 * LATENCY: reports slow events and the duration of commands.
 *
 * @module
 */
import { type Reply, verbatim } from '../../../store/kv/replies/reply.ts';
import type { Client, GatewayCommand, GatewayServices } from '../gateway-command.ts';
import { dispatch } from './subcommands.ts';

const SWITCHED_OFF =
  'Nothing is noted: CONFIG SET latency-monitor-threshold MILLISECONDS begins it. SLOWLOG GET shows slow commands in any case.\n';

const latest = (_client: Client, _args: readonly string[], { latency }: GatewayServices): Reply =>
  latency.latest().map(({ name, atSeconds, ms, longestMs }) => [name, atSeconds, ms, longestMs]);

const history = (_client: Client, [name = '']: readonly string[], { latency }: GatewayServices): Reply =>
  latency.history(name.toLowerCase()).map(({ atSeconds, ms }) => [atSeconds, ms]);

function doctor(_client: Client, _args: readonly string[], { latency, settings }: GatewayServices): Reply {
  const lines = latency.latest().map(({ name, ms, longestMs }) => {
    const seconds = latency.history(name).length;
    return `${name}: slow in ${seconds} different seconds, ${ms} ms the last time, ${longestMs} ms at most. SLOWLOG GET tells which.\n`;
  });
  const quiet = settings.latencyThresholdMs === 0 ? SWITCHED_OFF : 'Nothing has taken long.\n';
  return verbatim(lines.join('') || quiet);
}

/** Only the mean duration of each command is known, so the histogram puts all calls into the bucket of the mean. */
function histogram(_client: Client, wanted: readonly string[], { metrics }: GatewayServices): Reply {
  const names = new Set(wanted.map(name => name.toLowerCase()));
  const isWanted = (name: string): boolean =>
    names.size === 0 || names.has(name) || names.has(name.split('|')[0] ?? '');
  const stats = metrics.commandStats.all().filter(([name, { calls }]) => calls > 0 && isWanted(name));
  const items = stats.flatMap(([name, { calls, micros }]): Reply[] => {
    const bucket = 2 ** Math.ceil(Math.log2(Math.max(micros / calls, 1)));
    const buckets: Reply = { kind: 'map', items: [bucket, calls] };
    return [name, { kind: 'map', items: ['calls', calls, 'histogram_usec', buckets] }];
  });
  return { kind: 'map', items };
}

export const LATENCY_COMMANDS: readonly GatewayCommand[] = [
  {
    name: 'latency',
    arity: -2,
    group: 'server',
    role: 'read-write',
    summary: 'LATEST, HISTORY, HISTOGRAM, RESET, DOCTOR',
    difference:
      'The only event is `command`: from arrival to outcome, replication included. HISTOGRAM returns only the mean of each command.',
    order: 'exclusive',
    run: dispatch('latency', {
      LATEST: { arity: 2, summary: 'Returns the latest and the highest latency of each event', run: latest },
      HISTORY: { arity: 3, summary: 'Returns the latency of an event over time', run: history },
      RESET: {
        arity: -2,
        role: 'admin',
        summary: 'Removes some or all events',
        run: (_client, names, { latency }) => latency.reset(names.map(name => name.toLowerCase())),
      },
      DOCTOR: { arity: 2, summary: 'Describes high latencies', run: doctor },
      HISTOGRAM: { arity: -2, summary: 'Returns the latency distribution of commands', run: histogram },
    }),
  },
];
