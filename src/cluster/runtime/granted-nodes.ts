/**
 * Starts the nodes to which the log has granted a new incarnation, on one host and on several.
 *
 * @module
 */
import { messageOf } from '../../base/text/errors.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import { isDiskFull } from '../data/file-reasons.ts';
import type { RebuildingHost } from './rebuilding-host.ts';

/** Each attempt to start a node on a full disk costs a thread and a line in the log. */
const AFTER_FULL_DISK_MS = 5_000;

export interface Grants {
  /** Nodes that may begin now. */
  readonly granted: readonly number[];
  /** Gives the node its new incarnation and empty files. Returns false if the grant has ended. */
  begin(node: number): boolean;
}

interface Parts {
  readonly runtime: Pick<RebuildingHost, 'supervisor' | 'spreadAddresses' | 'inTurn' | 'disks'>;
  readonly grants: Grants;
  readonly delay: (ms: number) => Promise<void>;
  readonly isClosed: () => boolean;
  /** Called after the first attempt to start a node. */
  readonly onStart?: () => void;
  /** Receives the error of a later attempt. */
  readonly onError: (error: unknown) => void;
  readonly say: (text: string) => void;
}

export class GrantedNodes {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** @throws ControlError */
  async start(): Promise<void> {
    const { grants, runtime, isClosed, onStart } = this.#parts;
    if (grants.granted.length === 0) return;
    const { supervisor } = runtime;
    await this.#inTurn(async () => {
      for (const node of grants.granted) {
        if (!runtime.disks.room.mayBegin(node)) continue;
        const mayRun = supervisor.nodes.includes(node) && supervisor.describe(node).state !== 'faulty';
        if (mayRun) await supervisor.remove(node);
        if (isClosed() || !grants.begin(node)) continue;
        await this.#awaitStart(node, supervisor.start(node).finally(onStart));
      }
    });
  }

  /** Reports a full disk within the turn, because the error of a turn has lost that code. */
  #inTurn(start: () => Promise<void>): Promise<void> {
    return this.#parts.runtime.inTurn(() =>
      start().catch((error: unknown) => {
        if (!isDiskFull(error)) throw error;
        this.#parts.say(
          'a new or rebuilt node cannot start, because the disk is full. The node starts when you free space',
        );
        throw new ControlError('node-down', messageOf(error));
      }),
    );
  }

  /** A node cannot create its first files on a full disk, so that start is retried. */
  async #awaitStart(node: number, start: Promise<void>): Promise<void> {
    try {
      await start;
    } catch (error) {
      if (isDiskFull(error)) this.#retryStart(node).catch(this.#parts.onError);
      throw error;
    }
    this.#parts.runtime.spreadAddresses();
  }

  async #retryStart(node: number): Promise<void> {
    const { runtime, delay, isClosed } = this.#parts;
    await delay(AFTER_FULL_DISK_MS);
    if (!isClosed()) await this.#inTurn(() => this.#awaitStart(node, runtime.supervisor.revive(node)));
  }
}
