/**
 * CLIENT TRACKING, CACHING, TRACKINGINFO and GETREDIR: client-side caching.
 *
 * @module
 */
import { SYNTAX_ERROR } from '../../../../store/kv/replies/error-replies.ts';
import { type ErrorReply, error, OK, type Reply } from '../../../../store/kv/replies/reply.ts';
import type { Client, GatewayServices } from '../../gateway-command.ts';
import type { TrackingOptions } from '../../tracking/tracked-client.ts';
import type { Subcommand } from '../subcommands.ts';

const MODE_SWITCH =
  'before disabling tracking for this client, and then re-enabling it with a different mode.';
const TWO_REDIRECTS = error('ERR A client can only redirect to a single other client');
const BAD_ID = error('ERR value is not an integer or out of range');
const NO_SUCH_CLIENT = error('ERR The client ID you want redirect to does not exist');
const PREFIX_WITHOUT_BCAST = error('ERR PREFIX option requires BCAST mode to be enabled');
const OTHER_BCAST = error(`ERR You can't switch BCAST mode on/off ${MODE_SWITCH}`);
const OTHER_OPT = error(`ERR You can't switch OPTIN/OPTOUT mode ${MODE_SWITCH}`);
const BCAST_WITH_OPT = error('ERR OPTIN and OPTOUT are not compatible with BCAST');
const BOTH_OPTS = error("ERR You can't specify both OPTIN mode and OPTOUT mode");
const NO_CACHING = error(
  'ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled',
);
const ONLY_OPTIN = error('ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode.');
const ONLY_OPTOUT = error('ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.');
/** The gateway compares each prefix of a client with all its others, and keeps them until the tracking ends. */
const MAX_PREFIXES = 1000;
const MAX_PREFIX_BYTES = 1024 * 1024;
const TOO_MANY_PREFIXES = error(`ERR a client can track at most ${MAX_PREFIXES} prefixes, with 1 MiB in all`);
const NO_REPLY = error('ERR this engine does not tell which keys change');

interface Wanted {
  readonly flags: ReadonlySet<string>;
  readonly redirect: number;
  readonly prefixes: readonly string[];
}

const FLAGS: ReadonlySet<string> = new Set(['BCAST', 'OPTIN', 'OPTOUT', 'NOLOOP']);

function parse(words: readonly string[], clients: GatewayServices['clients']): Wanted | ErrorReply {
  const flags = new Set<string>();
  const prefixes: string[] = [];
  let redirect = 0;
  for (let at = 0; at < words.length; at++) {
    const option = (words[at] ?? '').toUpperCase();
    const value = words[at + 1];
    if (FLAGS.has(option)) {
      flags.add(option);
    } else if (option === 'PREFIX' && value !== undefined) {
      prefixes.push(value);
      at++;
    } else if (option === 'REDIRECT' && value !== undefined) {
      if (redirect !== 0) return TWO_REDIRECTS;
      if (!/^-?\d{1,15}$/.test(value)) return BAD_ID;
      redirect = Number(value);
      if (!clients.has(redirect)) return NO_SUCH_CLIENT;
      at++;
    } else {
      return SYNTAX_ERROR;
    }
  }
  return { flags, prefixes, redirect };
}

/** Returns the error for options that contradict each other or the client's current tracking mode. */
function conflictOf({ flags, prefixes }: Wanted, present: TrackingOptions | undefined): ErrorReply | null {
  const isBroadcast = flags.has('BCAST');
  const [optIn, optOut] = [flags.has('OPTIN'), flags.has('OPTOUT')];
  if (!isBroadcast && prefixes.length > 0) return PREFIX_WITHOUT_BCAST;
  if (present !== undefined && present.isBroadcast !== isBroadcast) return OTHER_BCAST;
  if (isBroadcast && (optIn || optOut)) return BCAST_WITH_OPT;
  if (optIn && optOut) return BOTH_OPTS;
  if ((optIn && present?.keeps === 'unless-excluded') || (optOut && present?.keeps === 'chosen')) {
    return OTHER_OPT;
  }
  const all = [...(present?.prefixes ?? []), ...prefixes];
  const bytes = all.reduce((sum, prefix) => sum + prefix.length, 0);
  if (all.length > MAX_PREFIXES || bytes > MAX_PREFIX_BYTES) return TOO_MANY_PREFIXES;
  return overlapOf(prefixes, present?.prefixes ?? []);
}

/** Returns an error if one prefix contains another, because the client would receive two messages for one key. */
function overlapOf(prefixes: readonly string[], present: readonly string[]): ErrorReply | null {
  for (const [at, prefix] of prefixes.entries()) {
    const overlaps = (other: string): boolean => other.startsWith(prefix) || prefix.startsWith(other);
    const old = present.find(overlaps);
    if (old !== undefined) return overlap(prefix, `an existing prefix '${old}'`);
    const other = prefixes.slice(at + 1).find(overlaps);
    if (other !== undefined) return overlap(prefix, `another provided prefix '${other}'`);
  }
  return null;
}

const overlap = (prefix: string, other: string): ErrorReply =>
  error(`ERR Prefix '${prefix}' overlaps with ${other}. Prefixes for a single client must not overlap.`);

function track(client: Client, args: readonly string[], { tracking, clients }: GatewayServices): Reply {
  const [onOff = '', ...words] = args;
  const wanted = parse(words, clients);
  if ('kind' in wanted) return wanted;
  const isOn = onOff.toUpperCase() === 'ON';
  if (!isOn) {
    if (onOff.toUpperCase() !== 'OFF') return SYNTAX_ERROR;
    tracking.end(client);
    return OK;
  }
  if (!tracking.isOffered) return NO_REPLY;
  const present = client.state.tracking?.options;
  const conflict = conflictOf(wanted, present);
  if (conflict !== null) return conflict;
  const { flags, redirect, prefixes } = wanted;
  const isBroadcast = flags.has('BCAST');
  tracking.begin(client, {
    isBroadcast,
    prefixes: isBroadcast && prefixes.length === 0 ? [''] : prefixes,
    keeps: flags.has('OPTIN') ? 'chosen' : flags.has('OPTOUT') ? 'unless-excluded' : 'all',
    noLoop: flags.has('NOLOOP'),
    redirect,
  });
  return OK;
}

function caching({ state }: Client, [answer = '']: readonly string[]): Reply {
  const { tracking } = state;
  if (tracking === null) return NO_CACHING;
  const isYes = answer.toUpperCase() === 'YES';
  if (!isYes && answer.toUpperCase() !== 'NO') return SYNTAX_ERROR;
  if (tracking.options.keeps !== (isYes ? 'chosen' : 'unless-excluded'))
    return isYes ? ONLY_OPTIN : ONLY_OPTOUT;
  tracking.isNextNamed = true;
  return OK;
}

function info({ state }: Client): Reply {
  const { tracking } = state;
  const options = tracking?.options;
  const flags = [
    [tracking === null, 'off'],
    [tracking !== null, 'on'],
    [options?.isBroadcast, 'bcast'],
    [options?.keeps === 'chosen', 'optin'],
    [options?.keeps === 'chosen' && tracking?.isNextNamed, 'caching-yes'],
    [options?.keeps === 'unless-excluded', 'optout'],
    [options?.keeps === 'unless-excluded' && tracking?.isNextNamed, 'caching-no'],
    [options?.noLoop, 'noloop'],
    [tracking?.isRedirectBroken, 'broken_redirect'],
  ] as const;
  const set = flags.filter(([isSet]) => isSet === true).map(([, name]) => name);
  return {
    kind: 'map',
    items: [
      'flags',
      { kind: 'set', items: set },
      'redirect',
      options?.redirect ?? -1,
      'prefixes',
      [...(options?.prefixes ?? [])],
    ],
  };
}

export const TRACKING_SUBCOMMANDS: Readonly<Record<string, Subcommand>> = {
  TRACKING: {
    arity: -3,
    summary:
      'ON or OFF: sends an invalidation when a key changes that this client has read, or with BCAST any key with a PREFIX',
    run: track,
  },
  CACHING: { arity: 3, summary: 'YES or NO: whether the client keeps the next answer', run: caching },
  TRACKINGINFO: { arity: 2, summary: 'Returns the tracking state of this client', run: info },
  GETREDIR: {
    arity: 2,
    summary: 'Returns the client that receives the invalidations; 0: this one, -1: tracking is off',
    run: ({ state }) => state.tracking?.options.redirect ?? -1,
  },
};
