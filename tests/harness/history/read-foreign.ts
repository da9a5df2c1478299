/**
 * Reads a whole history of another tool from a text.
 *
 * @module
 */
import { type ForeignForm, foreignOperations } from '../../../src/harness/history/foreign/foreign-history.ts';

export const readForeignHistory = (text: string, form: ForeignForm) => [...foreignOperations([text], form)];
