/** Plays sessions of the terminal UI in the simulator, and exports them. */

import { recordingOf } from '../../../../src/cluster/chaos/export/recorded-script.ts';
import { createInterpreter } from '../../../../src/cluster/chaos/interpreter.ts';
import type { Draft, Recording } from '../../../../src/cluster/chaos/language/session-recording.ts';
import { SESSION_REQUEST } from '../../../../src/cluster/chaos/owner-requests.ts';
import { runOnCluster, type ScriptOutcome } from '../../../../src/cluster/chaos/script/run-on-cluster.ts';
import { scriptOfText } from '../../../../src/cluster/chaos/script/script-of-text.ts';
import type { CommandResult, CommandSource } from '../../../../src/cluster/control/handle.ts';
import { LOCAL_CONFIG } from '../../../../src/cluster/library/local-config.ts';
import type { ClusterStatus } from '../../../../src/contract/status/status.ts';
import { scriptPlan } from '../../../../src/sim/cluster/script-plan.ts';
import { scriptWorkloadOf, withSimulatedCluster } from '../../../../src/sim/cluster/simulated-cluster.ts';
import { tryDraft } from '../../../../src/sim/cluster/try-draft.ts';

export interface Terminal {
  readonly type: (line: string) => Promise<CommandResult>;
  /** Runs a line that the record of the session does not get. */
  readonly aside: (line: string) => Promise<CommandResult>;
  /** Runs a line as another admin does with `CHAOS`. */
  readonly asAdmin: (line: string) => Promise<CommandResult>;
  /** Sends a command over a TCP connection to a running node, as redis-cli does. Resolves with whether it has succeeded. */
  readonly redisCli: (...words: readonly string[]) => Promise<boolean>;
  readonly status: () => ClusterStatus;
}

export async function exported(
  play: (terminal: Terminal) => Promise<void>,
  { nodes = 3, seed = 77, config = LOCAL_CONFIG, isSimulated = true, source = 'tui' as CommandSource } = {},
): Promise<Recording> {
  const drafts: Draft[] = [];
  await withSimulatedCluster({ plan: scriptPlan({ nodes, config }, seed) }, async ({ machine, handle }) => {
    const { control, time } = machine;
    const interpreter = createInterpreter(control, {
      config,
      now: time.now,
      sleep: time.sleep,
      openWorkload: async () => scriptWorkloadOf(machine, seed),
      // One thread cannot run a simulation inside another one.
      tryDraft: async draft => {
        drafts.push(draft);
        return { runs: 0, lines: [] };
      },
    });
    const type = (line: string) => interpreter.execute(line, source);
    // `--exec` sends its lines as a script, and asks for their record.
    if (source === 'script') await type(SESSION_REQUEST);
    const redisCli = async (...words: readonly string[]): Promise<boolean> => {
      const { leader, nodes: all } = control.status();
      const connection = await machine.connect(leader ?? all.findIndex(({ state }) => state === 'up'), 3_000);
      const reply = await connection?.command(words).catch(() => null);
      connection?.close();
      return reply != null && reply.kind !== 'error';
    };
    const aside = (line: string) => handle.execute(line, 'script');
    const asAdmin = (line: string) => interpreter.execute(line, 'gateway');
    await play({ type, aside, asAdmin, redisCli, status: () => control.status() });
    const { kind, text } = await type('export session.chaos');
    await interpreter.close();
    if (kind !== 'done') throw new Error(text);
  });
  const [draft] = drafts as [Draft];
  return recordingOf('', draft, isSimulated ? await tryDraft(draft, scriptWorkloadOf) : 'no simulator');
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
