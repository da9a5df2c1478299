/**
 * `notify-keyspace-events` goes through the log, so that it holds at all nodes, and across restarts and snapshots.
 *
 * @module
 */
import type { Engine } from '../../store/engine/engine.ts';
import { failureReply, refusal } from '../../store/engine/outcome-replies.ts';
import { OPCODE_KEY_EVENTS } from '../../store/kv/commands/log-commands.ts';
import { KEY_EVENTS_LEVEL } from '../../store/kv/level.ts';
import type { ErrorReply } from '../../store/kv/replies/reply.ts';
import type { GatewayServices } from './gateway-command.ts';

export const canLogKeyEvents = (engine: Engine): boolean =>
  engine.keyEvents !== undefined && engine.level() >= KEY_EVENTS_LEVEL;

/** Resolves with null when the setting holds. @param letters null removes the setting from the log */
export function logKeyEvents(
  letters: string | null,
  { submit }: GatewayServices,
): Promise<ErrorReply | null> {
  const args = letters === null ? [] : [letters];
  return new Promise(resolve =>
    submit(
      builder => builder.append(OPCODE_KEY_EVENTS, args),
      ['config', 'set', 'notify-keyspace-events', ...args],
      outcome => {
        if (outcome === null) resolve(refusal('overloaded', 'too much is in flight; not executed'));
        else resolve(outcome.kind === 'done' ? null : failureReply(outcome));
      },
      0,
    ),
  );
}
