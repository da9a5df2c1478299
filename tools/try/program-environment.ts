/**
 * Environment variables that tell a program the address of the store. Most projects read one of these names.
 *
 * @module
 */
import { printHostPort } from '../../src/base/addresses/host-port.ts';

export interface StoreAddress {
  readonly host: string;
  readonly port: number;
}

/** Credentials and TLS settings that the cluster requires from its clients. */
export interface StoreAccess {
  readonly username?: string;
  readonly password?: string;
  /** If present, the nodes accept only TLS connections. */
  readonly tls?: object;
  /** File with the CA certificate that signed the certificates of the nodes. */
  readonly authorityFile?: string;
}

/** Placeholders for the user's own variables, and their values. */
const PLACES: Readonly<Record<string, (nodes: readonly StoreAddress[], access: StoreAccess) => string>> = {
  url: ([first], access) =>
    `${access.tls === undefined ? 'redis' : 'rediss'}://${whoIn(access)}${addressOf(first)}`,
  user: (_, { username = '' }) => username,
  password: (_, { password = '' }) => password,
  host: ([first]) => first?.host ?? '',
  port: ([first]) => String(first?.port ?? ''),
  address: ([first]) => addressOf(first),
  addresses: nodes => nodes.map(addressOf).join(','),
};

export const PLACE_NAMES: readonly string[] = Object.keys(PLACES).map(name => `{${name}}`);

const addressOf = (node: StoreAddress | undefined): string => (node === undefined ? '' : printHostPort(node));

/** With an empty name, redis-cli 7.0 logs in as the user "". */
const whoIn = ({ username = 'default', password }: StoreAccess): string =>
  password === undefined ? '' : `${encodeURIComponent(username)}:${encodeURIComponent(password)}@`;

/**
 * Variables that are always set. User and password are empty if the cluster requires no password: the cluster would
 * reject a password that the project has configured for another store.
 */
const USUAL: Readonly<Record<string, string>> = {
  REDIS_URL: '{url}',
  REDIS_URI: '{url}',
  REDIS_HOST: '{host}',
  REDIS_PORT: '{port}',
  REDIS_ADDR: '{address}',
  REDIS_USERNAME: '{user}',
  REDIS_PASSWORD: '{password}',
};

/** @param own variables with placeholders; they override the default variables of the same name */
export function environmentOf(
  nodes: readonly StoreAddress[],
  own: Readonly<Record<string, string>>,
  access: StoreAccess = {},
): Readonly<Record<string, string>> {
  const { authorityFile } = access;
  // Node.js trusts this CA in addition to its built-in list.
  const trust = authorityFile === undefined ? {} : { NODE_EXTRA_CA_CERTS: authorityFile };
  const filled = Object.entries({ ...USUAL, ...trust, ...own }).map(([name, text]) => [
    name,
    text.replace(/\{(\w+)\}/g, (place, what: string) => PLACES[what]?.(nodes, access) ?? place),
  ]);
  return Object.fromEntries(filled);
}
