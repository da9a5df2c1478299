/**
 * The words for what a scene asks of a program. A store has clients and keys. A lab of MIT's course has only `Start`, commands and `applyCh`.
 *
 * @module
 */
import type { SceneCall } from './scene-clients.ts';

export interface Wording {
  readonly write: string;
  readonly acknowledge: string;
  readonly acknowledges: string;
  readonly acknowledged: string;
  /** Tells that the scene reads a key at these nodes. Without a key, it reads all. */
  readonly reads: (nodes: string, key?: number) => string;
}

export const STORE_WORDING: Wording = {
  ...{
    write: 'write',
    acknowledge: 'acknowledge',
    acknowledges: 'acknowledges',
    acknowledged: 'acknowledged',
  },
  reads: (nodes, key) => `clients read ${key === undefined ? 'all keys' : `key ${key}`} at ${nodes}`,
};

export const LAB_WORDING: Wording = {
  ...{ write: 'command', acknowledge: 'apply', acknowledges: 'applies', acknowledged: 'applied' },
  reads: nodes => `the scene calls Start() on ${nodes} again`,
};

/** Describes a call as `key 3 = 731900005`, or as `command 5`. */
export function writeText({ request, command }: SceneCall): string {
  if (command !== undefined) return `command ${command}`;
  if (request.type === 'read') return `key ${request.key}`;
  return `key ${request.key} = ${request.type === 'write' ? request.value : request.to}`;
}

/** Like `writeText`, for the sentences of a story. */
export const writeName = (call: SceneCall): string =>
  call.command === undefined && call.request.type === 'write'
    ? `the write of ${call.request.value} to key ${call.request.key}`
    : writeText(call);

export const committedText = (call: SceneCall): string =>
  `the committed ${call.command === undefined ? 'write ' : ''}${writeText(call)}`;
