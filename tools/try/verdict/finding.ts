/**
 * A finding inside the judge. It has no level of its own: its detector returns it with a rule, and the rule has the level.
 *
 * @module
 */
import type { Finding as ReportedFinding } from '../../../src/contract/calls/finding.ts';

export type Finding = Omit<ReportedFinding, 'level'>;
