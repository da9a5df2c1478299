/**
 * Follows whether a shared server deletes keys to free memory. Any write of the program can then remove any key, and MONITOR does not show it.
 *
 * @module
 */

import { type EvictionPolicy, SAFE_SHARE } from '../../../../src/base/client/server-memory.ts';
import type { CommandArguments } from '../../../../src/store/engine/engine.ts';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import { hasTrait } from '../../../../src/store/kv/execution/usage.ts';
import type { ServerData } from './server-data.ts';
import { readMemory, type ServerState } from './server-state.ts';

/** Upper limit of what the server adds to each word that it stores. */
const BYTES_PER_WORD = 128;

/** Whether a command stores at most its own arguments. SETRANGE, COPY or a script can fill any amount of memory. */
function storesArguments(name: string): boolean {
  const command = commandNamed(name);
  if (command?.keys == null || command.script !== undefined || hasTrait(command, 'delivers-entries'))
    return false;
  return command.cost.amplifies !== true;
}

export class Evictions {
  /** Null if the server evicts nothing. */
  policy: EvictionPolicy | null = null;
  readonly #data: ServerData;
  /** The last value of `evicted_keys`. Null if the server has not told it. */
  #evicted: number | null = null;
  /** The memory that the server can use after all writes that `hasRoomFor` has let pass since the last state. */
  #promisedBytes = 0;

  constructor(data: ServerData) {
    this.#data = data;
  }

  /** Returns the number of keys that the server has evicted since the last call, or null if it does not tell. */
  update({ policy, evicted }: ServerState): number | null {
    const before = this.#evicted;
    this.policy = policy;
    this.#promisedBytes = 0;
    this.#evicted = evicted;
    // CONFIG RESETSTAT and a restart set the counter back.
    return evicted === null || before === null || evicted < before ? null : evicted - before;
  }

  /** Whether the server certainly stays far from its limit with this command. */
  async hasRoomFor(args: CommandArguments): Promise<boolean> {
    if (!storesArguments(args[0] ?? '')) return false;
    const { usedBytes, limitBytes } = await readMemory(this.#data);
    if (usedBytes === null || limitBytes === null) return false;
    // The earlier writes of a pipeline or a transaction are not part of `used_memory` yet.
    const bytes = args.reduce((sum, { length }) => sum + length + BYTES_PER_WORD, 0);
    this.#promisedBytes = Math.max(this.#promisedBytes, usedBytes) + bytes;
    return this.#promisedBytes < SAFE_SHARE * limitBytes;
  }
}
