/**
 * Removes passwords from the recorded replies to commands with secret arguments.
 *
 * @module
 */
import { SECRET_SETTING } from '../../../base/text/secret-commands.ts';
import type { RecordedReply } from '../../../contract/calls/recorded-reply.ts';

const HIDDEN = '***';
/** Matches a text up to its first quotation of anything but a command's name. */
const BEFORE_QUOTE = /^(?:command ['`][\w.|]+['`]|'[\w.|]+' command|[^'"`«])*/;

/** `settings`: hides the passwords that CONFIG GET returns. `quotations`: also hides the arguments that an error quotes. */
export type Secrecy = 'settings' | 'quotations';

export function replyWithoutSecrets(reply: RecordedReply, secrecy: Secrecy | undefined): RecordedReply {
  if (secrecy === undefined) return reply;
  if (reply.type === 'array') {
    const items = reply.items.map((item, at): RecordedReply => {
      if (item.type !== 'string') return replyWithoutSecrets(item, secrecy);
      const name = reply.items[at - 1];
      const isPassword = name?.type === 'string' && SECRET_SETTING.test(name.value);
      return isPassword && item.value !== '' ? { type: 'string', value: HIDDEN } : item;
    });
    return { ...reply, items };
  }
  if ((reply.type !== 'error' && reply.type !== 'string') || secrecy === 'settings') return reply;
  // An error may quote only the beginning of an argument, so a search for the password could miss it.
  const [kept = ''] = BEFORE_QUOTE.exec(reply.value) ?? [];
  return kept === reply.value ? reply : { ...reply, value: kept + HIDDEN };
}
