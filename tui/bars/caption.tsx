import type { TourView } from '../../src/explain/view/activity-views.ts';
import { Frame } from '../components/frame.tsx';
import { Picture } from '../components/picture.tsx';
import { useAppState } from '../hooks/use-app-state.ts';
import { captionHeight } from '../layout/caption-height.ts';
import { captionLines } from '../layout/caption-lines.ts';
import { span } from '../pictures/rows.ts';
import { isLookingBack } from '../state/cursor.ts';

/** The caption of the guided tour: what to watch, and the outcome. */
export function Caption({ tour }: { readonly tour: TourView }) {
  const state = useAppState();
  const title = [
    span(`Tour ${tour.scene}/${tour.scenes} `, 'accent'),
    span(tour.title, 'bold'),
    span(`  step ${tour.step} of ${tour.steps}`, 'dim'),
  ];
  return (
    <Frame
      title={title}
      note={tour.auto && !isLookingBack(state) && span('plays by itself', 'dim')}
      height={captionHeight(state)}
      edge="accent"
    >
      <Picture rows={captionLines(tour, state.columns).map(line => [line])} />
    </Frame>
  );
}
