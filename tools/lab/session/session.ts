/**
 * A session runs one experiment step by step, and accepts actions of the user in between.
 *
 * To go back in time, the page replays the experiment from the beginning. The same experiment produces the same events, however often it is paused.
 *
 * @module
 */

import { OWN_SESSION } from '../../../src/cluster/chaos/export/recorder.ts';
import { createInterpreter, type Interpreter } from '../../../src/cluster/chaos/interpreter.ts';
import type { ScriptFile } from '../../../src/cluster/chaos/script/script-files.ts';
import type { ClusterControl } from '../../../src/cluster/control/cluster-control.ts';
import type { CommandResult } from '../../../src/cluster/control/handle.ts';
import { causeOfDamage } from '../../../src/contract/raft-rules.ts';
import type { RaftStatus } from '../../../src/contract/status/status.ts';
import { scriptPlan } from '../../../src/sim/cluster/script-plan.ts';
import { DELIBERATE } from '../../../src/sim/cluster/simulated-script.ts';
import { trueUnixMs } from '../../../src/sim/event-queue.ts';
import type { Machine } from '../../../src/sim/machine/machine.ts';
import type { NextRound, VirtualTime } from '../../../src/sim/machine/virtual-time.ts';
import { Patches } from '../../../src/sim/mutants/mutant.ts';
import { RuleSwitch } from '../../../src/sim/mutants/rule-switch.ts';
import { installPaperRaft } from '../../../src/sim/paper-raft.ts';
import { Simulation } from '../../../src/sim/simulation.ts';
import { Inbound } from '../../../src/store/node/loop/inbound.ts';
import type { TraceEvent } from '../../../src/store/node/trace/trace.ts';
import type { Facts } from '../essay/story.ts';
import { exerciseOf } from '../exercises/exercises.ts';
import { type Act, type Experiment, isDirected, planOf } from '../experiment/experiment.ts';
import { actionOf, droppedMessage, isLoggedFault } from './act-kinds.ts';
import { BackgroundLoad } from './background-load.ts';
import { watchLogDamage } from './damage/log-damage.ts';
import { labControl } from './lab-control.ts';
import { CallLog } from './logs/call-log.ts';
import { EntryLog, type ResentWrite } from './logs/entry-log.ts';
import { FactLog } from './logs/fact-log.ts';
import { FlightLog } from './logs/flight-log.ts';
import { LaneLog } from './logs/lane-log.ts';
import { LoadLog } from './logs/load-log.ts';
import { PlanRunner, type SessionViolation } from './plan-runner.ts';
import { type HeldCall, RedisConsole } from './redis-console.ts';
import { redisLineOf } from './redis-line.ts';
import { mustBeRead, playScene, type Scene, type SceneCard, sceneOf } from './scene-play.ts';
import { readScriptText } from './script-file.ts';
import { playScript, type ScriptEnd } from './script-play.ts';
import { ConsoleRecord, finalReaderOf, type SharedScript, sharedScript } from './session-script.ts';
import { SimulatedWorkload } from './simulated-workload.ts';
import { Director } from './story/director.ts';
import { factsOf } from './story/facts.ts';
import { mutantOf, storyOf } from './story/find-story.ts';
import { asMove, Referee } from './story/referee.ts';
import type { Blame } from './verdict/blame.ts';
import { type Exclusion, LiveChecker, type LiveVerdict } from './verdict/live-checker.ts';
import { TypedCalls } from './verdict/typed-calls.ts';

/** Number of time steps per millisecond for actions. Rounded times keep links short and replays exact. */
const TIME_PARTS = 10;

/** What the list of events has beside the events of the cluster and the replies to Redis commands. */
export type Remark = { readonly atMs: number } & (
  | { readonly kind: 'reply'; readonly line: string; readonly result: CommandResult }
  | ({ readonly kind: 'resent' } & ResentWrite)
  | ({ readonly kind: 'held' } & HeldCall)
  | ({ readonly kind: 'script' } & ScriptEnd)
);

export interface SessionOptions {
  readonly nextRound: NextRound;
  readonly onTrace?: (node: number, event: TraceEvent) => void;
}

export class LabSession {
  readonly simulation: Simulation;
  readonly machine: Machine;
  /** Null unless the experiment is open-ended. */
  readonly background: BackgroundLoad | null;
  readonly flights: FlightLog;
  readonly calls: CallLog;
  readonly load: LoadLog;
  readonly lanes = new LaneLog();
  readonly factLog = new FactLog();
  readonly entries: EntryLog;
  readonly remarks: Remark[] = [];
  /** The state of each node when it last went down. */
  readonly lastStates = new Map<number, RaftStatus>();
  readonly control: ClusterControl;
  readonly time: VirtualTime;
  /** Null unless the experiment has a story. */
  readonly director: Director | null;
  /** Null unless the experiment is an exercise. */
  readonly referee: Referee | null;
  readonly #experiment: Experiment;
  readonly #nextRound: NextRound;
  readonly #acts: Act[] = [];
  readonly #patches = new Patches();
  readonly #console: RedisConsole;
  readonly #interpreter: Interpreter;
  readonly #checker: LiveChecker;
  readonly #typed: TypedCalls;
  readonly #runner: PlanRunner;
  readonly #terms = new Map<number, number>();
  readonly #happened = new Set<string>();
  #leaders = 0;
  #kills = 0;
  #report: ScriptEnd | null = null;
  #card: SceneCard | null = null;
  #cardsToRead = 0;

  /** The rule is turned off for the whole thread until `end` is called. */
  constructor(experiment: Experiment, options: SessionOptions) {
    this.#experiment = experiment;
    this.#nextRound = options.nextRound;
    const story = storyOf(experiment);
    const scene = experiment.scene === null ? null : sceneOf(experiment.scene);
    const file = experiment.script === null ? null : readScriptText(experiment.script, experiment.nodes);
    const mutant = mutantOf(experiment);
    if (story !== null) installPaperRaft(this.#patches, story.setting);
    if (mutant) {
      this.#patches.installMutant(mutant);
      // The page shows what clients suffer without the rule. A node that stops itself would hide that.
      this.#patches.method(Inbound, 'checkHistory', () => () => {});
    }
    const plan =
      file === null
        ? planOf(experiment, story?.setting ?? null)
        : { ...scriptPlan(file, file.script.seed ?? experiment.seed), safetyMs: Number.POSITIVE_INFINITY };
    const showsDamage = mutant !== null || story !== null;
    const simulation = new Simulation(
      scene?.losesUnsynced === true ? { ...plan, predictableDisks: true } : plan,
      {
        judgesSteps: !showsDamage,
        nextRound: options.nextRound,
        execute: line => this.#interpreter.execute(line, 'gateway'),
      },
    );
    const { machine } = simulation;
    const { time } = machine;
    const { queue } = time;
    this.simulation = simulation;
    this.machine = machine;
    this.time = time;
    const rules = new RuleSwitch();
    machine.runtime.rules.switchInThread = broken => rules.set(broken);
    this.#patches.onUndo(() => rules.undo());
    if (showsDamage) watchLogDamage(machine);
    machine.listen({
      traced: ({ index }, event) => {
        this.#observe(index, event);
        options.onTrace?.(index, event);
      },
      reported: ({ index }, report) => this.factLog.add(this.nowMs, index, report),
      ending: ({ index, life, running }) => {
        if (running !== null) this.lastStates.set(index, running.status().raft);
        if (life !== 'removed') this.#kills += 1;
      },
    });
    this.entries = new EntryLog(machine, write =>
      this.remarks.push({ kind: 'resent', atMs: this.nowMs, ...write }),
    );
    const isPlanned = experiment.plan !== null && !isDirected(experiment);
    const isScripted = experiment.script !== null || experiment.scene !== null;
    this.#checker = new LiveChecker(time.now);
    this.#typed = new TypedCalls(this.#checker, time.now, !isPlanned && !isScripted);
    this.calls = new CallLog(time.now);
    this.#console = new RedisConsole(
      machine,
      this.calls,
      this.#typed,
      new ConsoleRecord(() => this.#interpreter.recorder),
      message => this.control.note({ code: 'unrequested-reply', message }),
    );
    this.load = new LoadLog(machine, this.#checker, this.entries);
    simulation.load.listener = this.load;
    const load = experiment.rule === null ? 'registers' : 'mixed';
    this.background =
      experiment.plan === null && !isScripted ? new BackgroundLoad(machine, load, this.load) : null;
    this.flights = new FlightLog(machine);
    this.control =
      file !== null
        ? machine.control
        : labControl(machine, { time, flights: this.flights, terms: this.#terms });
    const workload = new SimulatedWorkload(machine);
    this.#interpreter = createInterpreter(this.control, {
      seed: plan.seed,
      now: time.now,
      sleep: time.sleep,
      openWorkload: async () => workload,
      config: machine.runtime.spec.config,
    });
    this.#runner = new PlanRunner(simulation, () => this.#acts.length === 0);
    const exercise = exerciseOf(experiment);
    const facts = (): Facts => this.facts;
    this.director = story && new Director(story, { queue, facts, execute: line => void this.#run(line) });
    this.referee = exercise === undefined ? null : new Referee(exercise, queue, facts);
    // The nodes start first.
    if (scene !== null) queue.after(0, () => this.#playScene(scene));
    if (file !== null) queue.after(0, () => void this.#playScript(file).catch(machine.failWith));
  }

  /** The record begins with the first command, because the cluster has no nodes before its start. */
  #record(): void {
    if (this.#experiment.plan === null) this.#interpreter.recorder.openSession(OWN_SESSION);
  }

  #playScene(scene: Scene): void {
    this.#record();
    void playScene(scene, {
      interpreter: this.#interpreter,
      status: () => this.control.status(),
      onCard: card => {
        if (card.state === 'reading') this.control.note({ code: 'caption', caption: card.caption });
        if (mustBeRead(card)) this.#cardsToRead += 1;
        this.#card = card;
      },
    });
  }

  /** The current step of the experiment's scene. Null if there is no scene. */
  get card(): SceneCard | null {
    return this.#card;
  }

  /** Number of cards so far at which the user has something to read. */
  get cardsToRead(): number {
    return this.#cardsToRead;
  }

  async #playScript(file: ScriptFile): Promise<void> {
    await this.simulation.started;
    this.#record();
    const cluster = {
      execute: this.#interpreter.execute.bind(this.#interpreter),
      status: async () => this.control.status(),
    };
    this.#report = await playScript(file, cluster, this.machine);
    this.remarks.push({ kind: 'script', atMs: this.nowMs, ...this.#report });
  }

  /** Result of the experiment's script. Null if there is no script, or if it is still running. */
  get report(): ScriptEnd | null {
    return this.#report;
  }

  get nowMs(): number {
    return this.time.now();
  }

  /** The experiment, including all actions up to now. */
  get experiment(): Experiment {
    return { ...this.#experiment, acts: [...this.#acts] };
  }

  /** Returns the session so far as a script. */
  script(): Promise<SharedScript> {
    this.#record();
    const { recorder } = this.#interpreter;
    const ending = {
      isViolated: this.verdict.violation !== null,
      reader: finalReaderOf(this.machine),
      otherWrites: (keys: readonly string[]) => recorder.otherWrites(keys),
    };
    return sharedScript(this.experiment, recorder.session(OWN_SESSION), ending, this.#nextRound);
  }

  /** Whether the plan has reached its end. */
  get hasEnded(): boolean {
    return this.#runner.hasEnded;
  }

  get violation(): SessionViolation | null {
    const { violation } = this.#runner;
    const { rule, script } = this.#experiment;
    const hasCommands = script !== null || this.#acts.length > 0;
    return violation !== null && DELIBERATE.has(violation.kind) && rule === null && hasCommands
      ? null
      : violation;
  }

  /** The worst damage so far. If every rule is on, only a bug of raftkv can break a guarantee between nodes. */
  get broken(): 'clients' | 'promise' | 'bug' | null {
    if (this.verdict.violation !== null) return 'clients';
    if (this.violation === null) return null;
    return this.#keepsRules ? 'bug' : 'promise';
  }

  /** The menu turns a rule off, and so does the command `rule`. */
  get #keepsRules(): boolean {
    return this.#experiment.rule === null && causeOfDamage(this.machine.runtime.rules.broken) === null;
  }

  get verdict(): LiveVerdict {
    return this.#checker.verdict;
  }

  /** Says which client was misled. Null if all replies so far are linearizable. */
  get blame(): Blame | null {
    return this.#checker.blame;
  }

  get facts(): Facts {
    const { machine, flights, calls } = this;
    return factsOf({
      isRuleOn: this.#keepsRules,
      machine,
      flights,
      calls,
      checker: this.#checker,
      happened: this.#happened,
    });
  }

  get exclusions(): readonly Exclusion[] {
    return this.#checker.exclusions;
  }

  /** Number of actions so far. */
  get actCount(): number {
    return this.#acts.length;
  }

  /** Number of elections won so far. */
  get leaders(): number {
    return this.#leaders;
  }

  /** Number of node crashes so far. */
  get kills(): number {
    return this.#kills;
  }

  /** Start time of the run on the simulated clocks, in milliseconds since 1970. */
  get startedAtMs(): number {
    return trueUnixMs(0);
  }

  /** Runs events up to a time. Stops early when `isEnough`, which is called after each event, returns true. */
  runUntil(untilMs: number, isEnough: () => boolean = () => false): Promise<void> {
    return this.#runner.runUntil(untilMs, () => {
      this.#noteState();
      return isEnough();
    });
  }

  #noteState(): void {
    this.lanes.note(this.nowMs, this.machine.group.nodes, this.#terms);
    for (const held of this.#console.newlyHeld())
      this.remarks.push({ kind: 'held', atMs: this.nowMs, ...held });
  }

  /** Repeats recorded actions up to a time, and stops there. */
  replay(acts: readonly Act[], untilMs: number, isEnough?: () => boolean): Promise<void> {
    return this.time.within(() => this.#replay(acts, untilMs, isEnough));
  }

  async #replay(acts: readonly Act[], untilMs: number, isEnough?: () => boolean): Promise<void> {
    for (const act of acts) {
      if (act.atMs > untilMs) break;
      await this.runUntil(act.atMs, isEnough);
      if (isEnough?.() === true) return;
      void this.#execute(act);
      await this.time.settle();
      this.#noteState();
    }
    await this.runUntil(untilMs, isEnough);
  }

  /**
   * Executes a command now, unless it has a syntax error or an exercise does not allow it. The reply may need time to pass: for example, a write
   * must first be acknowledged.
   */
  act(typed: string): Promise<{ readonly answer: Promise<CommandResult> }> {
    const line = this.referee === null ? typed : asMove(typed);
    return this.time.within(async () => {
      const parts = Math.round(this.nowMs * TIME_PARTS);
      const atMs = (parts / TIME_PARTS < this.nowMs ? parts + 1 : parts) / TIME_PARTS;
      const refused = this.#refused({ atMs, line }) ?? this.#mistaken(line);
      if (refused !== null) return { answer: refused };
      await this.runUntil(atMs);
      const answer = this.#execute({ atMs, line });
      await this.time.settle();
      this.#noteState();
      return { answer };
    });
  }

  #refused(act: Act): Promise<CommandResult> | null {
    const text = this.referee?.refusalOf(act, this.machine.runtime.roster.size) ?? null;
    return text === null ? null : Promise.resolve({ kind: 'invalid', text });
  }

  #mistaken(line: string): Promise<CommandResult> | null {
    const isOwn = redisLineOf(line) !== null || droppedMessage(line) !== null;
    const mistake = isOwn ? null : this.#interpreter.mistakeIn(line);
    return mistake && Promise.resolve(mistake);
  }

  #execute(given: Act): Promise<CommandResult> {
    const act = this.referee === null ? given : { ...given, line: asMove(given.line) };
    this.#acts.push(act);
    const refused = this.#refused(act);
    if (refused !== null) {
      this.referee?.ignore(act);
      return refused;
    }
    this.referee?.count(act);
    this.director?.stop();
    const { line } = act;
    const callsBefore = this.calls.calls.length;
    const answer = this.#run(line);
    const isCall = this.calls.calls.length > callsBefore;
    void answer.then(result => {
      const isListed = isCall || (result.kind !== 'invalid' && isLoggedFault(line));
      if (!isListed) this.remarks.push({ kind: 'reply', atMs: this.nowMs, line, result });
    });
    return answer;
  }

  #run(line: string): Promise<CommandResult> {
    this.#record();
    const redis = redisLineOf(line);
    const dropped = droppedMessage(line);
    if (dropped !== null) return Promise.resolve(this.#drop(dropped));
    if (redis === null) {
      const action = actionOf(line);
      if (action !== null) this.#typed.beforeAction(action);
      return this.#interpreter.execute(line);
    }
    this.control.note({
      code: 'command',
      kind: 'kv',
      source: 'api',
      action: 'redis',
      line,
      isTry: false,
      failure: null,
    });
    return this.#console.run(redis);
  }

  #drop(id: number): CommandResult {
    const flight = this.flights.drop(id, this.nowMs);
    if (flight === null) return { kind: 'failed', code: 'refused', text: `message ${id} is not in transit` };
    this.control.note({ code: 'message-dropped', message: flight.kind, to: flight.to }, flight.from);
    return { kind: 'done', text: '' };
  }

  /** Turns the rule on again. */
  end(): void {
    this.#patches.undo();
    this.simulation.end();
  }

  #observe(node: number, event: TraceEvent): void {
    this.#happened.add(event.ev);
    if (event.ev === 'leader') this.#leaders += 1;
    if (event.ev === 'term' || event.ev === 'start') this.#terms.set(node, event.term);
  }
}
