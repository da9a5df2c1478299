/**
 * `raftkv lab`: writes or opens the page that contains a whole cluster.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { Command } from 'commander';
import { OperationFailed } from '../../../src/base/console/cli-error.ts';
import { print, printError } from '../../../src/base/console/terminal.ts';
import { messageOf } from '../../../src/base/text/errors.ts';
import { outputFileOf } from '../../../src/base/text/output-file.ts';
import { readPlan } from '../../../src/flags/plan-io.ts';
import type { RunFlags } from '../../../src/flags/simulated-run.ts';
import { addRunFlags, planOptionsOf } from '../../../src/flags/simulated-run.ts';

type LabFlags = RunFlags & {
  readonly out?: string;
  readonly open?: true;
};

/** The build creates this file. */
const PAGE = new URL('../../../dist/page/lab.html', import.meta.url);
/** Redirects to the essay in that page. */
const ESSAY = new URL('essay.html', PAGE);
/** Element from which the page reads its first run. */
const PLACE = '<script type="text/plain" id="first">';

export const labCommand = (): Command =>
  addRunFlags(
    new Command('lab')
      .description('Run a simulated cluster in a web page. Without options, print the path of the page.')
      .option('--out <file>', 'write a copy of the page', outputFileOf('page'))
      .option('--open', 'open the essay in your browser; it links to the full lab'),
  )
    .addHelpText('after', '\nWith --seed or --plan, the page shows this run of `raftkv sim`.')
    .action(run);

const run = async (flags: LabFlags): Promise<void> => {
  if (!existsSync(PAGE)) throw new OperationFailed('the page is not built: run npm ci && npm run build');
  const code = await codeIn(flags);
  const isBuilt = code === null && flags.out === undefined;
  const file = isBuilt ? fileURLToPath(PAGE) : written(flags, code ?? (flags.open ? 'essay' : ''));
  print(file);
  if (flags.open) await openInBrowser((isBuilt ? ESSAY : pathToFileURL(file)).href);
  else if (flags.out === undefined) print('open this file in a browser, or use --open');
};

/** Returns the code of the first run, or null if the page begins as usual. */
async function codeIn(flags: LabFlags): Promise<string | null> {
  if (flags.seed === undefined && flags.plan === undefined) return null;
  const { codeOf } = await import('../experiment/link.ts');
  const { DEFAULT_EXPERIMENT } = await import('../experiment/experiment.ts');
  const saved = flags.plan === undefined ? null : readPlan(flags.plan);
  const experiment = {
    ...DEFAULT_EXPERIMENT,
    seed: saved?.plan.seed ?? flags.seed ?? 0,
    rule: flags.mutant ?? saved?.mutant ?? null,
    plan: saved?.plan ?? { drawn: planOptionsOf(flags) },
  };
  return codeOf({ experiment, atMs: 0 });
}

function written({ out }: LabFlags, code: string): string {
  const file =
    out === undefined ? join(mkdtempSync(join(tmpdir(), 'raftkv-lab-')), 'lab.html') : resolve(out);
  try {
    writeFileSync(
      file,
      readFileSync(PAGE, 'utf8').replace(PLACE, () => `${PLACE}${code}`),
    );
  } catch (error) {
    throw new OperationFailed(`the page cannot be written: ${messageOf(error)}`);
  }
  return file;
}

const OPENERS: Readonly<Partial<Record<NodeJS.Platform, string>>> = { darwin: 'open', win32: 'explorer' };

/** Without any of these, xdg-open fails without a message that the user would see. */
const BROWSER_VARIABLES = ['DISPLAY', 'WAYLAND_DISPLAY', 'BROWSER', 'WSL_DISTRO_NAME'];

/** @throws OperationFailed if this machine cannot open a browser */
async function openInBrowser(url: string): Promise<void> {
  const program = OPENERS[process.platform] ?? 'xdg-open';
  const opener = spawn(program, [url], { stdio: 'ignore', detached: true });
  await new Promise<void>((done, fail) => {
    opener.once('spawn', done);
    opener.once('error', () => fail(new OperationFailed(`cannot open a browser: ${program} is missing`)));
  });
  opener.unref();
  const hasBrowser = program !== 'xdg-open' || BROWSER_VARIABLES.some(name => process.env[name]);
  if (!hasBrowser)
    printError('there is no display: copy this file to a machine with a browser, and open it there');
}
