/**
 * Draws the data commands of a conversation from the whole command table, with the generators of the agreement tests.
 *
 * @module
 */
import { coreData, type DataSource, type Stage } from '../../../../src/harness/conversations/data-source.ts';
import type { Command } from '../../../../src/harness/conversations/turns.ts';
import { LATER_FAMILIES } from '../../../store/kv/random/later-commands.ts';
import { Random, type Template } from '../../../store/kv/random/random.ts';
import { FAMILIES } from '../../../store/kv/random/random-commands.ts';
import { FIELD_TTLS, OTHER_FAMILIES } from './other-commands.ts';

export type RedisVersion = 7 | 8;

/** These commands see or change the keys of other conversations. The sorted sets have one key with a fixed name. */
const isGlobal = (command: Command): boolean =>
  /^(dbsize|keys|flushdb|swapdb)$/.test(command[0] ?? '') || command.includes('long');
const GLOBAL_FAMILIES = ['databases', 'sorting', 'whole store'];

/** @param isAlone whether no other conversation uses the store */
export function familiesFor(version: RedisVersion, isAlone: boolean): readonly (readonly Template[])[] {
  return Object.entries({
    ...FAMILIES,
    ...OTHER_FAMILIES,
    ...(version === 8 ? { ...LATER_FAMILIES, FIELD_TTLS } : {}),
  })
    .filter(([name]) => isAlone || !GLOBAL_FAMILIES.includes(name))
    .map(([, templates]) => templates);
}

/** Takes its keys from a conversation, and prefers the key that matters now. */
class StageRandom extends Random {
  keys: readonly string[] = [];

  override key(): string {
    return this.pick(this.keys);
  }
}

/** Each conversation draws one or two families, so that their commands find each other's data. */
export const tableData =
  (version: RedisVersion, isAlone: boolean) =>
  (stage: Stage): DataSource => {
    const random = new StageRandom(stage.random.below(2 ** 31));
    const families = familiesFor(version, isAlone);
    const templates = [...random.pick(families), ...(random.draw(3) === 0 ? random.pick(families) : [])];
    const core = coreData(stage);
    const draw = (key: string): Command => {
      random.keys = [key, key, ...stage.keys.keys()];
      const command = random.pick(templates)(random);
      return isAlone || !isGlobal(command) ? command : draw(key);
    };
    return {
      write: key => (random.draw(8) === 0 ? core.write(key) : draw(key)),
      read: key => (random.draw(4) === 0 ? core.read(key) : draw(key)),
      dump: key => ['EVAL_RO', DUMP, '1', key],
    };
  };

/** Reads a value of any type. */
export const DUMP = `
  local read = {
    string = { 'GET' }, list = { 'LRANGE', 0, -1 }, hash = { 'HGETALL' }, set = { 'SMEMBERS' },
    zset = { 'ZRANGE', 0, -1, 'WITHSCORES' }, stream = { 'XRANGE', '-', '+' }, none = { 'GET' },
  }
  local kind = redis.call('TYPE', KEYS[1]).ok
  return { read[kind][1], redis.call(read[kind][1], KEYS[1], unpack(read[kind], 2)) }`;
