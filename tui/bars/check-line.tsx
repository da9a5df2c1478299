import { count, grouped } from '../../src/base/display/format.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { effectOfLosing, reachableVoters } from '../../src/explain/texts/quorum-effect.ts';
import { standsStill } from '../../src/explain/view/status-facts.ts';
import { Clickable } from '../components/clickable.tsx';
import { FitRow } from '../components/fit-row.tsx';
import { Line } from '../components/line.tsx';
import { Styled } from '../components/styled.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { Spans } from '../ink-workarounds/spans.tsx';
import { hasLinkFault } from '../layout/screen-layout.ts';
import { type Row, rowWidth, span } from '../pictures/rows.ts';
import { mayStartAfresh } from '../state/fresh-start.ts';
import type { State } from '../state/state.ts';

/** Cells before the line within the welcome text, and between its two parts. */
const MARGINS = 6;

interface Advice {
  readonly row: Row;
  /** The key that a click presses. */
  readonly press?: string;
}

const pressing = (press: string, does: string, name = press): Advice => ({
  press,
  row: [span(name, 'key'), span(` ${does}`)],
});

/** Names the command that brings the quorum back, or at least a part of it. */
function repair(status: ClusterStatus): Advice {
  const has = (...states: readonly string[]): boolean =>
    status.nodes.some(({ state }) => states.includes(state));
  if (has('down', 'faulty')) return pressing(':', 'brings the nodes back', ':revive all');
  if (has('paused')) return pressing(':', 'continues the nodes', ':resume all');
  return has('starting') ? { row: [span('nodes are starting …', 'dim')] } : pressing('H', 'heals all links');
}

/** Suggests the next step: heal a faulty link, kill the leader if the remaining nodes still have a quorum, or else revive the dead nodes. */
function adviceFor(state: State): Advice {
  const { status, leadersKilled } = state;
  if (status === null) return { row: [] };
  if (reachableVoters(status) < status.quorum) return repair(status);
  if (standsStill(status)) return pressing('P', 'lets time go on');
  if (hasLinkFault(state)) return pressing('H', 'heals all links');
  if (status.leader === null) return { row: [span('waiting for a leader …', 'dim')] };
  const isLast = effectOfLosing(status, [status.leader]).losesQuorum;
  if (isLast && status.nodes.some(({ state }) => state === 'down')) return repair(status);
  const row =
    leadersKilled === 0
      ? [span('Press ', 'bold'), span('K', 'key'), span(' to kill the leader. Is any write lost?', 'bold')]
      : [span('K', 'key'), span(' kills the next one', 'bold')];
  return { row, press: 'K' };
}

/** The result of the live check so far, and a hint for testing the cluster harder. */
export function CheckLine() {
  const state = useAppState();
  const { glyphs } = useTheme();
  const { check, leadersKilled, columns } = state;
  if (check === null) return null;
  if (check.verdict === 'not-linearizable') {
    const { violations = 1, checked, proof } = check;
    const wrong = violations === 1 ? 'WRONG REPLY after' : `${violations} WRONG REPLIES in`;
    return (
      <Line>
        <Styled as="bad" inverse>{` ${wrong} ${count(checked, 'operation')} `}</Styled>
        {mayStartAfresh(state) && <Styled as="key">{' F'}</Styled>}
        {mayStartAfresh(state) && ' fresh cluster '}
        {` ${proof[0] ?? ''}`}
      </Line>
    );
  }
  const { row, press } = adviceFor(state);
  const resultWith = (kills: string): Row =>
    check.checked === 0
      ? [span(`${kills}nothing checked yet`, 'dim')]
      : [span(`${glyphs.ok} ${kills}${grouped(check.checked)} operations, 0 lost`, 'good')];
  const whole = resultWith(leadersKilled === 0 ? '' : `${count(leadersKilled, 'leader')} killed, `);
  // The hint matters more than the number of kills.
  const result = (
    <Spans key="result" row={rowWidth([...whole, ...row]) + MARGINS <= columns ? whole : resultWith('')} />
  );
  const advice = (
    <Clickable key="advice" click={press === undefined ? { select: {} } : { press }}>
      <Spans row={row} />
    </Clickable>
  );
  return (
    <FitRow flexShrink={0} columnGap={3}>
      {leadersKilled === 0 ? [advice, result] : [result, advice]}
    </FitRow>
  );
}
