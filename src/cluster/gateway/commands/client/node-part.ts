/**
 * The part of a CLIENT subcommand that one node executes for its own clients. `cluster-wide.ts` combines the parts.
 *
 * @module
 */
import type { ErrorReply } from '../../../../store/kv/replies/reply.ts';
import type { Caller } from '../../channels/client-request.ts';
import type { GatewayServices } from '../../gateway-command.ts';

export interface NodePart {
  /** Null if the node could not finish its part. */
  readonly result: string | Promise<string | null>;
  /** The only nodes that can have the selected clients. Default: all nodes. */
  readonly nodes?: readonly number[];
}

/** Returns an error, and does nothing, if the arguments are wrong. */
export type RunPart = (
  caller: Caller,
  args: readonly string[],
  gateway: GatewayServices,
) => NodePart | ErrorReply;
