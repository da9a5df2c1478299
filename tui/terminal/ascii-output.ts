import { asciiText } from '../../src/base/display/text.ts';

/** Replaces the non-ASCII characters of replies and events, and leaves escape codes as they are. */
export const asciiOutput = (output: string): string => output.replace(/[^\0-~]+/g, asciiText);
