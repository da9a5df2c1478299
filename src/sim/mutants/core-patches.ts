/**
 * Patches of the Raft core that several mutants share.
 *
 * @module
 */

import { Raft } from '../../store/raft/raft.ts';
import { RaftState } from '../../store/raft/state.ts';
import type { RaftId } from '../../store/raft/types/ids.ts';
import type { Message } from '../../store/raft/types/message.ts';
import type { Patches } from './mutant.ts';

/**
 * Returns a function that finds the state of any core created from now on. A core reveals its state when it is created. If several cores had the same
 * id, only the last one is still alive.
 */
export function watchCores(patches: Patches): (core: Pick<Raft, 'id'>) => RaftState {
  const states = new Map<RaftId, RaftState>();
  patches.method(
    RaftState,
    'hardState',
    original =>
      function () {
        states.set(this.id, this);
        return original.call(this);
      },
  );
  return core => {
    const state = states.get(core.id);
    if (state === undefined) throw new Error(`core ${core.id} was made before it was watched`);
    return state;
  };
}

/** Sends responses of this type immediately, without waiting for the storage work that they belong to. */
export function leavesBeforeSync(patches: Patches, type: Message['type']): void {
  const isEarly = (response: Message): boolean => response.type === type;
  patches.method(
    Raft,
    'ready',
    original =>
      function () {
        const ready = original.call(this);
        const messages = ready.messages.flatMap((message): readonly Message[] => {
          if (message.type !== 'StorageAppend') return [message];
          const responses = message.responses.filter(response => !isEarly(response));
          return [...message.responses.filter(isEarly), { ...message, responses }];
        });
        return { ...ready, messages };
      },
  );
}
