/**
 * Reads keys and values while the screen needs them.
 *
 * @module
 */
import type { ClientAccess } from '../../src/base/config/client-access.ts';
import { bytesOfText } from '../../src/base/stored-text.ts';
import type { ClusterHandle } from '../../src/cluster/control/handle.ts';
import type { LocalCommand } from '../state/local-command.ts';
import type { Activities as ActivityState } from '../state/state.ts';
import { KeySources } from './key-sources.ts';
import { type KeyInterest, StoreBrowser } from './store-browser.ts';

const TURN_MS = 250;
/** After a change, the nodes are read in this many turns in a row. */
const EAGER_TURNS = 3;
/** While nothing has changed, the nodes are read only in every such turn. */
const QUIET_TURNS = 4;
const RESTING_TURNS = 40;

export interface WatchedKeys extends KeyInterest {
  /** Changes when the user has done something that may change the keys. */
  readonly version: string;
  /** Whether the screen needs the keys now. Otherwise they are read only after a command about the keys panel. */
  readonly isNeeded: boolean;
  readonly isResting: boolean;
}

export interface StoreWatchContext {
  /** The cluster on the screen: the user's own or a guest cluster. */
  readonly handle: ClusterHandle;
  /** Credentials for connections to the ports of the nodes. */
  readonly access: ClientAccess;
  /** Returns null while the keys cannot be read. */
  readonly watchedKeys: () => WatchedKeys | null;
  readonly show: (changed: Partial<ActivityState>) => void;
}

export class StoreWatch {
  readonly #context: StoreWatchContext;
  readonly #sources: KeySources;
  readonly #browser: StoreBrowser;
  readonly #timer: NodeJS.Timeout;
  #isLooking = false;
  #isStopped = false;
  /** Counts the commands about the panel. A result from before the newest command is discarded. */
  #commands = 0;
  #shownCommands = 0;
  #version = '';
  /** Turns since the last change. */
  #turns = 0;

  constructor(context: StoreWatchContext) {
    this.#context = context;
    this.#sources = new KeySources(context.handle, context.access);
    this.#browser = new StoreBrowser(this.#sources);
    this.#timer = setInterval(() => this.#turn(), TURN_MS);
  }

  /** Changes what the panel lists, and reads the store at once. */
  perform(command: Extract<LocalCommand, { kind: 'watch' | 'browse' | 'find' | 'database' }>): void {
    switch (command.kind) {
      case 'watch':
        this.#browser.watched = command.key === null ? null : bytesOfText(command.key);
        break;
      case 'browse':
        this.#browser.filter({ prefix: bytesOfText(command.prefix) });
        break;
      case 'find':
        this.#browser.filter({ contained: bytesOfText(command.text) });
        break;
      case 'database':
        this.#browser.choose(command.database);
        break;
    }
    this.#commands++;
    void this.#look();
  }

  /** Returns the type, size, TTL and content of a key. */
  async readKey(key: string): Promise<readonly string[]> {
    return this.#browser.read(await this.#context.handle.status(), key);
  }

  /** Forgets the cluster. The next read searches the cluster that is shown then. */
  disconnect(): void {
    this.#sources.close();
    this.#browser.filter({});
  }

  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#timer);
    this.disconnect();
  }

  #turn(): void {
    const watched = this.#context.watchedKeys();
    if (this.#isLooking || watched === null) return;
    if (!watched.isNeeded && this.#commands === this.#shownCommands) return;
    this.#turns = watched.version === this.#version ? this.#turns + 1 : 0;
    this.#version = watched.version;
    const period = watched.isResting ? RESTING_TURNS : QUIET_TURNS;
    if (this.#turns < EAGER_TURNS || this.#turns % period === 0) void this.#look();
  }

  async #look(): Promise<void> {
    const { watchedKeys, show } = this.#context;
    const watched = watchedKeys();
    if (this.#isLooking || this.#isStopped || watched === null) return;
    const commands = this.#commands;
    this.#isLooking = true;
    const view = await this.#browser.look(watched).finally(() => {
      this.#isLooking = false;
    });
    const isSameCluster = watchedKeys()?.status.startedAtMs === watched.status.startedAtMs;
    const isCurrent = commands === this.#commands;
    if (isSameCluster && isCurrent && !this.#isStopped) {
      this.#shownCommands = commands;
      show(view);
    }
    if (!isCurrent || (this.#browser.isSearching && watched.isNeeded)) void this.#look();
  }
}
