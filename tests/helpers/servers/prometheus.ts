/** @module A real Prometheus on loopback, which scrapes and evaluates its rules every second. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../free-ports.ts';
import { eventually } from '../serve.ts';

/** Ends the server even if its test is killed. */
const LIFETIME = '20m';

export interface Sample {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [atSeconds: number, value: string];
}

export interface Prometheus {
  /** Returns the data of a call of the HTTP API. */
  api<Data>(path: string): Promise<Data>;
  query(expression: string): Promise<readonly Sample[]>;
  stop(): Promise<unknown>;
}

/** @param jobs the targets of each job */
export async function startPrometheus(
  folder: string,
  rules: object,
  jobs: Readonly<Record<string, readonly string[]>>,
): Promise<Prometheus> {
  const address = `127.0.0.1:${await freePorts(1)}`;
  const config = {
    global: { scrape_interval: '1s', evaluation_interval: '1s' },
    rule_files: ['rules.yml'],
    scrape_configs: Object.entries({ ...jobs, prometheus: [address] }).map(([name, targets]) => ({
      job_name: name,
      static_configs: [{ targets }],
    })),
  };
  writeFileSync(join(folder, 'rules.yml'), JSON.stringify(rules));
  writeFileSync(join(folder, 'prometheus.yml'), JSON.stringify(config));
  const flags = [
    '--config.file=prometheus.yml',
    '--storage.tsdb.path=tsdb',
    '--log.level=error',
    `--web.listen-address=${address}`,
  ];
  const child = spawn('timeout', ['--foreground', LIFETIME, 'prometheus', ...flags], {
    cwd: folder,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const exited = once(child, 'exit');
  const api = async <Data>(path: string): Promise<Data> => {
    const response = await fetch(`http://${address}/api/v1/${path}`);
    if (!response.ok) throw new Error(`${decodeURIComponent(path)}: ${await response.text()}`);
    return ((await response.json()) as { data: Data }).data;
  };
  const query = async (expression: string) =>
    (await api<{ result: Sample[] }>(`query?query=${encodeURIComponent(expression)}`)).result;
  await eventually('the start of Prometheus', () => {
    if (child.exitCode !== null) throw new Error('Prometheus has ended');
    return query('up').catch(() => undefined);
  });
  const stop = () => {
    child.kill();
    return exited;
  };
  return { api, query, stop };
}
