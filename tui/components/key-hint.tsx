import { memo } from 'react';
import type { StyleName } from '../theme/theme.ts';
import { Clickable } from './clickable.tsx';
import { Styled } from './styled.tsx';

interface KeyHintProps {
  /** The key as it is shown. */
  readonly name: string;
  readonly does: string;
  /** The key that a click presses. Default: `name`. Empty: none. */
  readonly press?: string;
  readonly as?: StyleName;
}

/** A key and what it does. A click presses the key. */
export const KeyHint = memo(function KeyHint({ name, does, press = name, as = 'plain' }: KeyHintProps) {
  return (
    <Clickable click={press === '' ? { select: {} } : { press }} columnGap={1}>
      <Styled as="key">{name}</Styled>
      <Styled as={as}>{does}</Styled>
    </Clickable>
  );
});
