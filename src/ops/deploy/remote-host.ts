/**
 * Runs scripts on a host and copies files to it, using only the system's `ssh`. Newer versions of `scp` need the SFTP
 * server, which may be disabled.
 *
 * Host keys are always checked, whatever the user's ssh configuration says. ssh never prompts for a password, so that
 * several hosts can be processed at the same time.
 *
 * @module
 */
import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { shellWord } from '../../base/text/shell.ts';
import { DeployError } from './deploy-error.ts';
import { sshPath } from './quote.ts';
import { runProgram } from './run-program.ts';

export interface SshAccess {
  readonly user: string | null;
  readonly identity: string | null;
  readonly port: number | null;
  /** File with trusted host keys, instead of the user's own file. */
  readonly knownHosts: string | null;
  /** Whether to trust the key of an unknown host. A changed key is rejected in any case. */
  readonly acceptNewHostKeys: boolean;
  /** ssh configuration file, instead of the user's own file. */
  readonly sshConfig: string | null;
  /** Further options, in the syntax of `ssh -o`. */
  readonly options: readonly string[];
}

/** Values that a script returned, by name. Several values of the same name keep their order. */
export type Answers = ReadonlyMap<string, readonly string[]>;

/** Exit code of ssh if ssh itself failed. */
const SSH_FAILED = 255;
const ANSWER_LINE = /^raftkv:([a-z-]+)=(.*)$/s;

/**
 * `say NAME TEXT` gives one answer for each line of the text. A shell needs quadratic time to cut off a line, so the last one is not cut.
 * The first `echo` ends a line that the login shell has left open.
 */
const ANSWER_FUNCTIONS = `echo
answers=0 newline='
'
say() {
  rest=$2
  while answers=$((answers + 1)); do
    case $rest in *"$newline"*) ;; *) break ;; esac
    printf 'raftkv:%s=%s\\n' "$1" "\${rest%%"$newline"*}"
    rest=\${rest#*"$newline"}
  done
  printf 'raftkv:%s=%s\\n' "$1" "$rest"
}
fail() { say error "$1"; exit 3; }
`;

export class RemoteHost {
  readonly name: string;
  readonly #access: SshAccess;

  constructor(name: string, access: SshAccess) {
    this.name = name;
    this.#access = access;
  }

  /**
   * Runs a POSIX shell script with variables. The script and the variables are sent through standard input, so that no
   * shell in between interprets them.
   *
   * @throws DeployError `unreachable`, also if an answer is lost, or `refused` with the error message of the script
   */
  async run(script: string, variables: Readonly<Record<string, string>>): Promise<Answers> {
    const assignments = Object.entries(variables).map(([name, value]) => `${name}=${shellWord(value)}\n`);
    // The shell reads the whole script before `main` runs, and `main` has an empty standard input. No command can
    // therefore consume a part of the script as its input.
    const input = `${assignments.join('')}${ANSWER_FUNCTIONS}${script}\nmain </dev/null && say end "$answers"\n`;
    const { code: exitCode, stdout, stderr } = await runProgram('ssh', this.#arguments('sh'), input);
    const answers = parseAnswers(stdout);
    const [error] = answers.get('error') ?? [];
    if (error !== undefined) throw new DeployError('refused', error);
    if (exitCode === SSH_FAILED) throw new DeployError('unreachable', this.#advice(stderr));
    if (exitCode !== 0) {
      throw new DeployError('refused', `the script ended with ${exitCode}: ${lastLine(stderr)}`);
    }
    // The lines of a log do not pass `say`.
    const counted = [...answers].flatMap(([name, values]) =>
      name === 'log' || name === 'end' ? [] : values,
    );
    if (answers.get('end')?.[0] !== String(counted.length))
      throw new DeployError('unreachable', 'its answer is missing or incomplete: does its login run sh?');
    return answers;
  }

  /**
   * Copies a local file into a new temporary folder on the host, and returns that folder. The file's name must not need quotes.
   *
   * @throws DeployError `unreachable`, or `refused` with the error message of the host
   */
  async upload(name: string, content: Buffer): Promise<string> {
    const folder = `/tmp/raftkv-upload.${randomBytes(8).toString('hex')}`;
    const command = `sh -c 'mkdir -m 700 ${folder} && { cat > ${folder}/${name} || { rm -r ${folder}; exit 1; }; }'`;
    const { code: exitCode, stderr } = await runProgram(
      'ssh',
      this.#arguments(command),
      Readable.from(content),
    );
    if (exitCode === SSH_FAILED) throw new DeployError('unreachable', this.#advice(stderr));
    if (exitCode !== 0) throw new DeployError('refused', `it takes no copy: ${lastLine(stderr)}`);
    return folder;
  }

  #arguments(command: string): readonly string[] {
    const login = this.#access.user === null ? [] : ['-l', this.#access.user];
    return [...this.#options(), ...login, '--', this.name, command];
  }

  /**
   * Returns the options in order of precedence: ssh uses the first value of an option, and prefers the command line to
   * its configuration files.
   */
  #options(): readonly string[] {
    const { identity, port, knownHosts, acceptNewHostKeys, sshConfig, options } = this.#access;
    return [
      ...(sshConfig === null ? [] : ['-F', sshConfig]),
      ...option('BatchMode', 'yes'),
      // Settings for interactive logins, which scp overrides too.
      ...option('RemoteCommand', 'none'),
      ...option('RequestTTY', 'no'),
      ...option('PermitLocalCommand', 'no'),
      ...option('ClearAllForwardings', 'yes'),
      ...option('ForwardX11', 'no'),
      ...option('StrictHostKeyChecking', acceptNewHostKeys ? 'accept-new' : 'yes'),
      ...(knownHosts === null ? [] : option('UserKnownHostsFile', sshPath(knownHosts))),
      ...(identity === null ? [] : option('IdentityFile', sshPath(identity))),
      ...(identity === null ? [] : option('IdentitiesOnly', 'yes')),
      ...options.flatMap(each => ['-o', each]),
      ...option('ConnectTimeout', '10'),
      ...option('ServerAliveInterval', '10'),
      ...(port === null ? [] : ['-p', String(port)]),
    ];
  }

  #advice(stderr: string): string {
    const said = lastLine(stderr) || 'the connection ended';
    const port = this.#access.port === null ? '' : `-p ${this.#access.port} `;
    if (/IDENTIFICATION HAS CHANGED/.test(stderr)) {
      return `its host key has changed: find out why before you remove the old one from the known hosts`;
    }
    if (/Host key verification failed|No .* host key is known/.test(stderr)) {
      const scan = `ssh-keyscan ${port}${this.name}`;
      return `its host key is not known: check what ${scan} prints and add it to the known hosts, or give --accept-new-host-keys`;
    }
    if (/Permission denied/.test(stderr)) {
      return `it lets nobody in with these keys (${said}): give --user and --identity, or load the key into an agent`;
    }
    return `not reachable: ${said}`;
  }
}

const option = (name: string, value: string): readonly string[] => ['-o', `${name}=${value}`];

const lastLine = (text: string): string => text.trim().split(/\r?\n/).at(-1)?.trim() ?? '';

/** Parses the answers in the output of a script. Other output, such as that of the login shell, is ignored. */
function parseAnswers(stdout: string): Answers {
  const answers = new Map<string, string[]>();
  for (const line of stdout.split('\n')) {
    const [, name, value] = ANSWER_LINE.exec(line) ?? [];
    if (name === undefined || value === undefined) continue;
    const values = answers.getOrInsert(name, []);
    values.push(value);
  }
  return answers;
}
