/**
 * Reads the source line that a frame of `sourceStack` names.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { shippedFile } from '../../src/base/config/load-config.ts';

const sources = new Map<string, readonly string[]>();

/** @throws Error if the frame names no source file */
export function sourceLineOf(frame: string): string {
  const [, file, line] = /[ (]((?:src|tools|tui|workers|tests)\/\S+\.tsx?):(\d+):\d+\)?$/.exec(frame) ?? [];
  if (file === undefined) throw new Error(`the frame names no source file: ${frame}`);
  const lines = sources.get(file) ?? readFileSync(shippedFile(file), 'utf8').split('\n');
  sources.set(file, lines);
  return lines[Number(line) - 1] ?? '';
}
