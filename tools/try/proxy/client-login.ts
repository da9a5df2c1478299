/**
 * Decides what a client may do at a proxy that asks for a password.
 *
 * - An admin may do everything. The proxy logs in at the server for such a client.
 * - If the server has a password, other clients can log in there themselves, and get no CHAOS. Otherwise they are refused.
 *
 * @module
 */
import { DEFAULT_USER, type Users } from '../../../src/cluster/gateway/config/users.ts';
import type { CommandArguments } from '../../../src/store/engine/engine.ts';
import { error, OK, type Reply } from '../../../src/store/kv/replies/reply.ts';
import { greetingOf, type TargetServer } from './open-server.ts';
import type { ConnectionState } from './session.ts';

export interface LoginRules {
  readonly users: Users;
  readonly target: TargetServer;
}

/** What the proxy does with a request, in this order. */
export interface LoginSteps {
  /** Commands of the proxy, whose replies the client does not receive. */
  readonly before?: readonly CommandArguments[];
  /** The proxy's own answer, or the request that goes to the server. */
  readonly answer: { readonly reply: Reply } | { readonly request: CommandArguments };
  readonly after?: readonly CommandArguments[];
}

const NOT_LOGGED_IN = error('NOAUTH Authentication required.');
const WRONG_PASSWORD = error('WRONGPASS invalid username-password pair or user is disabled.');
const NO_ROLES = error('NOPERM only an admin of the config can log in at a proxy in front of another server');
const NO_CHAOS = error("NOPERM this user has no permissions to run the 'chaos' command");

export class ClientLogin {
  readonly #rules: LoginRules;
  readonly #session: ConnectionState;
  #isAdmin = false;

  constructor(rules: LoginRules, session: ConnectionState) {
    this.#rules = rules;
    this.#session = session;
  }

  /** Whether no byte of the client may reach the server. */
  get isLocked(): boolean {
    return !this.#isAdmin && !(this.#serverAsks && this.#session.authenticated);
  }

  get #serverAsks(): boolean {
    return this.#rules.target.password !== undefined;
  }

  /** Null if the client may send CHAOS. */
  get chaosRefusal(): Reply | null {
    if (!this.#session.authenticated) return NOT_LOGGED_IN;
    return this.#isAdmin ? null : NO_CHAOS;
  }

  /** Whether `stepsFor` must decide about the request. All earlier requests must be answered by then. */
  concerns(name: string): boolean {
    return this.isLocked || name === 'auth' || name === 'hello' || name === 'reset';
  }

  stepsFor(name: string, args: CommandArguments): LoginSteps {
    const { users, target } = this.#rules;
    const session = this.#session;
    const unchanged = { answer: { request: args } };
    const given = session.transaction === null ? credentialsIn(name, args) : null;
    if (given === null) {
      if (this.isLocked && name !== 'quit') return { answer: { reply: NOT_LOGGED_IN } };
      if (name === 'reset') this.#isAdmin = false;
      return unchanged;
    }
    // The server has refused the proxy's SELECT as long as nobody was logged in.
    const select = session.authenticated || !this.#serverAsks ? [] : greetingOf(target, false);
    const account = users.isOpen ? null : users.logIn(given.user, given.password);
    if (account?.role === 'admin') {
      this.#isAdmin = true;
      session.user = { name: account.name };
      const before = [...greetingOf({ ...target, database: 0 }, true), ...select];
      return { before, answer: name === 'auth' ? { reply: OK } : { request: given.rest } };
    }
    if (account !== null) return { answer: { reply: NO_ROLES } };
    if (this.#serverAsks) this.#isAdmin = false;
    else if (this.isLocked) return { answer: { reply: WRONG_PASSWORD } };
    return { ...unchanged, after: select };
  }
}

interface Credentials {
  readonly user: string;
  readonly password: string;
  /** The request without them. */
  readonly rest: CommandArguments;
}

function credentialsIn(name: string, args: CommandArguments): Credentials | null {
  const [, first = '', second = ''] = args;
  if (name === 'auth' && args.length === 2) return { user: DEFAULT_USER, password: first, rest: [] };
  if (name === 'auth' && args.length === 3) return { user: first, password: second, rest: [] };
  // The only other option of HELLO is SETNAME with one argument.
  const at = [2, 4].find(place => args[place]?.toLowerCase() === 'auth');
  if (name !== 'hello' || at === undefined || args.length < at + 3) return null;
  return { user: args[at + 1] ?? '', password: args[at + 2] ?? '', rest: args.toSpliced(at, 3) };
}
