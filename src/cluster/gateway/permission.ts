/**
 * Error replies for commands that the user's role does not allow.
 *
 * @module
 */
import { type ErrorReply, error } from '../../store/kv/replies/reply.js';
import type { ClientState } from './client-state.js';
import { roleSuffices, type UserRole } from './config/users.js';

/** @param what the command in the notation of Redis, such as `set` or `config|set` */
export function permissionRefusal({ user }: ClientState, needed: UserRole, what: string): ErrorReply | null {
  if (user !== null && roleSuffices(user.role, needed)) return null;
  return error(`NOPERM User ${user?.name ?? 'nobody'} has no permissions to run the '${what}' command`);
}
