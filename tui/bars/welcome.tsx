import { Box } from 'ink';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { FitRow } from '../components/fit-row.tsx';
import { KeyHint } from '../components/key-hint.tsx';
import { Line } from '../components/line.tsx';
import { Styled } from '../components/styled.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { hasCheckLine } from '../layout/screen-layout.ts';
import { CheckLine } from './check-line.tsx';

/** A shell command that connects to the cluster, once a node is up. */
function Connection({ status }: { readonly status: ClusterStatus | null }) {
  const node = status?.nodes.find(({ state }) => state === 'up');
  if (status === null || node === undefined)
    return <Line>any Redis client can connect, as soon as it is up</Line>;
  const host = node.host === 'localhost' ? '' : ` -h ${node.host}`;
  const ports = status.nodes.map(({ port }) => port);
  return (
    <Line>
      any Redis client: <Styled as="bold">{`redis-cli${host} -p ${node.port}`}</Styled>
      {ports.length > 1 && (
        <Styled as="dim">{`; ports ${Math.min(...ports)} to ${Math.max(...ports)}, any will do`}</Styled>
      )}
    </Line>
  );
}

/** Shows new users how to begin and how to connect. */
export function Welcome() {
  const state = useAppState();
  const { borders, styles } = useTheme();
  const isChecking = hasCheckLine(state);
  const { color } = styles.accent;
  return (
    <Box
      flexDirection="column"
      flexShrink={0}
      marginLeft={1}
      paddingLeft={1}
      borderStyle={borders.heavy}
      borderTop={false}
      borderRight={false}
      borderBottom={false}
      {...(color === undefined ? {} : { borderColor: color })}
    >
      {isChecking ? (
        <CheckLine />
      ) : (
        <Box columnGap={1}>
          <Styled as="bold">New here?</Styled>
          <KeyHint name="T" does="starts the tour" as="bold" />
        </Box>
      )}
      <FitRow columnGap={3}>
        {isChecking && <KeyHint name="T" does="tour" />}
        <KeyHint name="enter" does="explains the node" />
        {!isChecking && <KeyHint name="x" does="kills it" />}
        <KeyHint name=":" does="takes commands" />
        <KeyHint name="esc" does="hides this" press="escape" />
      </FitRow>
      {state.facts.hasGateway === false ? (
        <Line as="dim">no ports are open (--no-gateway); :set KEY VALUE writes</Line>
      ) : (
        <Connection status={state.status} />
      )}
    </Box>
  );
}
