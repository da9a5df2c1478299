/**
 * Stands between a scene and the host of the adapter's nodes, in virtual or real time.
 *
 * @module
 */
import type { Program } from '../program/program.ts';
import type { HostOptions, NodeHost, OpenHost } from '../scenes/node-host.ts';
import { ServiceReports } from './service-reports.ts';

/** The envelope's field with the encoded RPC. It follows the body, so the last match is the right one. */
const GOB = ',"gob":';

function withGob(line: string, change: (value: string) => string): string {
  const at = line.lastIndexOf(GOB);
  if (at === -1) return line;
  const [start, end] = [at + GOB.length, line.indexOf(',', at + GOB.length)];
  return line.slice(0, start) + change(line.slice(start, end)) + line.slice(end);
}

/**
 * The nodes' reports reach the scene as evidence. The encoded form of each RPC stays here, and the scene gets a number for it. The scene
 * would otherwise search it for written values, which takes more time than everything else.
 */
export function openObserved(
  program: Program,
  options: HostOptions,
  openHost: OpenHost,
  warnings?: Set<string>,
): NodeHost {
  const { listener } = options;
  const reports = new ServiceReports(program, { warnings, isNumbered: true });
  const gobs: string[] = [];
  const host = openHost({
    ...options,
    listener: {
      ...listener,
      onOutput: (node, line) =>
        listener.onOutput(
          node,
          withGob(line, gob => String(gobs.push(gob) - 1)),
        ),
      onLog(node, line) {
        const evidence = reports.read(node, line);
        if (evidence === null) listener.onLog(node, line);
        else for (const one of evidence) listener.onEvidence(one);
      },
    },
  });
  return {
    pollMs: host.pollMs,
    isLab: true,
    nowMs: () => host.nowMs(),
    sleep: ms => host.sleep(ms),
    start: node => host.start(node),
    write: (node, line) =>
      host.write(
        node,
        withGob(line, number => gobs[Number(number)] ?? 'null'),
      ),
    async kill(node) {
      await host.kill(node);
      for (const one of reports.killed(node)) listener.onEvidence(one);
    },
    pause: node => host.pause(node),
    resume: node => host.resume(node),
    hasFiles: () => host.hasFiles(),
    load: () => host.load(),
    close: () => host.close(),
  };
}
