/**
 * Sends data through `migrate`, interrupts it, and follows its advice until it exits with 0.
 *
 * @module
 */
import type { Ended, Started } from './command.ts';
import { DataMaker, libraryCommand } from './data.ts';
import { type Contents, differences, keyName } from './reader.ts';
import { clear, type Store, type StoreKind } from './stores.ts';
import { demand, demandSame, followRemedy, type Remedy, type Trial } from './trial.ts';

const MAX_RUNS = 6;
/** Above etcd's 1.5 MiB for a request, and above the 8 MiB of `max_value_bytes`. */
const TOO_LARGE: Partial<Record<StoreKind, number>> = { etcd: 1_700_000, raftkv: 8_388_609 };

export class MigrateRoute {
  readonly #trial: Trial;
  readonly #from: Store;
  readonly #to: Store;
  readonly #hasEtcd: boolean;
  readonly #data: DataMaker;
  #args: readonly string[] = [];
  #overwrite = false;
  #source: Contents = new Map();
  /** The source as it was before it has changed during the last run. A change after the comparison cannot be in the copy. */
  #formerSource: Contents | null = null;
  /** What others have written to the target. */
  #foreign: Contents = new Map();
  #stalled: Started | null = null;
  #hasTooLarge = false;
  #hasExpiringFields = false;
  /** What the source has deleted since the first run began. */
  readonly #deleted = new Set<string>();
  /** Whether the first run had copied everything when it stalled. It may then have removed its checkpoint. */
  #hasFinishedRun = false;

  constructor(trial: Trial, from: StoreKind, to: StoreKind) {
    this.#trial = trial;
    this.#from = trial.stores[from];
    this.#to = trial.stores[to];
    this.#hasEtcd = from === 'etcd' || to === 'etcd';
    this.#data = new DataMaker(trial.dice, from, to);
  }

  async run(): Promise<void> {
    await this.#prepare();
    let ended = await this.#interrupted();
    for (let runs = 1; ended.code !== 0; runs++) {
      demand(runs < MAX_RUNS, 'the remedies do not lead to a copy');
      await this.#demandForeignKept();
      if (ended.code !== null) await followRemedy(this.#trial, ended, this.#remedies());
      this.#formerSource = null;
      ended = await this.#trial.terminal.run(this.#command());
    }
    await this.#demandForeignKept();
    await this.#demandExact();
    if (this.#stalled !== null) await this.#resumeAfterRetry(this.#stalled);
    demandSame('the source has changed', await this.#contents(this.#from), this.#source);
  }

  async #prepare(): Promise<void> {
    const { dice, note, spanMs } = this.#trial;
    const urls: string[] = [];
    for (const store of [this.#from, this.#to]) {
      const database = store.kind !== 'etcd' && dice.chance(0.2) ? 15 : 0;
      await clear(store, database);
      urls.push(database === 0 ? store.url : `${store.url}/${database}`);
    }
    this.#args = ['migrate', ...urls, ...(dice.chance(0.3) ? ['--checkpoint', 'progress.json'] : [])];
    this.#overwrite = dice.chance(0.15);
    const { reader } = this.#from;
    await reader.send([...this.#data.database(), ...this.#data.library()]);
    const tooLarge = TOO_LARGE[this.#to.kind];
    this.#hasTooLarge = dice.chance(0.04) && tooLarge !== undefined && this.#from.kind !== 'etcd';
    if (this.#hasTooLarge) await reader.call('SET', 'too large', 'x'.repeat(tooLarge ?? 0));
    if (dice.chance(0.15)) await this.#swapTarget();
    if (dice.chance(0.3)) {
      note('fields expire');
      this.#hasExpiringFields = true;
      await reader.send(this.#data.expiring(spanMs));
    }
    this.#source = await this.#contents(this.#from);
  }

  /** Runs the command for the first time. Returns the end of the last run. */
  async #interrupted(): Promise<Ended> {
    const { dice, note, terminal } = this.#trial;
    const fault = dice.pick(['none', 'kill', 'kill', 'kill', 'stall', 'stall', 'retry']);
    const first = terminal.start(this.#command(), fault === 'none' ? null : this.#step());
    if (!(await first.stalled)) return first.ended;
    note(`migrate: ${fault}`);
    this.#hasFinishedRun = differences(await this.#contents(this.#to), this.#source).length === 0;
    if (fault === 'retry') {
      this.#stalled = first;
      return terminal.run(this.#command());
    }
    if (fault === 'kill') await first.kill();
    if (fault === 'stall' || dice.chance(0.5)) await this.#changeSource();
    const ended = await first.resume();
    if (ended.code === 0) return ended;
    if (ended.code !== null) {
      await followRemedy(this.#trial, ended, this.#remedies());
      // The writer goes on for a moment before the user stops it.
      if (dice.chance(0.5)) await this.#changeSource();
    }
    if (dice.chance(0.35)) await this.#swapTarget();
    return { code: null, said: '' };
  }

  /** A small copy has about 30 steps, and the first ones only connect. The client of etcd writes below the sockets of Node.js, and has fewer. */
  #step(): number {
    const { dice } = this.#trial;
    if (this.#hasEtcd) return 4 + dice.below(15);
    return dice.chance(0.15) ? dice.below(14) : 14 + dice.below(dice.pick([13, 13, 26]));
  }

  #remedies(): Record<string, Remedy> {
    const overwrite = (): void => {
      this.#overwrite = true;
    };
    return {
      'writer at the source': {
        said: /another program writes to (?:the source|one of the stores|\S+)\. Stop that program, and run the same command again$/m,
        isTrue: () => this.#formerSource !== null,
      },
      'key has left the source': {
        said: /is gone from the source: it has expired, or a program has deleted it\./,
        isTrue: () => this.#formerSource !== null || this.#hasExpiringFields,
      },
      'target is not empty': {
        said: /already has \d+ keys?; use --overwrite/,
        isTrue: () => this.#foreign.size > 0 || this.#hasFinishedRun,
        follow: overwrite,
      },
      'target is another store': {
        said: /(?:that this migration has not written.* Nothing was changed|another function library).* run the same command with --overwrite$/m,
        isTrue: () => this.#foreign.size > 0,
        follow: overwrite,
      },
      'source lacks copied keys': {
        said: /no longer has .* run the same command with --delete-lost \d+$/m,
        isTrue: () => this.#mayLackCopies,
        follow: () => {
          this.#args = [...this.#args, '--delete-lost', String(this.#deleted.size)];
        },
      },
      'earlier run is alive': {
        said: new RegExp(
          `process ${this.#stalled?.pid} is still running.* end it and run the same command again`,
        ),
        isTrue: () => true,
        follow: async () => {
          await this.#stalled?.kill();
          this.#stalled = null;
        },
      },
      'value is too large': {
        said: /key "too large" has a value of \d+ bytes, (?:which .* of the target must allow|.* delete that key in the source).*\n.* run the same command again/,
        isTrue: () => this.#hasTooLarge,
        follow: async () => {
          await this.#from.reader.call('DEL', 'too large');
          this.#hasTooLarge = false;
          this.#source = await this.#contents(this.#from);
        },
      },
    };
  }

  /** A copy expires with its original. But a target in use may have a lasting key of the same name. */
  get #mayLackCopies(): boolean {
    return this.#deleted.size > 0 || (this.#hasExpiringFields && this.#foreign.size > 0);
  }

  #command(): string[] {
    return [...this.#args, ...(this.#overwrite ? ['--overwrite'] : [])];
  }

  async #contents({ reader }: Store): Promise<Contents> {
    return new Map([...(await reader.keys()), ...(this.#hasEtcd ? [] : await reader.libraries())]);
  }

  async #changeSource(): Promise<void> {
    this.#trial.note('source changes');
    this.#formerSource = this.#source;
    await this.#from.reader.send(this.#data.changes());
    this.#source = await this.#contents(this.#from);
    for (const name of this.#formerSource.keys()) if (!this.#source.has(name)) this.#deleted.add(name);
  }

  /** Makes the target another store, which is in use. Some of its keys have the names of the source's. */
  async #swapTarget(): Promise<void> {
    const { dice, note } = this.#trial;
    note('target is in use');
    const { reader } = this.#to;
    const names = [
      dice.pick(this.#data.keys),
      ...this.#data.keys.filter(() => dice.chance(0.3)),
      ...(dice.chance(0.5) ? ['other'] : []),
    ];
    await reader.send([
      ['FLUSHDB'],
      ...[...new Set(names)].map(key => [dice.pick(['SET', 'RPUSH', 'SADD']), key, 'of another program']),
      ...(this.#hasEtcd
        ? []
        : [['FUNCTION', 'FLUSH'], libraryCommand(dice.pick(['one', 'three']), 'of another program')]),
    ]);
    this.#foreign = await this.#contents(this.#to);
  }

  async #demandForeignKept(): Promise<void> {
    if (this.#overwrite || this.#foreign.size === 0) return;
    demandSame(
      'without --overwrite, another store has changed',
      await this.#contents(this.#to),
      this.#foreign,
    );
  }

  async #demandExact(): Promise<void> {
    const found = await this.#contents(this.#to);
    const drawn = new Set(this.#data.keys.map(keyName));
    // `--overwrite` may have replaced a key before the source has lost it.
    const kept = [...this.#foreign].filter(([name]) => found.has(name) || !drawn.has(name));
    const sources = [this.#source, ...(this.#formerSource === null ? [] : [this.#formerSource])];
    demandSame(
      'exit 0, but the copy is not exact',
      found,
      ...sources.map(source => new Map([...kept, ...source])),
    );
  }

  /** The retry has finished, and clients use the target. Only then the first run goes on. */
  async #resumeAfterRetry(first: Started): Promise<void> {
    if (this.#overwrite) return;
    await this.#to.reader.send(this.#data.keys.map(key => ['SET', key, 'of a client']));
    const before = await this.#contents(this.#to);
    await first.resume();
    demandSame('a stalled run has changed the finished copy', await this.#contents(this.#to), before);
  }
}
