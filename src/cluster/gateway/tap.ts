/**
 * MONITOR: one client at a time receives the commands that all other clients send to this node. From the log, the client also receives the
 * commands that scripts call, and the writes of other nodes.
 *
 * MONITOR never slows down other clients. If the monitoring client reads too slowly, commands are left out and the client receives the
 * number of missing commands.
 *
 * @module
 */
import { hasSecretArguments } from '../../base/text/secret-commands.ts';
import { simple, type TaggedReply } from '../../store/kv/replies/reply.ts';
import type { ChangeObserver } from '../../store/kv/store/change-observer.ts';
import { nodeOf } from '../../store/node/peer-id.ts';
import { raftId } from '../../store/raft/types/ids.ts';
import type { ClientState } from './client-state.ts';
import { type KeyWatch, SKIP_REASONS } from './key-watch.ts';

/** The client that uses MONITOR. */
export interface TapWatcher {
  readonly state: ClientState;
  /** Writes a message outside the order of the replies. Returns false if the client reads too slowly. Nothing is written in that case. */
  offer(reply: TaggedReply): boolean;
}

const MAX_WORD_CHARACTERS = 1024;

/** Whether a node, and no client, has written the command into the log. */
const isOfNodes = ([name = '']: readonly string[]): boolean => name.startsWith('log.');

export class Tap {
  #watcher: TapWatcher | null = null;
  #lost = 0;
  readonly #replica: KeyWatch;
  readonly #log: ChangeObserver = {
    needsOnlyKeys: true,
    overflowed: () => {
      if (this.#replica.mayPublish)
        this.#watcher?.offer(
          simple(`${timestamp()} ... (the commands of a long script or transaction left out)`),
        );
    },
    skipped: cause => {
      this.#watcher?.offer(
        simple(`${timestamp()} ... (writes of other nodes left out: ${SKIP_REASONS[cause]})`),
      );
    },
    keyChanged: () => {},
    allChanged: () => {},
    called: (words, database, origin) => {
      if (!this.#replica.mayPublish || isOfNodes(words)) return;
      // Client libraries such as redis-py expect a colon in every source but `lua`.
      this.#print(`${database} ${origin === undefined ? 'lua' : `node:${nodeOf(raftId(origin))}`}`, words);
    },
  };

  constructor(replica: KeyWatch) {
    this.#replica = replica;
  }

  get isOpen(): boolean {
    return this.#watcher !== null;
  }

  /** Returns false if another client already uses MONITOR. */
  open(watcher: TapWatcher): boolean {
    if (this.#watcher !== null && this.#watcher !== watcher) return false;
    this.#watcher = watcher;
    this.#lost = 0;
    this.#replica.set(this.#log, true);
    return true;
  }

  /** Does nothing if `watcher` is not the current MONITOR client. */
  close(watcher: TapWatcher): void {
    if (this.#watcher !== watcher) return;
    this.#watcher = null;
    this.#replica.set(this.#log, false);
  }

  /** @param args command name first */
  show(from: ClientState, args: readonly string[]): void {
    if (this.#watcher?.state === from) return;
    this.#print(`${from.database} ${from.address}`, args);
  }

  #print(source: string, args: readonly string[]): void {
    const watcher = this.#watcher;
    if (watcher === null || hasSecretArguments(args)) return;
    if (this.#lost > 0 && watcher.offer(simple(`${timestamp()} ... (${this.#lost} commands left out)`))) {
      this.#lost = 0;
    }
    const words = args.map(quoted).join(' ');
    if (!watcher.offer(simple(`${timestamp()} [${source}] ${words}`))) this.#lost++;
  }
}

function timestamp(): string {
  const nowMs = Date.now();
  return `${Math.floor(nowMs / 1000)}.${String((nowMs % 1000) * 1000).padStart(6, '0')}`;
}

const ESCAPES: Readonly<Record<string, string>> = {
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '"': '\\"',
  '\\': '\\\\',
};

/** Quotes bytes in the format of Redis. */
function quoted(word: string): string {
  const shown = word.length > MAX_WORD_CHARACTERS ? `${word.slice(0, MAX_WORD_CHARACTERS)}...` : word;
  const escaped = shown.replace(
    /["\\]|[^ -~]/g,
    byte => ESCAPES[byte] ?? `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
  return `"${escaped}"`;
}
