import { useStdout } from 'ink';
import { memo, useEffect, useSyncExternalStore } from 'react';
import { MotionContext } from '../hooks/use-app-state.ts';
import { useKeys } from '../hooks/use-keys.ts';
import { CLEAR } from '../ink-workarounds/full-screen.ts';
import type { CommandLanguage } from '../state/prompt/command-language.ts';
import type { StateStore } from '../state/store.ts';
import type { KeyPress } from '../terminal/input.ts';
import type { Themes } from '../theme/theme.ts';
import { Screen } from './screen.tsx';

export interface AppProps {
  readonly store: StateStore;
  readonly themes: Themes;
  readonly language: CommandLanguage;
  readonly onKey: (key: KeyPress) => void;
}

const MemoizedScreen = memo(Screen);

/** The interactive application: it shows the store's state, and passes keys on. */
export function App({ store, themes, language, onKey }: AppProps) {
  const state = useSyncExternalStore(store.subscribe, store.shown);
  const motionMs = useSyncExternalStore(store.subscribe, store.motionMs);
  const { write } = useStdout();
  useKeys(onKey);
  // After each `write`, Ink draws its whole last frame again.
  useEffect(() => {
    if (state.repaints > 0) write(CLEAR);
  }, [state.repaints, write]);
  return (
    <MotionContext value={motionMs}>
      <MemoizedScreen state={state} theme={themes(state.look)} language={language} />
    </MotionContext>
  );
}
