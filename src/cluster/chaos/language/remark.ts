/**
 * Explains how an ambiguous argument was interpreted.
 *
 * @module
 */

const CLOCK_WITHOUT_UNIT = /^\s*(?:try\s+)?clock\s+\S+\s+([+\u2212-]?\d[\d.,]*)(?:\s|$)/i;

const PARTITION_WITHOUT_BAR = /^\s*(?:try\s+)?partition\s([^|#]*)(?:#.*)?$/i;

/** Returns a remark on a line that ran, or null if the line was unambiguous. */
export const remarkOn = (line: string): string | null => remarkOnClock(line) ?? remarkOnPartition(line);

function remarkOnPartition(line: string): string | null {
  const nodes = PARTITION_WITHOUT_BAR.exec(line)?.[1] ?? '';
  const lists = nodes.trim().replace(/\s+/g, ' ').replace(/ ?, ?/g, ',').split(' ');
  if (lists.length < 2) return null;
  return `${lists.join(' ')} was read as one group: for several groups, write ${lists.join(' | ')} with every node in a group (in a shell, quote the bar)`;
}

function remarkOnClock(line: string): string | null {
  const offset = CLOCK_WITHOUT_UNIT.exec(line)?.[1];
  if (offset === undefined || !/[1-9]/.test(offset)) return null;
  return `${offset} was read as milliseconds: write ${offset}ms, or ${offset}s for seconds`;
}
