/** Plays sessions of the terminal UI in the simulator, and exports them. */
import { createInterpreter } from '../../../../src/cluster/chaos/interpreter.ts';
import type { Recording } from '../../../../src/cluster/chaos/language/session-recording.ts';
import { withHistoryCheck } from '../../../../src/cluster/chaos/script/finish-recording.ts';
import { recordingOf } from '../../../../src/cluster/chaos/script/recorded-script.ts';
import { OWN_SESSION } from '../../../../src/cluster/chaos/script/recorder.ts';
import { runOnCluster, type ScriptOutcome } from '../../../../src/cluster/chaos/script/run-on-cluster.ts';
import { scriptOfText } from '../../../../src/cluster/chaos/script/script-of-text.ts';
import type { CommandResult } from '../../../../src/cluster/control/handle.ts';
import { LOCAL_CONFIG } from '../../../../src/cluster/library/local-config.ts';
import type { ClusterStatus } from '../../../../src/contract/status/status.ts';
import { scriptPlan } from '../../../../src/sim/cluster/script-plan.ts';
import { scriptWorkloadOf, withSimulatedCluster } from '../../../../src/sim/cluster/simulated-cluster.ts';
import { tryDraft } from '../../../../src/sim/cluster/try-draft.ts';

export interface Terminal {
  readonly type: (line: string) => Promise<CommandResult>;
  /** Runs a line that the record of the session does not get, as a Redis client would. */
  readonly aside: (line: string) => Promise<CommandResult>;
  readonly status: () => ClusterStatus;
}

export async function exported(
  play: (terminal: Terminal) => Promise<void>,
  { nodes = 3, seed = 77, config = LOCAL_CONFIG } = {},
): Promise<Recording> {
  const draft = await withSimulatedCluster(
    { plan: scriptPlan({ nodes, config }, seed) },
    async ({ machine, handle }) => {
      const { control, time } = machine;
      const interpreter = createInterpreter(control, { config, now: time.now, sleep: time.sleep });
      const type = (line: string) => interpreter.execute(line, 'tui');
      await play({ type, aside: line => handle.execute(line, 'script'), status: () => control.status() });
      const session = interpreter.recorder.session(OWN_SESSION);
      await interpreter.close();
      return session;
    },
  );
  if (draft === null) throw new Error('the session was not recorded');
  const checked = withHistoryCheck(draft, false);
  return recordingOf('', checked, await tryDraft(checked, scriptWorkloadOf));
}

export const typing =
  (...lines: readonly string[]) =>
  async ({ type }: Terminal): Promise<void> => {
    for (const line of lines) await type(line);
  };

export function simulated(script: string, seed: number): Promise<ScriptOutcome> {
  const file = scriptOfText('exported', script, { config: LOCAL_CONFIG });
  return withSimulatedCluster({ plan: scriptPlan(file, seed) }, ({ handle }) =>
    runOnCluster(handle, file, { seed }),
  );
}
