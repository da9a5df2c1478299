/**
 * Builds one line of the command language from the arguments that a client sent.
 *
 * @module
 */
import { escapeByte } from '../../base/stored-text.ts';

/** `CHAOS --json LINE` replies with the result of the line as JSON, also if the command failed. */
export const AS_JSON = '--json';

/** Arguments that need no quotes in the command language. */
const PLAIN = /^[!$%&()*+,\-./0-9:;<=>?@A-Z[\]^_`a-z{|}~]+$/;

/** A single argument is the whole line. With several arguments, each argument is one word and is quoted if necessary. */
export const lineOf = (args: readonly string[]): string => {
  const [only] = args;
  if (args.length === 1 && only !== undefined) return only;
  return args.map(word => (PLAIN.test(word) ? word : quote(word))).join(' ');
};

const quote = (word: string): string => {
  const escaped = word.replace(/["\\]|[^ -~]/g, byte =>
    byte === '"' || byte === '\\' ? `\\${byte}` : escapeByte(byte),
  );
  return `"${escaped}"`;
};
