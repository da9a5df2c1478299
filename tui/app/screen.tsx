import { Box, Spacer, Text } from 'ink';
import { type ComponentType, useMemo } from 'react';
import { Caption } from '../bars/caption.tsx';
import { CheckLine } from '../bars/check-line.tsx';
import { FaultLine } from '../bars/fault-line.tsx';
import { FollowBar } from '../bars/follow-bar.tsx';
import { Header } from '../bars/header.tsx';
import { JobLine } from '../bars/job-line.tsx';
import { KeyBar } from '../bars/key-bar.tsx';
import { LessonCaption } from '../bars/lesson-caption.tsx';
import { LoadLine } from '../bars/load-line.tsx';
import { Prompt } from '../bars/prompt.tsx';
import { Replies } from '../bars/replies.tsx';
import { Welcome } from '../bars/welcome.tsx';
import { Line } from '../components/line.tsx';
import { Panel } from '../components/panel.tsx';
import { LanguageContext, StateContext, ThemeContext, useAppState } from '../hooks/use-app-state.ts';
import { PanelContext } from '../hooks/use-panel.ts';
import { type Band, MIN_COLUMNS, MIN_ROWS, type PlacedPanel } from '../layout/bands.ts';
import { FRAME_HEIGHT, FRAME_WIDTH } from '../layout/frame-size.ts';
import { faultsOf, hasCheckLine, hasJobLine, hasWelcome, layoutFor } from '../layout/screen-layout.ts';
import { Overlay } from '../overlays/overlay.tsx';
import { ClientsPanel } from '../panels/clients-panel.tsx';
import { ClusterPanel } from '../panels/cluster-panel.tsx';
import { EventsPanel } from '../panels/events-panel.tsx';
import { KeysPanel } from '../panels/keys-panel.tsx';
import { LinksPanel } from '../panels/links-panel.tsx';
import { LoadPanel } from '../panels/load-panel.tsx';
import { LogPanel } from '../panels/log-panel.tsx';
import { MessagesPanel } from '../panels/messages-panel.tsx';
import { RolesPanel } from '../panels/roles-panel.tsx';
import { SessionPanel } from '../panels/session-panel.tsx';
import { steppedRecord } from '../state/following.ts';
import { isOverview } from '../state/overview.ts';
import type { CommandLanguage } from '../state/prompt/command-language.ts';
import type { PanelId, State } from '../state/state.ts';
import type { Theme } from '../theme/theme.ts';

const Unrecorded = () => (
  <Panel>
    <Line as="dim">not recorded in the past</Line>
  </Panel>
);

const PANEL_COMPONENTS: Readonly<Record<PanelId, ComponentType>> = {
  nodes: ClusterPanel,
  links: LinksPanel,
  events: EventsPanel,
  log: LogPanel,
  roles: RolesPanel,
  load: LoadPanel,
  store: KeysPanel,
  session: SessionPanel,
  messages: MessagesPanel,
  clients: ClientsPanel,
};

/** The past has only the keys of the overview. */
const isUnrecorded = (state: State, panel: PanelId): boolean =>
  state.present !== null &&
  (panel === 'store' ? !isOverview(state) : panel === 'clients' || panel === 'session');

function Slot({ panel, width, height }: PlacedPanel) {
  const slot = useMemo(
    () => ({ id: panel, width: width - FRAME_WIDTH, height: height - FRAME_HEIGHT }),
    [panel, width, height],
  );
  const Component = isUnrecorded(useAppState(), panel) ? Unrecorded : PANEL_COMPONENTS[panel];
  return (
    <PanelContext value={slot}>
      <Component />
    </PanelContext>
  );
}

/** The panels of a band fill a column from top to bottom, and then the next column. */
function PanelBand({ band }: { readonly band: Band }) {
  if (band.kind === 'load-line') return <LoadLine />;
  return (
    <Box height={band.height} flexShrink={0} flexDirection="column" flexWrap="wrap">
      {band.panels.map(placed => (
        <Slot key={placed.panel} {...placed} />
      ))}
    </Box>
  );
}

/** What stands between the replies and the keys. */
function Advice() {
  const state = useAppState();
  if (state.tour !== null) return <Caption tour={state.tour} />;
  const stepped = steppedRecord(state);
  if (stepped !== null) return <FollowBar record={stepped} />;
  if (state.lesson !== null) return <LessonCaption lesson={state.lesson} />;
  if (hasJobLine(state)) return <JobLine />;
  if (hasWelcome(state)) return <Welcome />;
  if (!hasCheckLine(state)) return null;
  return (
    <Box height={1} paddingLeft={1} flexShrink={0} flexDirection="column">
      <CheckLine />
    </Box>
  );
}

function Content() {
  const state = useAppState();
  const { columns, rows } = state;
  const layout = layoutFor(state);
  if (layout.kind === 'too-small') {
    return (
      <Text wrap="truncate-end">{`raftkv\nneeds ${MIN_COLUMNS}x${MIN_ROWS}, is ${columns}x${rows}\nq quits`}</Text>
    );
  }
  const { bands } = layout;
  const area = { width: columns, height: bands.reduce((sum, { height }) => sum + height, 0) };
  const faults = faultsOf(state);
  return (
    <>
      <Header />
      <Box flexDirection="column" flexShrink={0}>
        {bands.map((band, at) => (
          <PanelBand key={at} band={band} />
        ))}
        {/* A window stands at the bottom, so that the panels that it refers to stay visible above it. */}
        <Box position="absolute" {...area} alignItems="flex-end">
          <Overlay area={area} />
        </Box>
        {faults.length > 0 && (
          <Box position="absolute" width={columns} marginTop={area.height - 1}>
            <FaultLine faults={faults} />
          </Box>
        )}
      </Box>
      <Replies />
      <Spacer />
      <Advice />
      <KeyBar />
      <Prompt />
    </>
  );
}

export interface ScreenProps {
  readonly state: State;
  readonly theme: Theme;
  readonly language: CommandLanguage;
}

/** The whole screen for one state. The terminal, `--once`, screenshots and tests all render this component. */
export function Screen({ state, theme, language }: ScreenProps) {
  return (
    <StateContext value={state}>
      <ThemeContext value={theme}>
        <LanguageContext value={language}>
          <Box width={state.columns} height={state.rows} flexDirection="column" overflowY="hidden">
            <Content />
          </Box>
        </LanguageContext>
      </ThemeContext>
    </StateContext>
  );
}
