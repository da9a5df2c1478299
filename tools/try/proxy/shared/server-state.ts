/**
 * What a server tells about its memory, its persistence and its limits, from INFO and CONFIG GET.
 *
 * @module
 */
import { fieldIn, memoryIn, type ServerMemory } from '../../../../src/base/client/server-memory.ts';
import { type DatabaseSize, sizesIn } from '../../../../src/base/client/server-survey.ts';
import { listOf, type ServerData } from './server-data.ts';

export interface ServerState extends ServerMemory {
  /** Changes when the server starts again. Empty if it is not known. */
  readonly runId: string;
  /** The databases that have keys. */
  readonly databases: readonly DatabaseSize[];
  readonly keys: number;
  /** The longest argument that the server accepts. */
  readonly maxArgumentBytes: number;
  /** Whether the server writes `dump.rdb` by itself. Null if it does not tell. */
  readonly hasSavePoints: boolean | null;
  /** `later`: the append-only file is synced some time after a reply. */
  readonly appendOnly: 'off' | 'always' | 'later';
  /** Changes with each snapshot. Null if the server does not tell. */
  readonly lastSnapshot: string | null;
  readonly isSaving: boolean;
  readonly hasSaveFailed: boolean;
}

/** The default of `proto-max-bulk-len`. */
const USUAL_ARGUMENT_BYTES = 512 * 2 ** 20;
const SETTINGS = [
  'maxmemory',
  'maxmemory-policy',
  'proto-max-bulk-len',
  'client-query-buffer-limit',
  'save',
  'appendonly',
  'appendfsync',
];

export async function readServerState(data: ServerData): Promise<ServerState> {
  const [info, [limit = null, policy = null, bulk, query, save = null, append, fsync]] = await Promise.all([
    readInfo(data),
    Promise.all(SETTINGS.map(name => readSetting(data, name))),
  ]);
  const field = (name: string): string | null => fieldIn(info, name);
  const databases = /^# Keyspace/m.test(info) ? sizesIn(info) : await countKeys(data);
  const isAppending = field('aof_enabled') === '1' || append === 'yes';
  const savedAt = field('rdb_last_save_time');
  return {
    runId: field('run_id') ?? '',
    databases,
    keys: databases.reduce((sum, { keys }) => sum + keys, 0),
    ...memoryIn(info, limit, policy),
    // The query buffer holds the argument and the rest of its command.
    maxArgumentBytes: Math.min(Number(bulk ?? USUAL_ARGUMENT_BYTES), Number(query ?? Infinity) / 2),
    hasSavePoints: save === null ? null : save !== '',
    appendOnly: isAppending ? (fsync === 'always' ? 'always' : 'later') : 'off',
    lastSnapshot: savedAt === null ? null : `${field('run_id')} ${savedAt} ${field('rdb_saves')}`,
    isSaving: field('rdb_bgsave_in_progress') === '1',
    hasSaveFailed: field('rdb_last_bgsave_status') === 'err',
  };
}

/** Asks only for the memory, which takes less of it. */
export async function readMemory(data: ServerData): Promise<Pick<ServerState, 'limitBytes' | 'usedBytes'>> {
  const info = await readInfo(data, 'memory');
  const [used, limit] = [fieldIn(info, 'used_memory'), fieldIn(info, 'maxmemory')];
  return {
    usedBytes: used === null ? null : Number(used),
    limitBytes: limit === null ? null : Number(limit) || Number.POSITIVE_INFINITY,
  };
}

/** Empty if the server refuses INFO. */
export const readInfo = (data: ServerData, ...section: readonly string[]): Promise<string> =>
  data.optional('INFO', ...section).then(reply => String(reply ?? ''));

/** Null if the server refuses CONFIG GET. */
export async function readSetting(data: ServerData, name: string): Promise<string | null> {
  const [, value] = listOf(await data.optional('CONFIG', 'GET', name));
  return value === undefined ? null : String(value);
}

/** Without INFO, any hash may have fields with a TTL. A user who may not call SELECT can change only the databases in this list. */
async function countKeys(data: ServerData): Promise<readonly DatabaseSize[]> {
  await data.select(0);
  const { value } = await (await data.survey()).databases(0);
  if (value.some(({ keys }) => Number.isNaN(keys))) await data.call('DBSIZE');
  return value.map(size => ({ ...size, hasExpiringFields: true }));
}
