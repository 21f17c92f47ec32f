/** The steps that change clocks and disks. */

import { type Address, nodeName } from '../../host/base/address';
import { omitUndefined } from '../../common/omit-undefined';
import type { Action } from '../../scenario/model/fault-plan';
import { takesDown } from '../../scenario/model/fault-traits';
import { DISK_DELAYS } from '../../simulation/disk';
import type { ProcessSteps } from './process-steps';
import { StepExecutor, type StepOf, type StepTools } from './step-executor';
import type { Occurrence } from './step-scheduler';

const ALL_BYTES = [0, Number.MAX_SAFE_INTEGER] as const;

/** Restarts after an injected disk failure. The nodes of a step share the count, which is in the ids. */
interface Restarts {
  /** Id of the step that made the disk fail. */
  readonly id: string;
  readonly restartAfter: number | undefined;
  count: number;
}

export class HardwareSteps extends StepExecutor {
  private readonly restarts = new Map<Address, Restarts>();

  constructor(
    tools: StepTools,
    private readonly processes: ProcessSteps,
  ) {
    super(tools);
    this.kernel.subscribe({
      kinds: ['diskFailed'],
      on: ({ node, time }) => {
        this.onDiskFailed(node, time);
      },
    });
  }

  clock(step: StepOf<'clock'>, { id }: Occurrence): Action {
    const { driftPpm, stepTicks } = step;
    const nodes = this.targets.nodesOf(step.clock, step.id);
    const change = omitUndefined({ driftPpm, stepTicks });
    for (const node of nodes) {
      const { clock } = this.kernel.machineOf(node);
      if (driftPpm !== undefined) clock.drift(driftPpm, this.kernel.now);
      if (stepTicks !== undefined) clock.step(stepTicks);
      this.kernel.changed(node, id, `clock ${JSON.stringify(change)}`, {
        fault: 'clock',
        ...change,
      });
    }
    return { clock: { nodes }, ...change };
  }

  disk(step: StepOf<'disk'>, occurrence: Occurrence): Action {
    const { id } = occurrence;
    const { slowTicks, slowSyncTicks, stallTicks, fails, full, rot, bytes, restartAfter } = step;
    const all = this.targets.nodesOf(step.disk, step.id);
    const named = takesDown(step) || full === true ? this.guard.allowed('disk-error', all) : all;
    const effect = omitUndefined({ slowTicks, slowSyncTicks, stallTicks, fails, full, rot });
    const change = { ...effect, ...omitUndefined({ bytes }) };
    // Flips a random bit in the byte range, unless the file is missing or ends before that range.
    const flipBit = (node: Address) => this.kernel.rot(node, rot!, bytes ?? ALL_BYTES);
    const offsets = new Map(rot === undefined ? [] : named.map((node) => [node, flipBit(node)]));
    const others = [slowTicks, slowSyncTicks, stallTicks, fails, full];
    const isChanged = rot === undefined || others.some((each) => each !== undefined);
    const nodes = named.filter((node) => isChanged || offsets.get(node) !== undefined);
    const restarts = { id, restartAfter, count: 0 };
    for (const node of nodes) {
      const { disk } = this.kernel.machineOf(node);
      disk.slowTicks = slowTicks ?? disk.slowTicks;
      disk.slowSyncTicks = slowSyncTicks ?? disk.slowSyncTicks;
      disk.stallTicks = stallTicks ?? disk.stallTicks;
      for (const delay of DISK_DELAYS)
        if (step[delay] !== undefined) this.kernel.net.waitsAt(node)?.diskSteps.set(delay, id);
      disk.errors = fails ?? disk.errors;
      disk.isFull = full ?? disk.isFull;
      if ((fails ?? restartAfter) !== undefined) this.restarts.set(node, restarts);
      const details = { ...change, offset: offsets.get(node) };
      this.kernel.changed(node, id, `disk ${JSON.stringify(details)}`, {
        fault: 'disk',
        ...effect,
      });
      const { performed } = disk;
      this.idle.watch(
        `${id} of ${nodeName(node)}`,
        occurrence.step,
        () => disk.performed > performed,
      );
    }
    return { disk: { nodes }, ...change };
  }

  private onDiskFailed(node: Address, time: number): void {
    const restarts = this.restarts.get(node);
    if (restarts !== undefined) this.processes.blameExit(restarts.id, node);
    if (restarts?.restartAfter === undefined) return;
    const count = ++restarts.count;
    const id = `${restarts.id}${count === 1 ? '' : ` #${count}`} restart`;
    this.scheduler.queue({ id, at: time + restarts.restartAfter, start: { nodes: [node] } });
  }
}
