/** Finds the steps of a test that the run has accepted, but then has not carried out. */

import { RingChangesFinish } from '../../analysis/checks/ring/ring-changes-finish';
import { nodesIn } from '../../analysis/state/fault-steps';
import { describeRejection, formatNodes } from '../../analysis/summary/describe-ring-change';
import { describeIdleReason } from '../../analysis/summary/run-summary';
import type { IdleReason } from '../../application/faults/idle-steps';
import { type Address, nodeName } from '../../host/base/address';
import type { FaultStep, ResolvedFault } from '../../scenario/model/fault-plan';
import { hasEffect, kindOf, targetOf } from '../../scenario/model/fault-traits';
import { startingNodes } from '../../scenario/model/scenario';
import type { Failure } from './failures';
import type { InjectedFaults } from './injected-faults';
import type { RunState } from './run-state';

/** Any other reason may still go away, for example once a message uses a faulty link. */
const REFUSALS: readonly IdleReason[] = ['no node to act on', 'it would break an assumption'];

interface Rejection {
  readonly time: number;
  readonly member: Address;
  readonly reason: string;
}

type TimedStep = FaultStep & { readonly at: number };

export class RefusedSteps {
  private readonly found: Failure[] = [];
  private readonly rejections: Rejection[] = [];
  /** Undefined unless an operator can change the ring. */
  private readonly ring: RingChangesFinish | undefined;
  /** The ring changes that have been neither accepted, rejected nor lost. */
  private requested: ResolvedFault[] = [];
  /** How many of the executed steps have been looked at, and the tick of that look. */
  private seen = { steps: 0, now: 0 };

  constructor(
    private readonly run: RunState,
    private readonly injected: InjectedFaults,
  ) {
    const { cluster } = run.scenario;
    if (cluster.store === undefined || cluster.ring.policy === 'auto') return;
    const { kernel } = run.application;
    this.ring = new RingChangesFinish(startingNodes(cluster), 0);
    kernel.subscribe(this.ring);
    kernel.subscribe({
      kinds: ['moveRefused'],
      on: ({ time, data: { member, reason } }) => this.rejections.push({ time, member, reason }),
    });
  }

  /** Returns the refusals that no earlier call has returned. */
  take(): Failure[] {
    const { application, now } = this.run;
    const executed = application.faults.resolved.slice(this.seen.steps);
    for (const step of this.injected.stepsBetween(this.seen.now, now))
      this.findSkipped(step, executed);
    this.seen = { steps: application.faults.resolved.length, now };
    for (const rejection of this.rejections.splice(0)) this.findRejected(rejection);
    this.requested.push(...executed.filter((step) => hasEffect(step, 'ring') && step.by));
    this.requested = this.requested.filter((step) => this.isStillRequested(step));
    return this.found.splice(0);
  }

  private findSkipped(step: TimedStep, executed: readonly ResolvedFault[]): void {
    const why = this.run.application.idleSteps().find(({ id }) => id === step.id)?.why;
    if (why !== undefined && REFUSALS.includes(why)) {
      this.refuse(step, `had no effect: ${describeIdleReason(why)}`, 'idleSteps');
      return;
    }
    const done = executed.find(({ id }) => id === step.id);
    if (done === undefined || !hasEffect(step, 'down', 'pause', 'data')) return;
    const reached = nodesIn(targetOf(done));
    const skipped = nodesIn(targetOf(step)).filter((node) => !reached.includes(node));
    const reason = hasEffect(step, 'data') ? 'not ready' : 'an assumption rules it out';
    if (skipped.length > 0)
      this.refuse(step, `skipped ${formatNodes(skipped)}: ${reason}`, 'idleSteps');
  }

  /** A node keeps a request only in memory, and ignores one that arrives while it is starting. */
  private isStillRequested(step: ResolvedFault): boolean {
    const [request] = this.ring?.requests.among([step]) ?? [];
    if (request === undefined || request.outcome !== undefined) return false;
    const by = request.by!;
    if (request.queued !== undefined || this.run.application.kernel.isPaused(by)) return true;
    const problem = `was lost: ${nodeName(by)}, which received it, went down or was not ready; repeat it`;
    this.refuse(step, problem, 'ringChanged');
    return false;
  }

  /** A new production node also asks to be added, and repeats that request if it is rejected. */
  private findRejected({ time, member, reason }: Rejection): void {
    const resolved = this.run.application.faults.resolved.filter(({ at }) => at <= time);
    const step =
      resolved.findLast((each) => namesOwner(each, member)) ??
      resolved.findLast((each) => 'forceRemove' in each);
    if (step === undefined) return;
    this.refuse(
      step,
      `was refused for ${nodeName(member)}: ${describeRejection(reason)}`,
      'moveRefused',
    );
  }

  private refuse(step: TimedStep, problem: string, shownBy: keyof typeof ASSERTIONS): void {
    const { run } = this;
    this.found.push({
      subject: step.id,
      shownBy: [shownBy],
      description: `The ${kindOf(step)} step at ${run.formatTime(step.at)} ${problem}`,
      assertion: ASSERTIONS[shownBy],
      trace: this.injected.sites.traceOf(step.id),
    });
  }
}

const ASSERTIONS = {
  idleSteps: 'run.idleSteps',
  ringChanged: undefined,
  moveRefused: "run.events.where({ kind: 'moveRefused' })",
};

function namesOwner(step: ResolvedFault, node: Address): boolean {
  if ('addOwner' in step) return step.addOwner === node || step.replaces === node;
  if ('removeOwner' in step) return step.removeOwner === node;
  return 'forceRemove' in step && nodesIn(step.forceRemove).includes(node);
}
