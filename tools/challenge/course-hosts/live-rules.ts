/**
 * Checks the reports of the adapter in a cluster that people watch, as the scenes do.
 *
 * @module
 */
import type { AdapterRules } from '../nodes/program-runtime.ts';
import type { Program } from '../program/program.ts';
import { StateChecks } from '../scenes/state-checks.ts';
import { ServiceReports } from './service-reports.ts';

export class LiveRules implements AdapterRules {
  readonly #reports: ServiceReports;
  readonly #checks = new StateChecks();
  /** After one mistake, each further entry of the node would be reported too. */
  readonly #broken = new Set<string>();

  constructor(program: Program) {
    this.#reports = new ServiceReports(program);
  }

  started(node: string): void {
    this.#checks.started(node);
    this.#broken.delete(node);
  }

  observe(node: string, line: string): readonly string[] | null {
    const evidence = this.#reports.read(node, line);
    if (evidence === null) return null;
    const texts = evidence.flatMap(one => this.#checks.observe(one)?.text ?? []);
    if (texts.length === 0 || this.#broken.has(node)) return [];
    this.#broken.add(node);
    return texts;
  }
}
