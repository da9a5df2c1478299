import { useAppState } from '../hooks/use-app-state.ts';
import type { Size } from '../layout/frame-size.ts';
import { CallsWindow } from './calls-window.tsx';
import { HelpWindow } from './help-window.tsx';
import { MenuWindow } from './menu-window.tsx';
import { QuestionWindow } from './question-window.tsx';
import { TextWindow } from './text-window.tsx';

/** The window of the current mode, if it has one. `area` is the size of all panels together. */
export function Overlay({ area }: { readonly area: Size }) {
  const { mode } = useAppState();
  switch (mode.kind) {
    case 'help':
      return <HelpWindow mode={mode} area={area} />;
    case 'calls':
      return <CallsWindow mode={mode} area={area} />;
    case 'menu':
      return <MenuWindow mode={mode} area={area} />;
    case 'confirm':
    case 'offer':
      return <QuestionWindow mode={mode} area={area} />;
    case 'text':
      return <TextWindow mode={mode} area={area} />;
    case 'panels':
    case 'prompt':
    case 'reverse-search':
    case 'filter':
      return null;
  }
}
