/**
 * Errors of a call that a script has written wrongly.
 *
 * @module
 */
import { error } from '../../replies/reply.ts';

export const UNKNOWN = error('ERR Unknown Redis command called from script');
export const WRONG_NUMBER = error('ERR Wrong number of args calling Redis command from script');
