/**
 * The loads of `assertion-cost.ts`. They use neither sockets nor a real disk, so assertions have a larger share than in a real cluster.
 *
 * @module
 */

import { commandNamed } from '../../src/store/kv/commands/all-commands.ts';
import { WAIT_OPCODES } from '../../src/store/kv/commands/log-commands.ts';
import { Replica } from '../../tests/store/kv/replica.ts';
import { Cluster } from '../../tests/store/node/cluster.ts';

/** Above the size up to which the test cluster checks its whole state. */
const KEYS = 1000;
const keys = Array.from({ length: KEYS }, (_, number) => `key:${number}`);

/** Each load prepares its state, and returns one round of work. */
export const LOADS: Readonly<Record<string, () => () => void>> = {
  'SET with a TTL and DEL, in the state machine': () => {
    const replica = new Replica();
    const commands = [
      ...keys.map(key => ['set', key, 'value', 'ex', '100']),
      ...keys.map(key => ['del', key]),
    ];
    return () => {
      for (let round = 0; round < 4; round++) replica.runAll(commands);
    };
  },
  'jobs for a blocked worker, in the state machine': () => {
    const replica = new Replica();
    const pop = ['0', '0', String(commandNamed('blpop')?.opcode), 'jobs', '0'];
    let id = 0;
    return () => {
      for (let job = 0; job < 500; job++) {
        const head = [String(id), String(id), String(++id)];
        replica.builder.append(WAIT_OPCODES.wait, [...head, ...pop]);
        replica.run('RPUSH', 'jobs', 'job');
        replica.builder.append(WAIT_OPCODES.claim, head);
        replica.applyBuilt();
      }
    };
  },
  'single SETs through three nodes': () => {
    const cluster = new Cluster();
    const leader = cluster.awaitLeader();
    cluster.execute(leader, ...keys.map(key => ['set', key, 'value']));
    return () => {
      for (const key of keys.slice(0, 100)) cluster.execute(leader, ['set', key, 'other']);
      cluster.outcomes.clear();
      for (const { trace } of cluster.nodes) trace.length = 0;
    };
  },
};
