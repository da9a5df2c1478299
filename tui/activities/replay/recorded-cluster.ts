/**
 * Shows a trace like a cluster that rejects all commands.
 *
 * @module
 */
import { OperationFailed } from '../../../src/base/console/cli-error.ts';
import type { ClusterHandle, CommandResult } from '../../../src/cluster/control/handle.ts';
import type { SeenMessages } from '../../../src/cluster/router/message-tap.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import type { LinkAt } from '../../../src/explain/view/selected.ts';
import type { SessionEvent } from '../../state/session-event.ts';
import { Player } from './player.ts';
import type { Replay } from './trace-replay.ts';

const REFUSAL: CommandResult = {
  kind: 'failed',
  text: 'this is a recording: commands do not work',
  code: 'recording',
};

/** Plays a trace in the program. */
export class ReplayPlayer extends Player {
  readonly #replay: Replay;

  constructor(replay: Replay, happen: (sessionEvent: SessionEvent) => void) {
    super(replay, happen);
    this.#replay = replay;
  }

  /** Returns a handle for the parts of the program that need a cluster. */
  handle(): ClusterHandle {
    return {
      execute: async () => REFUSAL,
      status: async (): Promise<ClusterStatus> => this.#status(),
      subscribe: () => () => {},
      stop: async () => this.stop(),
    };
  }

  /** Returns the messages of a link up to the shown time. */
  messagesOf({ from, to }: LinkAt): SeenMessages {
    return { nowMs: this.#replay.atMs, messages: this.#replay.messagesBetween(from, to) };
  }

  #status(): ClusterStatus {
    const { status } = this.#replay.picture;
    if (status === null) throw new OperationFailed('the trace is empty');
    return status;
  }
}
