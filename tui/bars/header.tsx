import { Box } from 'ink';
import { count } from '../../src/base/display/format.ts';
import { FitRow } from '../components/fit-row.tsx';
import { Styled } from '../components/styled.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { Spans } from '../ink-workarounds/spans.tsx';
import { headerMode, headerParts } from './header-parts.ts';

/** The first row: leader, quorum, and whether the cluster can write. On a narrow screen the last parts are left out. */
export function Header() {
  const state = useAppState();
  const theme = useTheme();
  const { status, facts, phase, mode } = state;
  const { separator } = theme.glyphs;
  return (
    <Box height={1} flexShrink={0} columnGap={1} paddingLeft={1}>
      <Styled as="bold">raftkv</Styled>
      <FitRow flexGrow={1} flexBasis={0} columnGap={1}>
        {mode.kind === 'offer' ? (
          <Styled as="dim">{`${separator} a cluster runs at ${mode.address}`}</Styled>
        ) : status === null ? (
          // The number of nodes in a remote cluster is unknown until its first status.
          <Styled as="dim">{`${separator} ${facts.nodes === 0 ? '' : `${count(facts.nodes, 'node')}, `}${facts.store}`}</Styled>
        ) : phase.kind === 'silent' ? (
          <Styled as="warning">{`${separator} no connection; this is the last known state`}</Styled>
        ) : (
          headerParts({ state, theme }, status).map((part, at) => (
            <Spans key={at} row={[{ text: `${separator} `, style: 'border' }, ...part]} />
          ))
        )}
      </FitRow>
      <Spans row={[headerMode({ state, theme })]} />
    </Box>
  );
}
