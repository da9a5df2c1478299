/**
 * Sets the loss, the delay, the bandwidth and the matrix of a cell on its cluster.
 *
 * @module
 */
import { OperationFailed } from '../../base/console/cli-error.ts';
import { bandwidthText } from '../../contract/bandwidth.ts';
import type { ClusterControls } from '../../contract/faults/controls.ts';
import type { LinkStatus } from '../../contract/status/status.ts';
import type { CellSettings } from './cells.ts';

const dropLine = (link: string, drop: number): string => `edit ${link} ${drop.toFixed(6)}`;

const delayLine = (link: string, { delayMs, jitterMs }: CellSettings): string =>
  `delay ${link} ${delayMs}ms${jitterMs > 0 ? ` ${jitterMs}ms` : ''}`;

const bandwidthLine = (link: string, { bytesPerSecond }: CellSettings): string =>
  `bandwidth ${link} ${bandwidthText(bytesPerSecond)}`;

/** A message must survive both the matrix and the loss. */
const dropOf = ({ loss, matrix }: CellSettings, from: number, to: number): number =>
  1 - (1 - (matrix?.rows[from]?.[to] ?? 0)) * (1 - loss);

/** Returns the commands that set the faults of a cell on a healthy cluster. */
export function faultLinesOf(settings: CellSettings): readonly string[] {
  const { loss, delayMs, jitterMs, matrix } = settings;
  const lines: string[] = [];
  if (loss > 0) lines.push(dropLine('* *', loss));
  if (delayMs + jitterMs > 0) lines.push(delayLine('* *', settings));
  if (settings.bytesPerSecond > 0) lines.push(bandwidthLine('* *', settings));
  for (const [from, row] of (matrix?.rows ?? []).entries()) {
    for (const [to, drop] of row.entries())
      if (from !== to && drop > 0) lines.push(dropLine(`${from} ${to}`, dropOf(settings, from, to)));
  }
  return lines;
}

/** Returns the commands that give the loss, the delay or the bandwidth of a cell to the links that have none. */
export function missingFaultLines(settings: CellSettings, links: readonly LinkStatus[]): readonly string[] {
  const hasDelay = settings.delayMs + settings.jitterMs > 0;
  return links.flatMap(({ from, to, faults }) => {
    if (from === to) return [];
    const drop = dropOf(settings, from, to);
    return [
      ...(drop > 0 && faults.drop === 0 ? [dropLine(`${from} ${to}`, drop)] : []),
      ...(hasDelay && faults.delayMs + faults.jitterMs === 0 ? [delayLine(`${from} ${to}`, settings)] : []),
      ...(settings.bytesPerSecond > 0 && faults.bytesPerSecond === 0
        ? [bandwidthLine(`${from} ${to}`, settings)]
        : []),
    ];
  });
}

/** @throws OperationFailed if the cluster refuses a fault */
export async function setFault(controls: ClusterControls, line: string): Promise<void> {
  const { ok, text } = await controls.execute(line);
  if (!ok) throw new OperationFailed(`${line}: ${text}`);
}

export async function setFaults(controls: ClusterControls, settings: CellSettings): Promise<void> {
  for (const line of faultLinesOf(settings)) await setFault(controls, line);
}
