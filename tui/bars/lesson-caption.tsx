import { fit, printable } from '../../src/base/display/text.ts';
import type { LessonView } from '../../src/explain/view/activity-views.ts';
import { Frame } from '../components/frame.tsx';
import { Picture } from '../components/picture.tsx';
import { useAppState } from '../hooks/use-app-state.ts';
import { FRAME_HEIGHT } from '../layout/frame-size.ts';
import { lessonPage } from '../layout/lesson-lines.ts';
import { span } from '../pictures/rows.ts';
import { isLookingBack, isRecorded } from '../state/cursor.ts';

/** Cells of the upper edge that the title leaves to the note. */
const NOTE_WIDTH = 34;

const NOTES: Readonly<Record<LessonView['state'], string>> = {
  reading: 'Press Enter to continue',
  acting: 'Happening now …',
  replaying: 'Slow replay: Enter skips it',
  ended: 'The end: Enter returns',
};

/** The introduction or the caption of a script, in the place of the tour's caption. */
export function LessonCaption({ lesson }: { readonly lesson: LessonView }) {
  const state = useAppState();
  const { above, lines, hasMore } = lessonPage(lesson, state);
  const rows = [...above.map(line => [span(line)]), ...lines.map(line => [span(line, 'bold')])];
  const name = isRecorded(state) ? 'Caption' : printable(state.script?.name ?? '');
  const note = hasMore && lesson.state === 'reading' ? 'Press Enter to read on' : NOTES[lesson.state];
  return (
    <Frame
      title={[span(fit(name, state.columns - NOTE_WIDTH).trimEnd(), 'accent')]}
      note={lesson.isGuided && !isLookingBack(state) && span(note, 'dim')}
      height={rows.length + FRAME_HEIGHT}
      edge="accent"
    >
      <Picture rows={rows} />
    </Frame>
  );
}
