/**
 * Recognises calls of commands that only another server has, such as those of a module.
 *
 * @module
 */
import { GATEWAY_COMMANDS } from '../../../src/base/command-names.ts';
import type { RecordedCall, RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';

const OF_GATEWAY: ReadonlySet<string> = new Set(GATEWAY_COMMANDS);

/** Whether another server has executed a command that this project does not have. */
export const isUnknown = (event: RecordedEvent): event is RecordedCall =>
  event.kind === 'call' &&
  event.protocol !== undefined &&
  event.outcome === 'done' &&
  commandNamed(event.args[0] ?? '') === undefined &&
  !OF_GATEWAY.has((event.args[0] ?? '').toLowerCase());
