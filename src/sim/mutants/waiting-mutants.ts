/**
 * Mutants that break the rules for blocked clients and for the order of messages.
 *
 * @module
 */

import { LogFeed } from '../../cluster/gateway/channels/log-feed.ts';
import { LoggedRoom } from '../../store/engine/waiting/logged-room.ts';
import { WAIT_OPCODES } from '../../store/kv/commands/log-commands.ts';
import { isArrayReply } from '../../store/kv/replies/reply.ts';
import { Dispatcher } from '../../store/kv/waiters/dispatcher.ts';
import { Gaps } from '../../store/kv/waiters/gaps.ts';
import { Reservations } from '../../store/kv/waiters/reservations.ts';
import { Waiters } from '../../store/kv/waiters/waiters.ts';
import type { Mutant } from './mutant.ts';

const DECISION = 'decisions/0009-waiting.md';

export const WAITING_MUTANTS: readonly Mutant[] = [
  {
    name: 'served-before-commit',
    breaks: 'A blocked client gets an element before the pop is committed.',
    source: DECISION,
    install: patches =>
      patches.method(
        LoggedRoom,
        'enter',
        original =>
          function (request, store, answer) {
            const [key = ''] = request.args;
            const seen = store.look(['LRANGE', key, '0', '0']);
            const first = isArrayReply(seen) ? seen[0] : undefined;
            if (first === undefined) return original.call(this, request, store, answer);
            store.soon(() => answer([key, first]));
            return original.call(this, request, store, () => {});
          },
      ),
  },
  {
    name: 'last-ready-key',
    breaks: 'A blocked client takes from its last ready key instead of its first one.',
    source: 'Redis, BLPOP: the keys are checked in the order in which they are given',
    install: patches =>
      patches.method(
        Dispatcher,
        'readyKeys',
        original =>
          function (wait) {
            return original.call(this, wait).slice(-1);
          },
      ),
  },
  {
    name: 'served-a-command-late',
    breaks: 'A push leaves its blocked clients to the next entry, when the element may have expired.',
    source: 'Redis, BLPOP: clients are served after the command that pushes',
    install: patches => {
      const due = new WeakSet<Dispatcher>();
      patches.method(
        Waiters,
        'afterTime',
        original =>
          function (term) {
            original.call(this, term);
            if (this.dispatcher.hasReady) due.add(this.dispatcher);
          },
      );
      patches.method(
        Dispatcher,
        'serve',
        original =>
          function () {
            if (due.delete(this)) original.call(this);
          },
      );
    },
  },
  {
    name: 'returns-to-deleted-key',
    breaks: 'An element that reached no client returns although its key was deleted meanwhile.',
    source: DECISION,
    install: patches => patches.method(Gaps, 'deleted', () => Gaps.prototype.vacated),
  },
  {
    name: 'dead-waiter-keeps-job',
    breaks: 'An element stays with an idle client whose node does not claim it.',
    source: DECISION,
    install: patches =>
      patches.method(
        Reservations,
        'putBack',
        original =>
          function (wait) {
            return wait.result?.state === 'claimed' && original.call(this, wait);
          },
      ),
  },
  {
    name: 'result-of-pop-dropped',
    breaks: 'The state machine drops the result of a pop before its node has seen it.',
    source: 'Raft dissertation 6.3: the client says which responses may be discarded',
    install: patches =>
      patches.method(
        Waiters,
        'execute',
        original =>
          function (opcode, args) {
            const reply = original.call(this, opcode, args);
            const [floor = '', , id = ''] = args;
            if (isArrayReply(reply)) original.call(this, WAIT_OPCODES.release, [floor, id]);
            return reply;
          },
      ),
  },
  {
    name: 'snapshot-skips-messages',
    breaks: 'A node that installs a snapshot keeps its subscribers connected.',
    source: 'Redis, Pub/Sub: a subscriber receives every message, or loses its connection',
    install: patches => patches.method(LogFeed, 'skipped', () => () => {}),
  },
];
