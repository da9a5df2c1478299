/**
 * Creates user accounts.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import type { UserAccount, UserRole } from '../../src/cluster/gateway/config/users.ts';

export const accountOf = (name: string, role: UserRole, password: string): UserAccount => ({
  name,
  role,
  passwordSha256: createHash('sha256').update(password, 'utf8').digest('hex'),
});
