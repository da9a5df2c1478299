/**
 * Runs commands on data, and derives what their changes mean for the clients that watch or cache a key.
 *
 * @module
 */
import { CALL_SCRIPT, KEY_NAMES, SHORT_TTL_MS } from '../conversation.ts';
import type { Command } from '../turns.ts';
import { READS, WRITES } from './commands.ts';
import { CommandError, Database, textOf } from './database.ts';
import { type Expected, isError, Unsure } from './replies.ts';
import { type Client, countEvidence, type Step, slotOf, type World } from './world.ts';

export const keysIn = (command: Command): readonly string[] => [
  ...new Set(command.filter(word => KEY_NAMES.includes(word))),
];

export function databaseOf(world: World, name: string): Database {
  const entries = world.databases.getOrInsert(name, new Map());
  return new Database(entries);
}

function spoilWatches({ world }: Step, database: string, key: string): void {
  for (const client of world.clients.values())
    if (client.watched.has(slotOf(database, key))) client.conflict ??= key;
}

/** The broadcast of an expiry may have come long before a command meets the key. So only a write owes one. */
function outdateCaches({ world }: Step, database: string, key: string, isWrite: boolean): void {
  for (const { tracking, cached, outdated } of world.clients.values()) {
    const isBroadcast = isWrite && tracking?.[0] === 'BCAST' && tracking[2] === key;
    if (cached.delete(slotOf(database, key)) || isBroadcast) outdated.add(key);
  }
}

/** With NOLOOP, a client's own write ends the tracking of that key silently, in all databases, and also if it changes nothing. */
function forgetOwnKey({ world }: Step, key: string, writer?: Client): void {
  for (const { tracking, cached } of writer === undefined ? world.clients.values() : [writer])
    if (tracking?.[0] === 'NOLOOP')
      for (const database of world.databases.keys()) cached.delete(slotOf(database, key));
}

/** A short TTL may end at any moment. @param isCertain whether the store's time has passed every short TTL */
export function mayExpire(step: Step, database: string, key: string, isCertain = false): void {
  const entry = step.world.databases.get(database)?.get(key);
  const ttlMs = entry?.ttlMs ?? 0;
  if (entry === undefined || ttlMs === 0 || ttlMs > SHORT_TTL_MS) return;
  if (!isCertain && !step.choose()) return;
  entry.ttlMs = 0;
  spoilWatches(step, database, key);
}

/** Redis sends the invalidation of an expired key when it deletes the key. That is certain only if a command looks at the key. */
export function meetKey(step: Step, database: string, key: string, looker?: Client): void {
  const { entries } = databaseOf(step.world, database);
  mayExpire(step, database, key);
  if (entries.get(key)?.ttlMs !== 0) return;
  entries.delete(key);
  step.world.subjects.set(key, 'expiry');
  forgetOwnKey(step, key, looker);
  if (looker === undefined) {
    for (const { cached } of step.world.clients.values()) cached.delete(slotOf(database, key));
    return;
  }
  outdateCaches(step, database, key, false);
  countEvidence(step, 'expiry');
}

/**
 * Runs `change`, and tells the clients about each of the keys whose value or TTL differs afterwards.
 *
 * @param writer undefined if any client may count as the writer
 */
export function changeKeys(
  step: Step,
  database: string,
  keys: readonly string[],
  writer: Client | undefined,
  change: (db: Database) => Expected,
): Expected {
  const db = databaseOf(step.world, database);
  const before = keys.map(key => textOf(db.entries.get(key)));
  let reply: Expected;
  try {
    reply = change(db);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    reply = { error: error.message };
  }
  db.dropEmpty();
  for (const [at, key] of keys.entries()) {
    const entry = db.entries.get(key);
    forgetOwnKey(step, key, writer);
    if (textOf(entry) === before[at]) continue;
    const hasTtl = (entry?.ttlMs ?? null) !== null;
    if (hasTtl && !step.rules.trustsClocks) throw new Unsure();
    const isDoomed = hasTtl && Number(entry?.ttlMs) <= SHORT_TTL_MS;
    step.world.subjects.set(key, isDoomed ? 'expiry' : (step.world.subjects.get(key) ?? 'linearizability'));
    spoilWatches(step, database, key);
    outdateCaches(step, database, key, true);
  }
  return reply;
}

/** Returns the command that a script calls, or the command itself. */
export const unscripted = (command: Command): Command =>
  command[1] === CALL_SCRIPT ? command.slice(3 + Number(command[2])) : command;

/** @throws Unsure for a command that the model does not know */
export function runDataCommand(step: Step, client: Client, command: Command): Expected {
  const [name = '', key = '', ...args] = unscripted(command);
  if (name === 'MOVE') return moveKey(step, client, key, args[0] ?? '');
  const run = READS.get(name) ?? WRITES.get(name);
  if (run === undefined) throw new Unsure();
  const { database, tracking } = client;
  const keys = keysIn([key, ...args]);
  // A command may fail before it looks at its other keys, or at the key in which it stores its result.
  const isLookedAt = (each: string): boolean =>
    READS.has(name) || (each === key && !/STORE$|^COPY$/.test(name));
  for (const each of keys) meetKey(step, database, each, isLookedAt(each) ? client : undefined);
  const reply = changeKeys(step, database, keys, client, db => run(db, key, args));
  if (!READS.has(name) || isError(reply)) return reply;
  if (step.world.subjects.has(key)) countEvidence(step, 'linearizability');
  const isCaching =
    tracking?.[0] === 'OPTIN' ? client.cachesNext : tracking !== null && tracking[0] !== 'BCAST';
  if (isCaching) for (const each of keys) client.cached.add(slotOf(database, each));
  return reply;
}

function moveKey(step: Step, client: Client, key: string, target: string): Expected {
  if (target === client.database) return { error: 'ERR' };
  for (const database of [client.database, target]) meetKey(step, database, key);
  const entry = databaseOf(step.world, client.database).entries.get(key);
  if (entry === undefined || databaseOf(step.world, target).entries.has(key)) return 0;
  changeKeys(step, client.database, [key], client, db => Number(db.entries.delete(key)));
  return changeKeys(step, target, [key], client, db => Number(db.entries.set(key, entry).has(key)));
}
