/** @module The shipped alert rules and dashboard, and the scrape config of the manual. */
import { parse } from 'yaml';
import { shippedFile } from '../../../src/base/config/load-config.ts';
import { readProjectText } from '../../helpers/project-text.ts';

export interface Rule {
  readonly alert?: string;
  readonly expr: string;
  readonly for?: string;
  readonly labels?: { readonly severity: string };
}

interface Dashboard {
  readonly templating: { readonly list: readonly { name: string; type: string; query: string }[] };
  readonly panels: readonly { readonly targets?: readonly { expr: string; legendFormat: string }[] }[];
}

export const RULE_FILE = shippedFile('examples/monitoring/alerts.yml');
const { groups } = parse(readProjectText(RULE_FILE)) as { groups: { rules: Rule[] }[] };
export const RULES = groups.flatMap(({ rules }) => rules);
export const ALERT_NAMES = RULES.flatMap(({ alert }) => alert ?? []);
export const DASHBOARD = JSON.parse(
  readProjectText(shippedFile('examples/monitoring/dashboard.json')),
) as Dashboard;

const [, snippet = ''] =
  /```yaml\n([^`]+)```/.exec(readProjectText(shippedFile('docs/operate/monitoring.md'))) ?? [];
const { scrape_configs: jobs } = parse(snippet) as { scrape_configs: { scrape_interval?: string }[] };
/** Prometheus scrapes once a minute by default. */
export const MANUAL_SCRAPE_SECONDS = Number(jobs[0]?.scrape_interval?.replace(/s$/, '') ?? 60);
