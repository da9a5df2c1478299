/**
 * SENTINEL: programs that find their master through sentinels can ask any node for the leader, and another node if the first one is down.
 *
 * @module
 */
import type { GatewayCommand } from '../gateway-command.ts';
import { SENTINEL_SUBCOMMANDS } from '../sentinel/sentinel-replies.ts';
import { dispatch, type Subcommand } from './subcommands.ts';

const subcommands = SENTINEL_SUBCOMMANDS.entries().map(([word, { arity, summary, answer }]) => {
  const run: Subcommand['run'] = ({ state }, [name], { pubsub: { sentinel } }) =>
    answer(sentinel.look(), sentinel.facing(state), name);
  return [word, { arity, summary, run }] as const;
});

export const SENTINEL_COMMANDS: readonly GatewayCommand[] = [
  {
    name: 'sentinel',
    arity: -2,
    group: 'cluster',
    summary: `${[...SENTINEL_SUBCOMMANDS.keys()].join(', ')}: every node answers as a sentinel of one master, the leader`,
    difference: 'Sentinels cannot be configured.',
    order: 'inline',
    run: dispatch('sentinel', Object.fromEntries(subcommands)),
  },
];
