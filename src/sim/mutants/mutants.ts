/**
 * All mutants by name, and those that break rules of the store: scripts, sessions, waiting commands, values, draws and log time.
 *
 * @module
 */

import { Duplicates } from '../../store/kv/duplicates.ts';
import type { Context } from '../../store/kv/execution/command.ts';
import { CommandContext } from '../../store/kv/execution/context.ts';
import { ScriptRunner } from '../../store/kv/scripts/script-runner.ts';
import { Sessions } from '../../store/kv/sessions.ts';
import { LuaTable } from '../../store/lua/value.ts';
import { LogClock } from '../../store/node/clock/log-clock.ts';
import { AppendedBatches } from '../../store/node/writes/appended-batches.ts';
import { CATCH_UP_MUTANTS } from './catch-up-mutants.ts';
import { COMMIT_MUTANTS } from './commit-mutants.ts';
import { DURABILITY_MUTANTS } from './durability-mutants.ts';
import { ELECTION_MUTANTS } from './election-mutants.ts';
import { GATEWAY_MUTANTS } from './gateway-mutants.ts';
import { GROUP_MUTANTS } from './group-mutants.ts';
import { LIFECYCLE_MUTANTS } from './lifecycle-mutants.ts';
import { LOG_MUTANTS } from './log-mutants.ts';
import { MEMBERSHIP_MUTANTS } from './membership-mutants.ts';
import type { Mutant, Patches } from './mutant.ts';
import { PIPELINE_MUTANTS } from './pipeline-mutants.ts';
import { READ_MUTANTS } from './read-mutants.ts';
import { WAITING_MUTANTS } from './waiting-mutants.ts';

/** Lets a leader append every copy of a forwarded batch. Otherwise only a change of the leader puts a batch into the log twice. */
function appendEveryCopy(patches: Patches): void {
  patches.method(AppendedBatches, 'add', () => () => true);
}

/** Mutants that make scripts behave differently on different nodes. */
const SCRIPT_MUTANTS: readonly Mutant[] = [
  {
    name: 'pairs-in-another-order',
    breaks: 'On some nodes, `pairs` returns the fields of a table in reverse order.',
    source: 'Lua goes by addresses and hash seeds, which differ between machines',
    install: patches => {
      const runners = new WeakMap<ScriptRunner, boolean>();
      let count = 0;
      let isBackwards = false;
      patches.method(
        ScriptRunner,
        'runScript',
        original =>
          function (text, run) {
            if (!runners.has(this)) runners.set(this, ++count % 3 === 0);
            isBackwards = runners.get(this) === true;
            try {
              return original.call(this, text, run);
            } finally {
              isBackwards = false;
            }
          },
      );
      const mirrored = (table: LuaTable, place: number): number => {
        const first = table.array.length;
        return isBackwards && place >= first ? first + table.placeCount - 1 - place : place;
      };
      for (const name of ['keyAt', 'valueAt'] as const) {
        patches.method(
          LuaTable,
          name,
          original =>
            function (place) {
              return original.call(this, mirrored(this, place));
            },
        );
      }
      patches.method(
        LuaTable,
        'placeAfter',
        original =>
          function (key) {
            const after = original.call(this, key);
            return after <= 0 ? after : mirrored(this, after - 1) + 1;
          },
      );
    },
  },
];

/** Mutants that break the rules for exactly-once commands. */
const SESSION_MUTANTS: readonly Mutant[] = [
  {
    name: 'session-command-twice',
    breaks: 'A node executes a retried session command again.',
    source: 'Raft dissertation 6.3',
    install: patches => patches.method(Sessions, 'resultOf', () => () => undefined),
  },
  {
    name: 'sessions-not-in-snapshot',
    breaks: 'A snapshot restores the data without the sessions.',
    source: 'Raft dissertation 6.3: the session state is part of the snapshot',
    install: patches =>
      patches.method(
        Sessions,
        'load',
        original =>
          function (_, nextId, useCount) {
            original.call(this, [], nextId, useCount);
          },
      ),
  },
  {
    name: 'duplicates-executed',
    breaks: 'A node executes a batch twice if the log contains it twice.',
    source: 'RedisRaft issue 52 (duplicates)',
    install: patches => {
      appendEveryCopy(patches);
      patches.method(Duplicates, 'admit', () => () => 'new');
    },
  },
  {
    name: 'duplicates-forgotten-by-snapshot',
    breaks: 'A snapshot restores the data without the list of executed batches.',
    source: 'Raft dissertation 6.3',
    install: patches => {
      appendEveryCopy(patches);
      patches.method(Duplicates, 'load', () => () => undefined);
    },
  },
];

/** Mutants that break the rules of stored values. */
const VALUE_MUTANTS: readonly Mutant[] = [
  {
    name: 'each-draws-for-itself',
    breaks: 'The log does not determine what SPOP removes: each replica chooses its own members.',
    source: 'Redis replicates SPOP as SREM of what was drawn',
    install: patches => {
      let draws = 0;
      patches.method(CommandContext, 'random', () => bound => ++draws % bound);
    },
  },
];

/** Mutants that make random choices differ between nodes. */
const DRAW_MUTANTS: readonly Mutant[] = [
  {
    name: 'draws-by-itself',
    breaks: 'Each node chooses the members that SPOP removes independently.',
    source: 'Redis sends its replicas what was drawn, not the command that draws',
    install: patches => {
      const nodes = new WeakMap<Context, number>();
      let count = 0;
      patches.method(
        CommandContext,
        'random',
        original =>
          function (bound) {
            const node = nodes.get(this) ?? ++count;
            nodes.set(this, node);
            return (original.call(this, bound) + node) % bound;
          },
      );
    },
  },
];

/** Mutants that break the rules of log time. */
const CLOCK_MUTANTS: readonly Mutant[] = [
  {
    name: 'leader-trusts-its-clock',
    breaks: 'A leader takes log time from its own clock, unless that clock goes back.',
    source: 'Redis and its replicas expire keys by one clock; TigerBeetle asks a majority',
    install: patches => patches.getter(LogClock, 'nowMs', clock => Math.max(0, Math.floor(clock.ownUnixMs))),
  },
  {
    name: 'answers-of-clocks-ignored',
    breaks: 'The leader never receives the clock times of the other nodes.',
    source: 'A new leader that nobody has told the time has only its own clock',
    needsExactTiming: true,
    install: patches => patches.method(LogClock, 'answered', () => () => undefined),
  },
];

export const MUTANTS: readonly Mutant[] = [
  ...ELECTION_MUTANTS,
  ...LOG_MUTANTS,
  ...COMMIT_MUTANTS,
  ...READ_MUTANTS,
  ...PIPELINE_MUTANTS,
  ...SESSION_MUTANTS,
  ...SCRIPT_MUTANTS,
  ...DRAW_MUTANTS,
  ...WAITING_MUTANTS,
  ...CLOCK_MUTANTS,
  ...MEMBERSHIP_MUTANTS,
  ...DURABILITY_MUTANTS,
  ...VALUE_MUTANTS,
  ...GROUP_MUTANTS,
  ...LIFECYCLE_MUTANTS,
  ...GATEWAY_MUTANTS,
  ...CATCH_UP_MUTANTS,
];

export const mutantNamed = (name: string): Mutant | undefined => MUTANTS.find(mutant => mutant.name === name);
