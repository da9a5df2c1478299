/**
 * Begins the protocol with a node: sends the node its own id and the ids of all nodes.
 *
 * @module
 */

import { OwnNodeError } from '../own-node-error.ts';
import type { Answer } from '../protocol/client-port.ts';
import { idOf } from '../protocol/message.ts';
import type { ProtocolErrorLog } from '../protocol/protocol-errors.ts';
import { shown } from '../protocol/read-message.ts';
import type { NodeNetwork } from './node-network.ts';

/** The parts of a node's process that the start needs. */
interface Started {
  readonly write: Parameters<NodeNetwork['attach']>[1];
  readonly hasOpenLine: boolean;
}

const SILENCE_ADVICE =
  'it needs longer to start (--start-timeout allows it more seconds), it does not flush standard output, or it waits for the end of its input';

/** Thrown if a node does not reply to `init` correctly. */
export class InitFailure extends OwnNodeError {
  /** The message without advice for the command line. */
  readonly finding: string;
  /** Whether the node has printed nothing at all, so that it may only be slow. */
  readonly isSilent: boolean;

  constructor(finding: string, isSilent: boolean) {
    super('node-ended', isSilent ? `${finding}: ${SILENCE_ADVICE}` : finding);
    this.finding = finding;
    this.isSilent = isSilent;
  }
}

/** Sends `init`, which is the first line that a node reads, even if other nodes send messages meanwhile. @throws InitFailure */
export async function introduceNode(
  network: NodeNetwork,
  node: number,
  process: Started,
  protocolErrors: ProtocolErrorLog,
  timeoutMs: number,
): Promise<void> {
  network.attach(node, line => process.write(line));
  const init = { type: 'init', node_id: idOf(node), node_ids: network.nodeIds };
  const answer = await network.request('c0', idOf(node), init, timeoutMs);
  if (answer.kind === 'reply' && answer.body.type === 'init_ok') return network.welcome(node);
  const isSilent =
    answer.kind === 'nothing' &&
    protocolErrors.firstProtocolError === null &&
    !process.hasOpenLine &&
    protocolErrors.lines === 0;
  throw new InitFailure(
    `expected init_ok as the answer to init, found ${foundIn(answer, process, protocolErrors, timeoutMs)}`,
    isSilent,
  );
}

function foundIn(
  answer: Answer,
  process: Started,
  protocolErrors: ProtocolErrorLog,
  timeoutMs: number,
): string {
  switch (answer.kind) {
    case 'nothing':
      return `nothing within ${timeoutMs / 1000} s; ${reasonOf(process, protocolErrors)}`;
    case 'error':
      return shown(`error ${answer.code} ${answer.text}`);
    case 'reply':
      return shown(JSON.stringify(answer.body));
  }
}

/** Describes what the program did instead of a correct reply. */
function reasonOf(process: Started, { firstProtocolError, lines, lastSent }: ProtocolErrorLog): string {
  if (firstProtocolError !== null) return firstProtocolError;
  if (process.hasOpenLine) return 'it printed an incomplete line: each message must end with a newline';
  if (lines === 0) return 'it printed nothing';
  return lastSent === null ? 'it printed something else' : `it sent ${lastSent}`;
}
