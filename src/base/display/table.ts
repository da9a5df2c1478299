/**
 * Aligns the columns of a text table.
 *
 * @module
 */
import { textWidth } from './clusters.ts';

interface TableStyle {
  /** Stands between two columns. Default: two spaces. */
  readonly gap?: string;
  /** Default: left. */
  readonly align?: 'left' | 'right';
}

/** Returns one line for each row. Widths count the cells of a terminal, so that wide characters keep the columns straight. */
export function tableLines(
  rows: readonly (readonly string[])[],
  { gap = '  ', align = 'left' }: TableStyle = {},
): readonly string[] {
  const widths: number[] = [];
  for (const row of rows) {
    for (const [column, cell] of row.entries())
      widths[column] = Math.max(widths[column] ?? 0, textWidth(cell));
  }
  const padded = (cell: string, column: number): string => {
    const padding = ' '.repeat((widths[column] ?? 0) - textWidth(cell));
    return align === 'left' ? cell + padding : padding + cell;
  };
  return rows.map(row => row.map(padded).join(gap).trimEnd());
}
