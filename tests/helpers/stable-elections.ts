/**
 * Long election timeouts. Nodes on a busy machine can pause for longer than the usual timeouts, and some tests need a leader that stays.
 */
export const STABLE_ELECTIONS = { electionTimeoutMinMs: 600, electionTimeoutMaxMs: 1_200 } as const;
