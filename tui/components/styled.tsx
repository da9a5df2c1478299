import { Text } from 'ink';
import { Children, memo, type ReactNode } from 'react';
import { useTheme } from '../hooks/use-app-state.ts';
import { cellText } from '../ink-workarounds/cell-text.ts';
import type { StyleName } from '../theme/theme.ts';

export interface StyledProps {
  readonly as?: StyleName | undefined;
  readonly inverse?: boolean | undefined;
  readonly children?: ReactNode;
}

/** Ink's `Text` in a style of the theme. Text that is too long ends with an ellipsis. Text that keeps changing needs `Spans`. */
export const Styled = memo(function Styled({ as = 'plain', inverse = false, children }: StyledProps) {
  return (
    <Text {...useTheme().styles[as]} inverse={inverse} wrap="truncate-end">
      {Children.map(children, child => (typeof child === 'string' ? cellText(child) : child))}
    </Text>
  );
});
