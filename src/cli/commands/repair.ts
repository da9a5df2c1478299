/**
 * `raftkv repair DIR NODE`: explains why a node does not start and, if requested, prepares its rebuild from the other members.
 *
 * @module
 */
import { Command } from 'commander';
import { EXIT_FAILED, OperationFailed } from '../../base/console/cli-error.ts';
import { print, printJson } from '../../base/console/terminal.ts';
import type { NodeDiagnosis } from '../../cluster/data/diagnose-node.ts';
import { DirectoryLock } from '../../cluster/data/directory-lock.ts';
import { planRepairWithReplay, type RepairPlan, rebuildNode } from '../../cluster/data/repair-node.ts';
import { wholeNumber } from '../../flags/arguments.ts';

interface RepairFlags {
  readonly yes?: true;
  readonly json?: true;
}

const HIGHEST_NODE = 254;

export const repairCommand = (): Command =>
  new Command('repair')
    .description(
      'Explain why a node does not start, and rebuild it from its peers. The cluster must be stopped.',
    )
    .argument('<directory>', 'data directory of the cluster')
    .argument('<node>', 'number of the node', wholeNumber(0, HIGHEST_NODE))
    .option('--yes', 'rebuild the node: rename its files, and let it rejoin at the next start')
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      '\nA running server rebuilds a damaged node by itself, if the undamaged nodes are a majority.' +
        '\n--yes also discards a node that the server leaves alone, such as one with wrong data.' +
        '\nExits with 1 if the node would not start, or if --yes could not rebuild it.',
    )
    .action(run);

const run = async (directory: string, node: number, flags: RepairFlags): Promise<void> => {
  // The lock ensures that the cluster is stopped, because a running cluster changes its files.
  using _lock = await DirectoryLock.acquireExisting(directory);
  const plan = await planRepairWithReplay(directory, node);
  if (flags.yes !== true) explain(plan, flags);
  else if (plan.objection?.code === 'nothing-to-repair') explain(plan, flags);
  else rebuild(directory, node, plan, flags);
};

const explain = (plan: RepairPlan, flags: RepairFlags): void => {
  if (flags.json) printJson({ ...plan, objection: objectionOf(plan), rebuilt: false });
  else print([...explanation(plan), '', nextStep(plan)].join('\n'));
  if (plan.objection?.code !== 'nothing-to-repair') process.exitCode = EXIT_FAILED;
};

const rebuild = (directory: string, node: number, plan: RepairPlan, flags: RepairFlags): void => {
  if (plan.objection !== null) {
    if (flags.json) printJson({ ...plan, objection: objectionOf(plan), rebuilt: false });
    else print(explanation(plan).join('\n'));
    throw new OperationFailed(plan.objection.message);
  }
  const aside = rebuildNode(directory, node);
  if (flags.json) {
    printJson({ ...plan, rebuilt: true, aside });
    return;
  }
  const kept =
    aside === null ? '' : `Its old files are kept in ${aside}; delete them when the cluster is healthy.`;
  print(
    [
      ...explanation(plan),
      '',
      `Node ${node} will rejoin as a new member at the next start, and receive all data from its peers.`,
      ...(kept === '' ? [] : [kept]),
    ].join('\n'),
  );
};

const objectionOf = ({ objection }: RepairPlan) =>
  objection === null ? null : { code: objection.code, message: objection.message };

const explanation = (plan: RepairPlan): string[] => {
  const { diagnosis, peers, voters, quorum } = plan;
  return [
    diagnosisLine(diagnosis),
    ...diagnosis.repairs.map(text => `  will be repaired at the next start: ${text}`),
    ...(diagnosis.explanation === null ? [] : [`  ${diagnosis.explanation.meaning}`, `  ${adviceOf(plan)}`]),
    ...(peers.length === 0
      ? []
      : [`The other nodes (to rebuild it, ${quorum} of the voters ${voters.join(', ')} must be intact):`]),
    ...peers.map(peer => `  ${diagnosisLine(peer)}${peer.isVoter ? '' : ' (has no vote)'}`),
  ];
};

/** The usual advice needs a majority. Voters on other hosts may be one. */
const adviceOf = ({ diagnosis, peers, voters, objection }: RepairPlan): string => {
  const areAllHere = voters.every(voter => [diagnosis, ...peers].some(({ node }) => node === voter));
  if (objection?.code !== 'quorum-at-risk' || !areAllHere) return diagnosis.explanation?.advice ?? '';
  return 'Put the current files back, or restore a backup. "If the node waits" in docs/operate/disks.md says how to continue from the remaining data.';
};

const diagnosisLine = ({ node, condition, code, message }: NodeDiagnosis): string =>
  `node ${node}: ${condition}${code === null ? '' : ` (${code})`}: ${message}`;

const nextStep = ({ diagnosis, objection }: RepairPlan): string => {
  if (objection === null && diagnosis.condition === 'missing')
    return `The next start rebuilds node ${diagnosis.node} from its peers.`;
  if (objection === null) return `Run it again with --yes to rebuild node ${diagnosis.node} from its peers.`;
  return objection.code === 'nothing-to-repair'
    ? 'Nothing needs repair.'
    : `Cannot rebuild it: ${objection.message}`;
};
