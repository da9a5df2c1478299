/**
 * Creates the parts of one node and connects them.
 *
 * @module
 */

import type { StateMachine } from '../../kv/state-machine.ts';
import { ElectionWatch } from '../../raft/election-watch.ts';
import { Raft } from '../../raft/raft.ts';
import { NONE } from '../../raft/types/ids.ts';
import type { NodeStorage } from '../../storage/node-storage.ts';
import { Applier } from '../apply/applier.ts';
import { Checkpoints } from '../apply/checkpoints.ts';
import { LogClock } from '../clock/log-clock.ts';
import { RoundTrips } from '../clock/round-trips.ts';
import type { ResolvedOptions } from '../driver-options.ts';
import { commonVoteDelayTicks } from '../driver-options.ts';
import { type Environment, pacedMsOf } from '../environment.ts';
import { DiskLag } from '../leadership/disk-lag.ts';
import { HandOver, Transfer } from '../leadership/hand-over.ts';
import { LeaderHealth } from '../leadership/leader-health.ts';
import { Successors } from '../leadership/successors.ts';
import { Membership } from '../membership/membership.ts';
import { GatewayMessages } from '../messages/gateway-messages.ts';
import { Outbox } from '../messages/outbox.ts';
import { membersOf } from '../peer-id.ts';
import { Phases } from '../phase.ts';
import { ReadService } from '../reads/read-service.ts';
import type { Outcome } from '../requests/outcome.ts';
import { Resender } from '../resend/resender.ts';
import { Snapshots } from '../snapshots/snapshots.ts';
import { DecisionLog } from '../trace/decision-log.ts';
import { describeLog, type LogStatus } from '../trace/log-status.ts';
import { RepairWatch } from '../trace/repair-watch.ts';
import { type RaftReport, Reporter } from '../trace/reporter.ts';
import { Tracer } from '../trace/tracer.ts';
import { Proposals } from '../writes/proposals.ts';
import { Proposer } from '../writes/proposer.ts';
import { AppendPipeline } from './append-pipeline.ts';
import { InputQueue } from './input-queue.ts';
import { RequestTimeouts } from './request-timeouts.ts';
import { Ticker } from './ticker.ts';

export interface DriverParts {
  readonly environment: Environment;
  /** The open storage. No other component may use it. */
  readonly storage: NodeStorage;
  /** State of the newest snapshot in the storage (`loadMachine`), or an empty state. */
  readonly machine: StateMachine;
  /** Called every few milliseconds while a script blocks the thread. It must not use the machine. */
  readonly onLongWork?: () => void;
}

export interface NodeParts extends DriverParts {
  readonly options: ResolvedOptions;
  /** Number of ticks since the start. */
  readonly clock: { tick: number };
  readonly raft: Raft;
  readonly decisions: DecisionLog;
  readonly phases: Phases;
  readonly inputs: InputQueue;
  readonly outbox: Outbox;
  readonly tracer: Tracer;
  readonly reporter: Reporter;
  readonly repairs: RepairWatch;
  readonly watch: ElectionWatch;
  readonly proposals: Proposals;
  readonly reads: ReadService;
  readonly applier: Applier;
  readonly snapshots: Snapshots;
  readonly pipeline: AppendPipeline;
  readonly proposer: Proposer;
  readonly resender: Resender;
  readonly logClock: LogClock;
  readonly roundTrips: RoundTrips;
  readonly diskLag: DiskLag;
  readonly membership: Membership;
  readonly checkpoints: Checkpoints;
  readonly transfer: Transfer;
  readonly handOver: HandOver;
  readonly timeouts: RequestTimeouts;
  readonly ticker: Ticker;
  readonly gatewayMessages: GatewayMessages;
}

/** `finish` receives the outcome of each batch. */
export function assembleParts(
  options: ResolvedOptions,
  given: DriverParts,
  finish: (outcome: Outcome) => void,
): NodeParts {
  const { environment, storage, machine } = given;
  const { node, raftId, epoch, electionTicks, electionTicksMax, heartbeatTicks, limits } = options;
  const watch = new ElectionWatch(electionTicks, () => environment.random(), electionTicksMax);
  const raft = createRaft(options, given, watch);
  const clock = { tick: 0 };
  const log = (): LogStatus => describeLog(raft, machine.lastApplied);
  const report = (one: RaftReport, before?: LogStatus): void => environment.report?.(one, before ?? log());
  const repairs = new RepairWatch({ raft, environment, clock, options, log, report });
  const reporter = new Reporter(raft, repairs, report);
  const decisions = new DecisionLog(epoch, raft.term, reporter);
  raft.listener = decisions;
  const outbox = new Outbox(node, environment);
  const tracer = createTracer(given);
  const phases = new Phases({ raft, environment, options });
  const checkpoints = new Checkpoints({
    storage,
    phases,
    raft,
    machine,
    outbox,
    environment,
    tracer,
    options,
  });
  const { confState } = storage.initialState();
  const membership = new Membership(raft, environment, machine, confState, options.electionTicks);
  const proposals = new Proposals(
    {
      inFlight: limits.proposalsInFlight,
      timeoutTicks: limits.proposalTimeoutTicks,
      largeBytes: limits.largeBatchBytes,
      electionTicks,
    },
    finish,
  );
  const applier = new Applier(
    {
      raft,
      machine,
      proposals,
      tracer,
      self: raftId,
      epoch,
      membershipChanged: (configuration, index) => membership.changed(configuration, index),
      applied: index => {
        if (environment.verifiesEntry?.(index) === true) {
          raft.verify();
          machine.verify();
        }
        checkpoints.applied(index);
        // Subscribers at the followers wait for this entry.
        if (machine.lastPublishIndex === index && raft.role === 'leader')
          for (const member of membersOf(raft.configuration)) raft.awaitsCommit(member);
      },
      postponed: entry => proposer.postponed(entry),
      hasReadBarrier: () => reads.hasBarrier,
      beforeOwnBatch: sequence => reads.runBefore(sequence),
      logTimeMs: () => logClock.nowMs,
    },
    confState,
  );
  const roundTrips = new RoundTrips(raft, environment);
  const snapshots = new Snapshots({
    decisions,
    repairs,
    roundTrips,
    phases,
    checkpoints,
    raft,
    storage,
    machine,
    applier,
    outbox,
    tracer,
    environment,
    options,
  });
  const isDiskAwaited = (): boolean => raft.countsOnOwnDisk || proposer.hasLargeBatches;
  const pipeline = createPipeline(options, given, { proposals, snapshots }, isDiskAwaited);
  const logClock = new LogClock({ raft, machine, environment, outbox, options });
  const proposer = new Proposer({
    raft,
    proposals,
    outbox,
    logClock,
    machine,
    applier,
    pipeline,
    environment,
    roundTrips,
    largeBytes: limits.largeBatchBytes,
  });
  const reads: ReadService = new ReadService({
    clock,
    pipeline,
    proposals,
    phases,
    raft,
    machine,
    environment,
    logClock,
    proposer,
    options,
    finish,
  });
  const transfer = new Transfer();
  const successors = new Successors(raft);
  const handOver = new HandOver({ raft, clock, options, checkpoints, transfer, successors });
  const diskLag = new DiskLag({ raft, environment, roundTrips });
  const health = new LeaderHealth({
    raft,
    environment,
    options,
    phases,
    pipeline,
    handOver,
    successors,
    diskLag,
  });
  const timeouts = new RequestTimeouts({ raft, machine, proposals, reads, tickMs: options.tickMs });
  const ticker = new Ticker(clock, raft, {
    heartbeatTicks,
    eachTick: [watch, timeouts, transfer, snapshots, checkpoints],
    eachHeartbeat: [pipeline],
    eachHeartbeatOfLeader: [membership, logClock, proposer, checkpoints, roundTrips, diskLag, health],
  });
  return {
    environment,
    storage,
    machine,
    options,
    clock,
    raft,
    decisions,
    phases,
    inputs: new InputQueue(limits.mailboxFrames, heartbeatTicks),
    outbox,
    reporter,
    repairs,
    tracer,
    watch,
    proposals,
    reads,
    applier,
    snapshots,
    pipeline,
    proposer,
    resender: new Resender({
      raft,
      machine,
      clock,
      environment,
      outbox,
      proposer,
      proposals,
      reads,
      options,
    }),
    logClock,
    roundTrips,
    diskLag,
    membership,
    checkpoints,
    transfer,
    handOver,
    timeouts,
    ticker,
    gatewayMessages: new GatewayMessages(raft, outbox, epoch),
  };
}

function createRaft(
  {
    raftId,
    electionTicks,
    heartbeatTicks,
    batchTicks,
    preVote,
    checkQuorum,
    concedes,
    tickMs,
    leaseReads,
    mixedConfigs,
    lazyCommitNotice,
    limits,
  }: ResolvedOptions,
  { storage, machine }: DriverParts,
  watch: ElectionWatch,
): Raft {
  const config = {
    id: raftId,
    electionTicks,
    heartbeatTicks,
    batchTicks,
    preVote,
    checkQuorum,
    concedes,
    drawElectionTimeout: () => watch.draw(),
    votesAfterTicks: leaseReads ? electionTicks : mixedConfigs ? commonVoteDelayTicks(tickMs) : 0,
    applied: machine.lastApplied,
    maxSizePerMessageBytes: limits.messageBytes,
    maxInflightMessages: limits.inflightMessages,
    maxInflightBytes: limits.inflightBytes,
    maxUncommittedBytes: limits.uncommittedBytes,
    maxCommittedBytesPerReady: limits.unappliedBytes,
    asyncStorageWrites: true,
    deferCommitNotice: true,
    lazyCommitNotice,
    flow: 'paced' as const,
    optionalReplies: checkQuorum,
    repeatBytes: limits.repeatBytes,
    // If clients read from followers, all followers must stay close to the leader, so thrifty replication is off.
    thriftyBytes: lazyCommitNotice && checkQuorum ? limits.thriftyBytes : 0,
  };
  return new Raft(config, storage);
}

function createTracer({ environment, storage }: DriverParts): Tracer {
  const { hardState } = storage.initialState();
  const start = hardState ?? { term: 0, vote: NONE, commit: 0 };
  return new Tracer(environment.trace, start, storage.lastIndex(), storage.snapshot()?.index ?? 0);
}

function createPipeline(
  { limits }: ResolvedOptions,
  { environment, storage }: DriverParts,
  { proposals, snapshots }: Pick<NodeParts, 'proposals' | 'snapshots'>,
  isAwaited: () => boolean,
): AppendPipeline {
  return new AppendPipeline(storage, snapshots, limits.unstoredBytes, {
    nowMs: () => pacedMsOf(environment),
    freeBytes: () => environment.freeBytes?.() ?? Number.POSITIVE_INFINITY,
    wake: () => environment.wake(),
    isAwaited,
    full: full => {
      environment.event(
        full ? { code: 'disk-full', cause: environment.diskProblem?.() ?? null } : { code: 'disk-free' },
      );
      if (full)
        proposals.refuseUnexposed(
          'read-only',
          environment.diskProblem?.() ?? 'the disk of this node is full',
        );
      else snapshots.spaceReturned();
    },
  });
}
