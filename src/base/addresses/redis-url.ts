/**
 * Parses the address of a Redis server as its clients write it: `redis://USER:PASSWORD@HOST:PORT/DATABASE`.
 *
 * @module
 */
import { addSecret, percentDecoded } from '../text/secrets.ts';

export interface RedisUrl {
  readonly host: string;
  readonly port: number;
  readonly database: number;
  readonly username?: string;
  readonly password?: string;
  /** Whether the address begins with `rediss:`. */
  readonly isEncrypted: boolean;
}

const DEFAULT_PORT = 6379;

/** Returns null if the text is not such an address. */
export function parseRedisUrl(text: string): RedisUrl | null {
  const url = URL.canParse(text) ? new URL(text) : null;
  const isKnown = url?.protocol === 'redis:' || url?.protocol === 'rediss:';
  if (url === null || !isKnown || url.hostname === '' || !/^(\/\d{0,5})?$/.test(url.pathname)) return null;
  return {
    host: url.hostname.replace(/^\[(.*)\]$/, '$1'),
    port: Number(url.port || DEFAULT_PORT),
    database: Number(url.pathname.slice(1)),
    ...(url.username === '' ? {} : { username: percentDecoded(url.username) }),
    ...(url.password === '' ? {} : { password: addSecret(percentDecoded(url.password)) }),
    isEncrypted: url.protocol === 'rediss:',
  };
}
