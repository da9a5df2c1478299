import { createContext, useContext } from 'react';
import type { CommandLanguage } from '../state/prompt/command-language.ts';
import type { State } from '../state/state.ts';
import type { Theme } from '../theme/theme.ts';

export const StateContext = createContext<State | null>(null);
export const ThemeContext = createContext<Theme | null>(null);
export const LanguageContext = createContext<CommandLanguage | null>(null);
/** The time by which the messages in the ring move. Null: the time of the state. */
export const MotionContext = createContext<number | null>(null);

function provided<Value>(value: Value | null): Value {
  if (value === null) throw new Error('this component must be rendered inside <Screen>');
  return value;
}

/** Returns the state that the screen shows. It is one immutable value, which only `update` replaces. */
export const useAppState = (): State => provided(useContext(StateContext));

/** Like `useAppState`, but the component is also drawn in the frames in which only messages move. */
export function useMovingState(): State {
  const state = useAppState();
  const nowMs = useContext(MotionContext) ?? state.nowMs;
  return nowMs === state.nowMs ? state : { ...state, nowMs };
}

export const useTheme = (): Theme => provided(useContext(ThemeContext));

/** Returns the commands that the prompt accepts. */
export const useLanguage = (): CommandLanguage => provided(useContext(LanguageContext));
