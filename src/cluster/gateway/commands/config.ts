/**
 * CONFIG: the settings of this gateway under their Redis names, and the settings that are only stored.
 *
 * @module
 */

import type { Engine } from '../../../store/engine/engine.ts';
import { globMatcher } from '../../../store/kv/glob.ts';
import { type ErrorReply, error, OK, type Reply } from '../../../store/kv/replies/reply.ts';
import { ALL_EVENTS, formatEventClasses, parseEventClasses } from '../config/key-events.ts';
import type { GatewayLimits } from '../config/options.ts';
import { keyEventsAt, memoryLimitOf, type Settings } from '../config/settings.ts';
import type { Client, GatewayCommand, GatewayServices } from '../gateway-command.ts';
import { canLogKeyEvents, logKeyEvents } from '../logged-key-events.ts';
import { permissionRefusal } from '../permission.ts';
import { fromWire, toWire } from '../wire-text.ts';
import { writeCopies } from '../write-copies.ts';
import { KEPT_PARAMETERS, type KeptParameter, OTHER_NAMES, parseSize } from './config-kept.ts';
import { IN_MEMORY } from './durability.ts';
import { dispatch } from './subcommands.ts';

interface Parameter {
  readonly get: (settings: Settings, engine: Engine) => string;
  /** Changes the setting. Returns an error text if the value is invalid. Undefined if the setting cannot be changed. */
  readonly set?: (settings: Settings, value: string, engine: Engine) => string | null;
}

const limit = (
  name: keyof GatewayLimits & ('clients' | 'outputLimitBytes' | 'inFlightBytes'),
): Parameter => ({
  get: ({ limits }) => String(limits[name]),
  set: (settings, value) => {
    if (!/^\d{1,15}$/.test(value) || Number(value) < 1) return 'argument must be a positive number';
    if (name === 'clients' && Number(value) > settings.clientDescriptors)
      return `the limit of open files allows at most ${settings.clientDescriptors} clients`;
    settings.limits = { ...settings.limits, [name]: Number(value) };
    return null;
  },
});

const yesNo = (name: 'redirect' | 'leaseReads' | 'cluster'): Parameter => ({
  get: settings => (settings[name] ? 'yes' : 'no'),
  set: (settings, value) => {
    if (value !== 'yes' && value !== 'no') return "argument must be 'yes' or 'no'";
    settings[name] = value === 'yes';
    return null;
  },
});

const count = (
  name:
    | 'slowLogMicros'
    | 'slowLogEntries'
    | 'idleSeconds'
    | 'keepAliveSeconds'
    | 'trackedKeys'
    | 'latencyThresholdMs',
  min: number,
): Parameter => ({
  get: settings => String(settings[name]),
  set: (settings, value) => {
    if (!/^(-1|\d{1,12})$/.test(value) || Number(value) < min)
      return `argument must be a number from ${min} on`;
    settings[name] = Number(value);
    return null;
  },
});

const KEY_EVENTS = 'notify-keyspace-events';

const lettersOf = (text: string): string => formatEventClasses(parseEventClasses(text) ?? new Set());

const REAL: readonly (readonly [string, Parameter])[] = [
  ['maxclients', limit('clients')],
  ['client-output-limit', limit('outputLimitBytes')],
  ['in-flight-limit', limit('inFlightBytes')],
  ['slowlog-log-slower-than', count('slowLogMicros', -1)],
  ['slowlog-max-len', count('slowLogEntries', 0)],
  ['tracking-table-max-keys', count('trackedKeys', 0)],
  ['latency-monitor-threshold', count('latencyThresholdMs', 0)],
  ['timeout', count('idleSeconds', 0)],
  ['tcp-keepalive', count('keepAliveSeconds', 0)],
  [
    'cluster-announce-ip',
    {
      get: ({ announcedHost }) => announcedHost,
      set: (settings, value) => {
        if (!/^[\w.:-]*$/.test(value)) return 'argument must be a host name or address';
        settings.announcedHost = value;
        return null;
      },
    },
  ],
  [
    'min-replicas-to-write',
    {
      get: ({ minReplicas }) => String(minReplicas),
      set: (settings, value, engine) => {
        // Every write waits for a majority, whatever the setting. A lower number is stored without effect. A higher number is refused,
        // because the node could not keep that promise.
        const max = writeCopies(engine, settings).others;
        if (!/^\d{1,5}$/.test(value) || Number(value) > max) {
          return `argument must be between 0 and ${max}, the replicas that have every write before it is acknowledged`;
        }
        settings.minReplicas = Number(value);
        return null;
      },
    },
  ],
  ['redirect', yesNo('redirect')],
  ['lease-reads', yesNo('leaseReads')],
  ['cluster-enabled', yesNo('cluster')],
  [
    'maxmemory',
    {
      get: settings => String(memoryLimitOf(settings)),
      set: (settings, value) => {
        const bytes = parseSize(value);
        if (bytes === null) return 'argument must be a memory value';
        settings.maxMemoryBytes = bytes;
        return null;
      },
    },
  ],
  [
    KEY_EVENTS,
    {
      get: (settings, engine) => lettersOf(keyEventsAt(settings, engine) ?? ''),
      set: (settings, value) => {
        const classes = parseEventClasses(value);
        if (classes === null) return "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.";
        settings.keyEvents = [...classes].join('');
        return null;
      },
    },
  ],
  [
    'key-events-in-effect',
    { get: (settings, engine) => lettersOf(keyEventsAt(settings, engine) ?? ALL_EVENTS) },
  ],
  ['port', { get: settings => String(settings.port) }],
  ['bind', { get: settings => settings.listenHost }],
  ['proto-max-bulk-len', { get: ({ limits }) => String(limits.sizes.valueBytes) }],
  ['max-key-len', { get: ({ limits }) => String(limits.sizes.keyBytes) }],
  ['databases', { get: (_settings, engine) => String(engine.databases) }],
  ['requirepass', { get: () => '' }],
];

const realNames = (isWritable: boolean): string =>
  REAL.filter(([, { set }]) => (set !== undefined) === isWritable)
    .map(([name]) => name)
    .join(', ');

const asksForSaving = (name: string, value: string): boolean =>
  name === 'appendonly' ? value === 'yes' : name === 'save' && value !== '';

const kept = ({ name, initial, accept }: KeptParameter): readonly [string, Parameter] => [
  name,
  {
    get: settings =>
      toWire(settings.kept.get(name) ?? (name === 'appendonly' && !settings.isDurable ? 'no' : initial)),
    ...(accept !== undefined && {
      set: (settings: Settings, value: string) => {
        const accepted = accept(fromWire(value));
        if ('wrong' in accepted) return accepted.wrong;
        if (settings.refusesSaving && asksForSaving(name, accepted.value)) return IN_MEMORY;
        settings.kept = new Map([...settings.kept, [name, accepted.value]]);
        return null;
      },
    }),
  },
];

const BY_FIRST_NAME: ReadonlyMap<string, Parameter> = new Map([...REAL, ...KEPT_PARAMETERS.map(kept)]);

const PARAMETERS: ReadonlyMap<string, Parameter> = new Map([
  ...BY_FIRST_NAME,
  ...[...OTHER_NAMES].flatMap(([other, name]) => {
    const parameter = BY_FIRST_NAME.get(name);
    return parameter === undefined ? [] : [[other, parameter] as const];
  }),
]);

const MAX_PATTERN_CHARACTERS = 256;

/** Another node may have acknowledged a new setting of the key events. Without a leader, and for a pattern, the node tells what it has. */
function get(_client: Client, args: readonly string[], gateway: GatewayServices): Reply | Promise<Reply> {
  const { engine } = gateway;
  const isLogged = canLogKeyEvents(engine) && args.some(name => name.toLowerCase() === KEY_EVENTS);
  if (!isLogged || engine.leader() === null) return valuesOf(args, gateway);
  return gateway.catchUp().then(() => valuesOf(args, gateway));
}

function valuesOf(args: readonly string[], { settings, engine }: GatewayServices): Reply {
  const patterns = args.map(glob => globMatcher(glob.slice(0, MAX_PATTERN_CHARACTERS).toLowerCase()));
  const items: string[] = [];
  for (const [name, parameter] of PARAMETERS) {
    if (patterns.some(matches => matches(name))) items.push(name, parameter.get(settings, engine));
  }
  return { kind: 'map', items };
}

/** Returns the settings with all changes, or the error for an invalid one. */
function changed(args: readonly string[], { settings, engine }: GatewayServices): Settings | ErrorReply {
  const trial = { ...settings };
  const seen = new Set<Parameter>();
  for (let at = 0; at < args.length; at += 2) {
    const name = (args[at] ?? '').toLowerCase();
    const parameter = PARAMETERS.get(name);
    if (parameter === undefined) {
      return error(`ERR Unknown option or number of arguments for CONFIG SET - '${name}'`);
    }
    const why = seen.has(parameter)
      ? 'duplicate parameter'
      : parameter.set === undefined
        ? "can't set immutable config"
        : parameter.set(trial, args[at + 1] ?? '', engine);
    seen.add(parameter);
    if (why !== null) {
      return error(`ERR CONFIG SET failed (possibly related to argument '${name}') - ${why}`);
    }
  }
  return trial;
}

/** Sets all parameters, or none if one of them is invalid. */
function set(client: Client, args: readonly string[], gateway: GatewayServices): Reply | Promise<Reply> {
  const { settings, engine, idle, tracking } = gateway;
  if (args.length % 2 === 1) return error("ERR wrong number of arguments for 'config|set' command");
  const setsEvents = args.some((name, at) => at % 2 === 0 && name.toLowerCase() === KEY_EVENTS);
  // Spring Session and other libraries turn on the events that they need when they start.
  const refusal =
    setsEvents && args.length === 2 ? null : permissionRefusal(client.state, 'admin', 'config|set');
  if (refusal !== null) return refusal;
  const apply = (): Reply => {
    const next = changed(args, gateway);
    if ('kind' in next) return next;
    Object.assign(settings, next, { original: settings.original ?? { ...settings } });
    idle.setTimeout(settings.idleSeconds);
    tracking.shrink();
    return OK;
  };
  if (!setsEvents || !canLogKeyEvents(engine)) return apply();
  const trial = changed(args, gateway);
  return 'kind' in trial ? trial : logKeyEvents(trial.keyEvents, gateway).then(failure => failure ?? apply());
}

export const CONFIG_COMMANDS: readonly GatewayCommand[] = [
  {
    name: 'config',
    arity: -2,
    group: 'server',
    summary: 'GET and SET the settings of this node’s gateway',
    difference:
      `These settings have an effect: ${realNames(true)}. These are read-only: ${realNames(false)}. The other settings of Redis 7.4 can be set and read, but change nothing. ` +
      'RESETSTAT resets the statistics of commands and errors only.',
    order: 'exclusive',
    run: dispatch('config', {
      GET: { arity: -3, summary: 'Returns the settings whose names match the patterns', run: get },
      SET: {
        arity: -4,
        role: 'read-write',
        summary: 'Changes settings; if one is invalid, changes none',
        run: set,
      },
      REWRITE: {
        arity: 2,
        role: 'admin',
        summary: 'Rejected: settings last until the node restarts',
        run: () => error('ERR The server is running without a config file'),
      },
      RESETSTAT: {
        arity: 2,
        role: 'admin',
        summary: 'Resets the statistics of commands and errors',
        run: (_client, _args, { metrics }) => {
          metrics.commandStats.clear();
          metrics.errors.clear();
          return OK;
        },
      },
    }),
  },
];
