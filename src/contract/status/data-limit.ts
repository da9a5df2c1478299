/**
 * The data limit of a cluster, as the status, the server's log and the error `-OOM` name it.
 *
 * @module
 */

/** The lowest limit of all members, or in a full store, the lowest one that is reached. */
export interface DataLimitStatus {
  readonly bytes: number;
  /** The member that sets the limit. */
  readonly node: number;
  readonly host: string;
  readonly isDown: boolean;
  /** Whether the limit follows from the memory of the host. */
  readonly isAuto: boolean;
  readonly isReached: boolean;
}

export function limitText({ bytes, node, host, isAuto, isDown }: DataLimitStatus): string {
  const size = `${Math.round(bytes / 2 ** 20)} MiB`;
  return `${size}, set by ${isAuto ? 'the memory of ' : ''}host ${host} (node ${node}${isDown ? ', down' : ''})`;
}

export function limitRemedy({ isAuto, isDown }: DataLimitStatus): string {
  const more = isAuto ? 'more memory' : 'a higher data_limit_mb';
  return isDown
    ? `delete keys, start that host with ${more}, or remove it from the cluster`
    : `delete keys, or restart that host with ${more}`;
}
