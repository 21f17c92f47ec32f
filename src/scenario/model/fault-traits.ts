/**
 * What each kind of fault step does. Code that treats several kinds alike tests a trait. Code that
 * treats each in its own way ends with `satisfies`, so that it does not compile if it omits one.
 */

import type { Faults } from '../generated/validators';
import type { Action, SeriesAction, Target } from './fault-plan';
import { InputError } from '../../common/input-error';

/** Classes of faults that can affect correctness, not just speed. */
export type FaultClass =
  /** Crashes, partitions and message loss. */
  | 'outages'
  /** Requests that arrive long after their sender timed out. */
  | 'delays'
  /** Clock skew. */
  | 'clocks'
  /** Clock steps far beyond `maxClockOffset`. */
  | 'largeSkew'
  /** Power and disk failures. */
  | 'disks'
  | 'ringChanges';

type Risk = FaultClass | 'dataLoss' | 'none';

interface FaultTraits {
  /**
   * A host that is `down` stays so until `restartAfter` or an `up` step, and `links` and `load` stay
   * changed until `for` or a `heal` step. A `device` is a disk or a clock, and `admin` is an
   * operator's action on a server. A `data` step works on the records of the built-in store.
   */
  readonly effect: HostEffect | 'links' | 'load' | 'heal' | 'ring' | 'traffic' | 'data';
  /** The event that each targeted host records when the step runs. */
  readonly event: 'crashed' | 'started' | 'stopped' | 'paused' | 'resumed' | 'changed' | 'none';
  /** The valid targets: only `nodes`, also `apps`, or all `hosts`, which includes clients. */
  readonly on: 'nodes' | 'apps' | 'hosts';
  /** Whether the step needs the production preset. */
  readonly preset: boolean;
  /** What the cluster must tolerate, whatever the step's options are. See also `risksOf`. */
  readonly risk: Risk;
}

type HostEffect = 'down' | 'up' | 'pause' | 'resume' | 'device' | 'admin';

const TRAITS = {
  crash: { effect: 'down', event: 'crashed', on: 'hosts', preset: false, risk: 'outages' },
  start: { effect: 'up', event: 'started', on: 'hosts', preset: false, risk: 'none' },
  leave: { effect: 'down', event: 'stopped', on: 'apps', preset: false, risk: 'outages' },
  stop: { effect: 'down', event: 'changed', on: 'nodes', preset: true, risk: 'outages' },
  rollingRestart: { effect: 'down', event: 'none', on: 'apps', preset: false, risk: 'outages' },
  pause: { effect: 'pause', event: 'paused', on: 'hosts', preset: false, risk: 'delays' },
  resume: { effect: 'resume', event: 'resumed', on: 'hosts', preset: false, risk: 'none' },
  partition: { effect: 'links', event: 'none', on: 'hosts', preset: false, risk: 'outages' },
  link: { effect: 'links', event: 'none', on: 'hosts', preset: false, risk: 'none' },
  slow: { effect: 'load', event: 'none', on: 'nodes', preset: false, risk: 'delays' },
  surge: { effect: 'load', event: 'none', on: 'nodes', preset: false, risk: 'delays' },
  heal: { effect: 'heal', event: 'none', on: 'hosts', preset: false, risk: 'none' },
  lose: { effect: 'traffic', event: 'none', on: 'hosts', preset: false, risk: 'outages' },
  clock: { effect: 'device', event: 'changed', on: 'hosts', preset: false, risk: 'clocks' },
  addOwner: { effect: 'ring', event: 'none', on: 'nodes', preset: false, risk: 'ringChanges' },
  removeOwner: { effect: 'ring', event: 'none', on: 'nodes', preset: false, risk: 'ringChanges' },
  forceRemove: { effect: 'ring', event: 'none', on: 'nodes', preset: false, risk: 'dataLoss' },
  disk: { effect: 'device', event: 'changed', on: 'apps', preset: false, risk: 'none' },
  plant: { effect: 'data', event: 'none', on: 'nodes', preset: false, risk: 'none' },
  repair: { effect: 'data', event: 'none', on: 'nodes', preset: false, risk: 'none' },
  backup: { effect: 'admin', event: 'changed', on: 'nodes', preset: true, risk: 'none' },
  restore: { effect: 'admin', event: 'changed', on: 'nodes', preset: true, risk: 'dataLoss' },
  clone: { effect: 'admin', event: 'changed', on: 'nodes', preset: true, risk: 'none' },
  changeAddress: { effect: 'admin', event: 'changed', on: 'nodes', preset: true, risk: 'outages' },
  burst: { effect: 'traffic', event: 'none', on: 'hosts', preset: true, risk: 'none' },
  interrupt: { effect: 'traffic', event: 'none', on: 'hosts', preset: false, risk: 'none' },
  upgrade: { effect: 'up', event: 'changed', on: 'apps', preset: false, risk: 'none' },
  act: { effect: 'traffic', event: 'none', on: 'nodes', preset: false, risk: 'none' },
} as const satisfies Record<keyof Faults, FaultTraits>;

type Kind = keyof typeof TRAITS;
export type KindOf<Step> = Step extends unknown ? keyof Step & keyof Faults : never;
type Effect = FaultTraits['effect'];

/** The actions that have one of the given effects. */
export type ActionWith<E extends Effect> = {
  [K in Kind]: (typeof TRAITS)[K]['effect'] extends E ? Faults[K] : never;
}[Kind];

export const FAULT_NAMES = Object.keys(TRAITS) as readonly Kind[];

/** A step holds its main argument under the name of its kind, so no option may have such a name. */
export function kindOf<Step extends Action>(step: Step): KindOf<Step> {
  const kind = Object.keys(step).find((key) => Object.hasOwn(TRAITS, key));
  if (kind === undefined) throw new InputError('faults', 'a step needs an action, such as `crash`');
  return kind as KindOf<Step>;
}

export function traitsOf(step: Action): FaultTraits {
  return TRAITS[kindOf(step)];
}

export function hasEffect<E extends Effect>(step: Action, ...any: E[]): step is ActionWith<E> {
  return any.includes(traitsOf(step).effect as E);
}

export function isHealable(step: Action): step is ActionWith<'links' | 'load'> {
  return hasEffect(step, 'links', 'load');
}

export function isSeries(step: Action): step is SeriesAction {
  const subject: unknown = targetOf(step);
  return 'rollingRestart' in step || (hasEffect(step, 'ring') && Array.isArray(subject));
}

/** Returns the target of a step that acts on hosts. */
export function targetOf(step: Action): Target {
  return (step as unknown as Record<keyof Faults, Target>)[kindOf(step)];
}

/** Whether a step can stop its targets. A node exits when a disk operation fails. */
export function takesDown(step: Action): boolean {
  return hasEffect(step, 'down') || failsDisk(step);
}

function failsDisk(step: Action): boolean {
  return 'disk' in step && (step.fails ?? []).length > 0;
}

/** Returns the risk of a step's kind, and those that its options add. */
export function risksOf(step: Action): Risk[] {
  const risks = [traitsOf(step).risk];
  const { delay, hold = false, cut = false, loss = 0 } = 'link' in step ? step.link : {};
  if (cut || loss > 0 || takesDown(step) || 'restore' in step) risks.push('outages');
  if ('unsynced' in step || failsDisk(step)) risks.push('disks');
  if (hold || delay !== undefined) risks.push('delays');
  if (('wipe' in step && step.wipe) || 'rot' in step) risks.push('dataLoss');
  return risks;
}

/** Whether a resolved step found nodes to act on. */
export function hasTargets(action: Action): boolean {
  if (hasEffect(action, 'ring') && action.by === undefined) return false;
  if ('partition' in action) {
    const [first, ...others] = action.partition.map((group) => !isEmptyTarget(group));
    const sides = others.filter((isSide) => isSide).length;
    return action.oneWay === true ? first === true && sides > 0 : sides > (first === true ? 0 : 1);
  }
  return !Object.values(action).some(isEmptyTarget);
}

/** Whether a field of a fault action is a node selector that matched no nodes. */
function isEmptyTarget(field: unknown): boolean {
  const { nodes } = Object(field) as Partial<Extract<Target, { readonly nodes: unknown }>>;
  return nodes?.length === 0;
}
