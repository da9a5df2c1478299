/**
 * Decides without the judge whether a twin is wrong. The program runs on a model of its client, which loses the reply of each call in
 * turn, or refuses the call. The program is wrong if its data then breaks the invariant of its family, or if its process would end.
 * A lock is wrong if two requests at once both store it.
 *
 * @module
 */
import { EventEmitter } from 'node:events';
import { createRequire } from 'node:module';
import { compileFunction } from 'node:vm';
import type { Redis } from 'ioredis';
import { FAMILIES, needsRace, type Read, type Twins } from './generate.ts';

export interface TwinModule {
  open(url: string): Promise<unknown>;
  work(client: unknown): Promise<void>;
  cleanUp(client: unknown): Promise<void>;
  close(client: unknown): unknown;
}

type Words = readonly string[];

class ModelClient extends EventEmitter {
  calls = 0;
  hasDied = false;
  readonly #read: Read;
  readonly #fault: { readonly at: number; readonly isRefusal: boolean; readonly resends: boolean };

  constructor(read: Read, at: number, isRefusal: boolean, resends: boolean) {
    super();
    this.#read = read;
    this.#fault = { at, isRefusal, resends };
  }

  connect = (): this => this;
  call = (...words: Words): Promise<unknown> => this.#send([words]);
  sendCommand = (words: Words): Promise<unknown> => this.#send([words]);

  multi() {
    const queued: Words[] = [];
    const addCommand = (words: Words): unknown => queued.push(words) && chain;
    const chain = {
      addCommand,
      call: (...words: Words) => addCommand(words),
      exec: () => this.#send(queued),
    };
    return chain;
  }

  async #send(batch: readonly Words[]): Promise<unknown> {
    const { at, isRefusal, resends } = this.#fault;
    const execute = async () => (await Promise.all(batch.map(words => this.#read(...words)))).at(-1);
    if (this.calls++ !== at) return execute();
    if (isRefusal) throw new Error('READONLY');
    await execute();
    if (resends) return execute();
    this.hasDied = this.listenerCount('error') === 0;
    throw new Error('the connection broke');
  }
}

function programOf(text: string, client: ModelClient): TwinModule {
  const library = new Proxy(Object, { construct: () => client, get: () => () => client });
  const load = (name: string): unknown =>
    name.startsWith('node:') ? createRequire(import.meta.url)(name) : library;
  const program = {} as TwinModule;
  compileFunction(text, ['exports', 'require'])(program, load);
  return program;
}

async function hasTwoHolders(text: string, lock: string, store: Redis): Promise<boolean> {
  let holders = 0;
  const read: Read = async (name = '', ...args) => {
    const reply = await store.call(name, ...args);
    if (name === 'SET' && args[0] === lock && reply === 'OK') holders++;
    return reply;
  };
  await store.flushall();
  const client = new ModelClient(read, -1, false, false);
  const program = programOf(text, client);
  await Promise.allSettled([program.work(client), program.work(client)]);
  return holders > 1;
}

export async function isWrong({ change, variation }: Twins, text: string, store: Redis): Promise<boolean> {
  if (needsRace(change)) return hasTwoHolders(text, variation.keys[0], store);
  const read: Read = (name = '', ...args) => store.call(name, ...args);
  for (let at = 0, calls = 1; at < calls; at++) {
    for (const isRefusal of [false, true]) {
      await store.flushall();
      const client = new ModelClient(read, at, isRefusal, variation.client === 'ioredis');
      const program = programOf(text, client);
      const error = await program.work(await program.open('')).catch((thrown: unknown) => thrown);
      calls = Math.max(calls, client.calls + 1);
      // A program that has written nothing has broken nothing.
      const hasBegun = at > 0 || !isRefusal;
      if (client.hasDied || (hasBegun && !(await FAMILIES[change].holds(read, variation, error))))
        return true;
    }
  }
  return false;
}
