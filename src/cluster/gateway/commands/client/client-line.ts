/**
 * One line of CLIENT LIST, in Redis's `field=value` form.
 *
 * @module
 */
import type { Client } from '../../gateway-command.ts';

/** Client types of the TYPE filter in Redis. */
export type ClientType = 'normal' | 'pubsub';

export const typeOfClient = ({ state }: Client): ClientType => (state.isListening ? 'pubsub' : 'normal');

function flagsOf({ state }: Client): string {
  const flags = [
    [state.isListening, 'P'],
    [state.transaction !== null, 'x'],
    [state.place?.isSettled() === true, 'b'],
    [state.readOnly, 'r'],
    [state.tracking !== null, 't'],
    [state.tracking?.isRedirectBroken, 'R'],
    [state.tracking?.options.isBroadcast, 'B'],
    [state.noEvict, 'e'],
    [state.noTouch, 'T'],
  ] as const;
  const set = flags.filter(([isSet]) => isSet).map(([, letter]) => letter);
  return set.join('') || 'N';
}

/** Values that Redis measures but this gateway does not have are 0. */
export function describeClient(client: Client): string {
  const { state } = client;
  const nowMs = Date.now();
  const fields: readonly (readonly [string, string | number])[] = [
    ['id', state.id],
    ['addr', state.address],
    ['laddr', state.localAddress],
    ['fd', -1],
    ['name', state.name],
    ['age', Math.floor((nowMs - state.connectedAtMs) / 1000)],
    ['idle', Math.floor((nowMs - state.lastCommandAtMs) / 1000)],
    ['flags', flagsOf(client)],
    ['db', state.database],
    ['sub', state.subscriptions.channel.size],
    ['psub', state.subscriptions.pattern.size],
    ['ssub', state.subscriptions.shard.size],
    ['multi', state.transaction?.length ?? -1],
    ['watch', state.watched?.size ?? 0],
    ['qbuf', client.inputBytes],
    ['qbuf-free', 0],
    ['argv-mem', 0],
    ['multi-mem', state.transaction?.bytes ?? 0],
    ['rbs', 0],
    ['rbp', 0],
    ['obl', 0],
    ['oll', 0],
    ['omem', client.outputBytes],
    ['tot-mem', client.inputBytes + client.outputBytes + (state.transaction?.bytes ?? 0)],
    ['events', 'r'],
    ['cmd', state.lastCommand.toLowerCase()],
    ['user', state.user?.name ?? 'default'],
    ['redir', state.tracking?.options.redirect ?? -1],
    ['resp', client.protocol],
    ['lib-name', state.libraryName],
    ['lib-ver', state.libraryVersion],
  ];
  return fields.map(([name, value]) => `${name}=${value}`).join(' ');
}
