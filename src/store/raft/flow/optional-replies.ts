/**
 * Lets idle followers sleep through a quorum check.
 *
 * Normally the first heartbeat after a check needs a reply from every member. With `optionalReplies`, only as many members must reply as form
 * a majority with the leader. A reply is optional only for a member that has replied since the last check, so never twice in a row. Such a
 * member does not count as active. If a required reply is missing half way to the next check, all members must reply. The leader therefore
 * notices a lost majority just as early.
 *
 * @module
 */
import { majorityOf } from '../tracker/quorum.ts';
import type { Leader } from './flow.ts';
import type { Link } from './link.ts';

/** Minimum number of heartbeats between two checks. With fewer, the leader could not ask all members in the second half. */
const HEARTBEATS_IN_WINDOW = 4;

/** Call this at each quorum check. */
export function chooseOptionalReplies(leader: Leader, links: readonly Link[]): void {
  const optional = new Set(surplusVoters(leader, links));
  for (const link of links) link.isReplyOptional = optional.has(link);
}

/** Returns voters that have replied, but only as many as a majority can do without. None during joint consensus. */
function surplusVoters({ config, configuration, id, role }: Leader, links: readonly Link[]): readonly Link[] {
  const { voters, outgoing } = configuration;
  const isFrequent = config.electionTicks >= HEARTBEATS_IN_WINDOW * config.heartbeatTicks;
  if (role !== 'leader' || !config.optionalReplies || !isFrequent || outgoing.length > 0) return [];
  const others = links.filter(({ member }) => member.id !== id && voters.includes(member.id));
  const present = others.filter(link => link.member.recentActive || link.isReplyOptional).length;
  const own = voters.includes(id) ? 1 : 0;
  const surplus = present + own - majorityOf(voters.length);
  return surplus <= 0 ? [] : others.filter(({ member }) => member.recentActive).slice(0, surplus);
}

/** Call this at each tick between two checks. */
export function requireRepliesIfNeeded(
  { electionElapsed, config, id }: Leader,
  links: readonly Link[],
): void {
  if (electionElapsed !== Math.floor(config.electionTicks / 2)) return;
  if (
    links.every(({ member, isReplyOptional }) => member.id === id || isReplyOptional || member.recentActive)
  )
    return;
  for (const link of links) link.isReplyOptional = false;
}
