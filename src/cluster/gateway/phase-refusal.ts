/** @module The error for commands that the gateway answers from its replica, while the node's phase forbids that. */
import type { Engine } from '../../store/engine/engine.ts';
import { refusal } from '../../store/engine/outcome-replies.ts';
import type { ErrorReply } from '../../store/kv/replies/reply.ts';
import { DIFFERS } from '../../store/node/phase.ts';

export const phaseRefusal = (engine: Pick<Engine, 'allows'>): ErrorReply | null =>
  engine.allows?.('reply') === false ? refusal('differs', DIFFERS) : null;
