/** One hostile schedule for Raft cores, or for whole drivers. */
import { play, type SubjectName } from '../../sim/schedules/play.ts';
import type { Search } from '../search.ts';

export const schedulesOf = (subject: SubjectName): Search => ({
  run: seed => {
    const { violation } = play(subject, seed);
    if (violation !== null) throw new Error(`${violation.kind}: ${violation.message}`);
  },
});
