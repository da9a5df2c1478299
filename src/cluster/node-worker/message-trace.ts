/**
 * Writes to the trace which messages a node sends and receives. Each message has an id, which stays with the message
 * while it is inside this process.
 *
 * The trace omits clock messages. It also omits heartbeats, which would fill most of the file, unless the cluster is
 * slowed down for observation.
 *
 * @module
 */
import type { Frame } from '../../store/node/wire/frame.ts';
import type { Pace } from '../common/time/pace.ts';
import type { TraceFile } from '../common/trace-file.ts';
import { messageAt, messageCount } from '../router/frame-pack.ts';
import { RAFT_LANGUAGE } from '../router/message-language.ts';

/** Upper limit for node numbers, which are below 255. */
const NODES = 256;
/** Upper limit for the number of messages that one node sends per second. */
const PER_SECOND = 1_000_000;

export class MessageTrace {
  readonly #file: TraceFile;
  readonly #node: number;
  readonly #pace: Pace;
  /** Message counter. It starts above all numbers that earlier runs of the node have used. */
  #count = process.hrtime()[0] * PER_SECOND;

  constructor(file: TraceFile, node: number, pace: Pace) {
    this.#file = file;
    this.#node = node;
    this.#pace = pace;
  }

  /** Returns the frame with the ids of its messages. The id is 0 for a message that the trace omits. */
  sent(frame: Frame): Frame {
    const ids = Array.from({ length: messageCount(frame) }, (_, position) => this.#sent(frame, position));
    return ids.some(id => id > 0) ? { ...frame, ids } : frame;
  }

  received({ ids = [] }: Frame): void {
    for (const id of ids) if (id > 0) this.#file.add(this.#node, { ev: 'deliver', id });
  }

  #sent(frame: Frame, position: number): number {
    const message = messageAt(frame, position);
    const kind = RAFT_LANGUAGE.nameOf(message.kind) ?? 'unknown';
    const isRoutine = kind.startsWith('Heartbeat') && this.#pace.speed === 1;
    if (isRoutine || RAFT_LANGUAGE.isAside?.(message.kind)) return 0;
    this.#count += 1;
    const id = this.#count * NODES + this.#node;
    const fields = RAFT_LANGUAGE.fieldsOf(message);
    this.#file.add(this.#node, { ev: 'message', id, to: frame.to, kind, fields });
    return id;
  }
}
