/** The steps that end, start, pause or interrupt processes. */

import { type Address, isClient } from '../../host/base/address';
import { omitUndefined } from '../../common/omit-undefined';
import { SHUTDOWN_TICKS } from '../../scenario/model/app-events';
import { type Action, actionOf, type FaultStep } from '../../scenario/model/fault-plan';
import { endOf, Pauses } from './pauses';
import { StepExecutor, type StepOf } from './step-executor';
import type { Occurrence } from './step-scheduler';
import { endingOf } from './window-steps';

export class ProcessSteps extends StepExecutor {
  private readonly pauses = new Pauses((node) => {
    const steps = [...this.pauses.of(node)];
    this.kernel.net
      .waitsAt(node)
      ?.pauses.set(this.kernel.now, steps.length > 0 ? steps : undefined);
  });

  crash(step: StepOf<'crash'>, { id, at }: Occurrence): Action {
    const { restartAfter, wipe, unsynced } = step;
    const up = this.targets.nodesOf(step.crash, step.id).filter((node) => this.kernel.isUp(node));
    const nodes = this.guard.allowed('crash', up, (node) => {
      if (restartAfter !== undefined) this.cluster.apps?.leaveRestartToStep(node);
      this.crashNode(id, node, unsynced);
      this.announce(step);
    });
    const wiped = wipe === undefined ? {} : { wipe };
    const lost = unsynced === undefined ? {} : { unsynced };
    if (restartAfter !== undefined) {
      this.scheduler.queue({
        id: `${id} restart`,
        at: at + restartAfter,
        start: { nodes },
        ...wiped,
      });
      return { crash: { nodes }, ...lost };
    }
    // Wipe the disks now, so that a later `start` step finds them empty.
    if (wipe === true) for (const node of nodes) this.kernel.wipe(node);
    return { crash: { nodes }, ...wiped, ...lost };
  }

  start({ start, wipe, id }: StepOf<'start'>): Action {
    const nodes = this.targets.nodesOf(start, id).filter((node) => !this.kernel.isUp(node));
    for (const node of nodes) {
      if (wipe === true) this.kernel.wipe(node);
      this.kernel.start(node);
    }
    return { start: { nodes }, ...(wipe === undefined ? {} : { wipe }) };
  }

  leave(step: StepOf<'leave'>, { id, at }: Occurrence): Action {
    const { kernel } = this;
    const { restartAfter } = step;
    const all = this.targets.nodesOf(step.leave, step.id);
    const running = all.filter((node) => kernel.isUp(node) && !kernel.isPaused(node));
    const nodes = this.guard.allowed('leave', running, (node) => {
      this.blameExit(id, node);
      if (isClient(node)) {
        kernel.changed(node, id, 'SIGTERM', { fault: 'stop' });
        if (restartAfter === undefined) this.cluster.apps!.terminate(node);
        else this.cluster.apps!.restart(node, restartAfter);
      } else kernel.leave(node);
      this.announce(step);
    });
    if (restartAfter === undefined || nodes.length === 0) return { leave: { nodes } };
    // An app takes its own time to exit, so its supervisor restarts it, and no step does.
    if (nodes.some(isClient)) return { leave: { nodes }, restartAfter };
    this.scheduler.queue({ id: `${id} restart`, at: at + restartAfter, start: { nodes } });
    return { leave: { nodes } };
  }

  stop(step: StepOf<'stop'>, { id }: Occurrence): Action {
    const { kernel } = this;
    const { restartAfter } = step;
    const nodes = this.targets.nodesOf(step.stop, step.id).filter((node) => kernel.isUp(node));
    for (const node of nodes) {
      this.blameExit(id, node);
      kernel.changed(node, id, 'SIGTERM', { fault: 'stop' });
      this.announce(step);
      // Each node takes its own time to exit.
      const restart = `${id}${nodes.length === 1 ? '' : ` #${node}`} restart`;
      this.cluster.deployment!.stop(node, () => {
        if (restartAfter !== undefined)
          this.scheduler.queue({
            id: restart,
            at: kernel.now + restartAfter,
            start: { nodes: [node] },
          });
      });
    }
    return { stop: { nodes } };
  }

  upgrade(step: StepOf<'upgrade'>, { id }: Occurrence): Action {
    const { kernel } = this;
    const apps = this.cluster.apps!;
    // A selector chooses among the servers that still run the old version.
    const old = apps.machines.filter((machine) => apps.canUpgrade(machine));
    const nodes = this.targets
      .nodesOf(step.upgrade, step.id, old)
      .filter((node) => old.includes(node));
    for (const node of nodes) {
      const boot = kernel.bootOf(node);
      if (kernel.isUp(node)) this.blameExit(id, node);
      kernel.changed(node, id, 'upgrade');
      apps.upgrade(node, step.restartAfter ?? 0);
      if (!kernel.isUp(node)) kernel.start(node);
      kernel.at(kernel.now + SHUTDOWN_TICKS, 'faults', () => {
        if (kernel.isUp(node) && kernel.bootOf(node) === boot) this.crashNode(id, node);
      });
    }
    return { upgrade: { nodes }, ...omitUndefined({ restartAfter: step.restartAfter }) };
  }

  /** Arms the step. Its effects add no steps to the plan, because a replay arms it again. */
  interrupt(step: StepOf<'interrupt'>, occurrence: Occurrence): Action {
    const { id } = occurrence;
    const { kernel, pauses } = this;
    const window = step.during && this.cluster.apps!.window;
    this.cluster.interrupts!.arm({
      id,
      step,
      isActive: () => window?.isOpen !== false,
      onHit: () => {
        this.idle.delete(occurrence.step);
        window?.whenClosed(this.end.bind(this, id, actionOf(step)));
      },
      pause: (machine) => {
        for (const node of pauses.begin(id, [machine])) kernel.pause(node);
        kernel.at(kernel.now + step.for!, 'application', () => {
          for (const node of pauses.end([machine], id)) kernel.resume(node);
        });
      },
    });
    return actionOf(step);
  }

  pause(step: StepOf<'pause'>, occurrence: Occurrence): Action {
    const { id, at } = occurrence;
    const { kernel } = this;
    const up = this.targets.nodesOf(step.pause, step.id).filter((node) => kernel.isUp(node));
    const nodes = this.guard.allowed('pause', up);
    for (const node of this.pauses.begin(id, nodes)) kernel.pause(node);
    this.idle.watch(id, occurrence.step, () =>
      nodes.some((node) => kernel.hasDeferredEvents(node)),
    );
    if (step.for !== undefined) {
      this.scheduler.queue({ id: endOf(id), at: at + step.for, resume: { nodes } });
    }
    return { pause: { nodes } };
  }

  resume({ resume, id }: StepOf<'resume'>, occurrence: Occurrence): Action {
    const pause = this.pauses.endedBy(occurrence.id);
    const nodes = this.targets.nodesOf(resume, id).filter((node) => this.pauses.holds(node, pause));
    for (const node of nodes) for (const held of this.pauses.of(node)) this.idle.poll(held);
    for (const node of this.pauses.end(nodes, pause)) this.kernel.resume(node);
    return { resume: { nodes } };
  }

  /** Ends what is left of the fault of a step with `during: faults`. */
  end(id: string, action: Action): void {
    const { kernel, pauses } = this;
    if ('interrupt' in action) this.cluster.interrupts!.deliver(id);
    const paused = [...kernel.upNodes(), ...this.cluster.apps!.machines].filter((node) =>
      pauses.holds(node, id),
    );
    const step = endingOf(id, action, paused, kernel);
    if (step !== undefined) this.scheduler.apply({ id: step.id, at: step.at, step, drawn: step });
  }

  /** Records that a step ends a node's current boot. */
  blameExit(id: string, node: Address): void {
    this.kernel.net.waitsAt(node)?.exits.set(this.kernel.bootOf(node), id);
  }

  crashNode(id: string, node: Address, unsynced?: StepOf<'crash'>['unsynced']): void {
    this.blameExit(id, node);
    for (const pause of this.pauses.of(node)) this.idle.poll(pause);
    this.kernel.crash(node, unsynced);
    this.pauses.forget(node);
  }

  private announce({ announce }: FaultStep): void {
    for (const line of announce ?? []) this.kernel.note(0, line);
  }
}
