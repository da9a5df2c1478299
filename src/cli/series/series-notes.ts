/**
 * Finds the settings of a series that may not do what the user expects, and says so before the first cell.
 *
 * @module
 */
import { DEFAULT_CONFIG } from '../../base/config/cluster-config.ts';
import { loadConfig } from '../../base/config/load-config.ts';
import { fromHome } from '../../base/text/home-path.ts';
import { isStandardInput, readText } from '../../base/text/read-text.ts';
import { LOCAL_CONFIG } from '../../cluster/library/local-config.ts';
import { FAULT_SHARE } from '../../harness/nemesis.ts';
import { shownValueOf, timeLabel, timeoutLabel } from '../../harness/series/labels.ts';
import type { SeriesPlan } from '../../harness/series/series.ts';
import type { TestFlags } from '../test-flags.ts';

const SETS_TIMEOUT = /^[^#]*election.timeout/im;

/** A config file has the defaults of `serve`, which are far slower than those of a test without a file. */
function configNotes(file: string, isTimeoutVaried: boolean): readonly string[] {
  if (isStandardInput(file)) return [];
  const notes: string[] = [];
  loadConfig({ path: file, remark: text => notes.push(text) });
  if (!isTimeoutVaried && !SETS_TIMEOUT.test(readText(fromHome(file))))
    notes.push(
      `${file} sets no election timeout, so the default of a config file applies: ${timeoutLabel(DEFAULT_CONFIG)}. Without a file, it is ${timeoutLabel(LOCAL_CONFIG)}.`,
    );
  return notes;
}

function roundingNotes({ parameters, cells }: SeriesPlan): readonly string[] {
  const rounded = cells.flatMap(cell =>
    parameters.flatMap(({ name, values }) => {
      const value = values.find(({ text }) => text === cell.values[name]);
      if (value?.change.keys === undefined) return [];
      const { label } = shownValueOf(value, { ...cell.settings.config, ...value.change.keys });
      return label === cell.labels[name] ? [] : [`${name}=${label} runs as ${cell.labels[name]}`];
    }),
  );
  if (rounded.length === 0) return [];
  return [
    `A real node rounds its timers to whole ticks: ${[...new Set(rounded)].join(', ')}. With --simulated, they are exact.`,
  ];
}

function dynamicNotes({ load, cells }: SeriesPlan): readonly string[] {
  const faultMs = FAULT_SHARE * load.faultIntervalMs;
  const timeouts = new Set(cells.map(({ settings }) => settings.config.electionTimeoutMinMs));
  if (load.experiment !== 'dynamic' || timeouts.size === 1 || Math.max(...timeouts) <= faultMs) return [];
  return [
    `Each fault of dynamic ends after ${timeLabel(Math.round(faultMs))}, so a longer election timeout outlasts it. To compare election timeouts, use the experiment kill-leader.`,
  ];
}

export function seriesNotes(plan: SeriesPlan, flags: TestFlags): readonly string[] {
  const varied = plan.parameters.flatMap(({ values }) =>
    values.filter(({ change }) => change.config !== undefined),
  );
  const files = [
    ...varied.map(({ text }) => text),
    ...(flags.clusterConfig === undefined ? [] : [flags.clusterConfig]),
  ];
  const isTimeoutVaried = plan.parameters.some(({ name }) => name.startsWith('election_timeout'));
  return [
    ...files.flatMap(file => configNotes(file, isTimeoutVaried)),
    ...roundingNotes(plan),
    ...dynamicNotes(plan),
  ];
}
