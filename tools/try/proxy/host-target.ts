/**
 * The thread of a proxy in front of an existing server: runs it with the command interpreter, and handles calls from the main thread.
 *
 * @module
 */

import { noticeOf } from '../../../src/cluster/common/events/event-text.ts';
import { exposeRpc } from '../../../src/cluster/common/rpc/rpc.ts';
import type { OpenControlPort } from '../../../src/cluster/control/control-port.ts';
import { StatusFeed } from '../../../src/cluster/control/status/status-feed.ts';
import {
  type CreateInterpreter,
  exposeCluster,
  type HostedCluster,
} from '../../../src/cluster/library/runtime-host.ts';
import { TargetControl } from './target-control.ts';
import { TargetRuntime } from './target-runtime.ts';
import type { StoreCalls, TargetData } from './target-spec.ts';

export function hostTarget(
  data: TargetData,
  createInterpreter: CreateInterpreter,
  openControlPort: OpenControlPort,
): void {
  exposeCluster(data, () => openTarget(data, createInterpreter), openControlPort);
}

async function openTarget(
  { spec, statusPort }: TargetData,
  createInterpreter: CreateInterpreter,
): Promise<HostedCluster> {
  const runtime = await TargetRuntime.create(spec, {
    admin: { execute: line => interpreter.execute(line, 'gateway') },
    report: message =>
      statusPort.postMessage({ notice: noticeOf(null, { code: 'target-problem', message }) }),
  });
  runtime.board.onTrouble = notice => statusPort.postMessage({ notice });
  const control = new TargetControl(runtime);
  const interpreter = createInterpreter(control);
  exposeRpc<StoreCalls>(
    {
      reset: flush => runtime.reset(flush),
      sharedData: () => runtime.sharedData(),
      refusal: () => runtime.refusal(),
    },
    spec.storePort,
  );
  return {
    control,
    interpreter,
    feed: new StatusFeed(statusPort, () => runtime.status()),
    enableTls: certificates => runtime.proxy.enableTls(certificates),
    start: () => runtime.start(),
    setWatched: () => {},
    stop: () => runtime.stop(),
  };
}
