/** The steps that send commands to running nodes: ring changes, data, bursts and actions. */

import type { Address } from '../../host/base/address';
import { omitUndefined } from '../../common/omit-undefined';
import type { ForceCommand, RingCommand } from '../../hash-table/ring/consensus/ring-messages';
import { type Action, actionOf } from '../../scenario/model/fault-plan';
import type { ActionWith } from '../../scenario/model/fault-traits';
import { BurstRunner } from '../workload/burst-runner';
import { DataSteps } from './data-steps';
import { StepExecutor, type StepOf } from './step-executor';
import type { Occurrence } from './step-scheduler';

export class CommandSteps extends StepExecutor {
  readonly data = new DataSteps(this.kernel, this.cluster.deployment, this.cluster.observer);
  /** Created by the first `burst` step. */
  bursts: BurstRunner | undefined;

  addOwner(step: StepOf<'addOwner'>): Action {
    const { addOwner: member, replaces } = step;
    const command: RingCommand =
      replaces === undefined
        ? { kind: 'addOwner', member }
        : { kind: 'replaceOwner', member, replaced: replaces };
    const sent = this.sendRingCommand(step, command);
    return { addOwner: member, ...omitUndefined({ replaces, spare: step.spare }), ...sent };
  }

  removeOwner(step: StepOf<'removeOwner'>): Action {
    const { removeOwner: member } = step;
    return { removeOwner: member, ...this.sendRingCommand(step, { kind: 'removeOwner', member }) };
  }

  forceRemove(step: StepOf<'forceRemove'>): Action {
    const members = this.targets.nodesOf(step.forceRemove, step.id);
    const sent =
      members.length === 0 ? {} : this.sendRingCommand(step, { kind: 'forceRemove', members });
    return { forceRemove: { nodes: members }, ...sent };
  }

  plant(step: StepOf<'plant'>, { id }: Occurrence): Action {
    const { key, value, tombstone } = step;
    const nodes = this.data.plant(id, step, this.targets.nodesOf(step.plant, step.id));
    return { plant: { nodes }, ...omitUndefined({ key, value, tombstone }) };
  }

  repair(step: StepOf<'repair'>, { id }: Occurrence): Action {
    return { repair: { nodes: this.data.repair(id, this.targets.nodesOf(step.repair, step.id)) } };
  }

  burst(step: StepOf<'burst'>): Action {
    this.bursts ??= new BurstRunner(this.kernel, this.cluster.deployment!);
    this.bursts.begin(step);
    return actionOf(step);
  }

  act({ act, to = { random: 1 }, value, id }: StepOf<'act'>): Action {
    const actions = this.cluster.actions!;
    const nodes = this.targets.nodesOf(to, id).filter((node) => actions.ready.has(node));
    const values = nodes.map((node) => {
      const action = actions.next(act, value);
      this.kernel.act(node, action, actions.ready.get(node)!.bind(undefined, action));
      return action.value;
    });
    // A recorded value stays the same when shrinking removes earlier actions.
    return {
      act,
      to: { nodes },
      ...omitUndefined({ value: values.length === 1 ? values[0] : value }),
    };
  }

  /**
   * Sends a ring change command to the node that the step names, or else to the first live ring
   * owner. Returns the receiving node, if one is up.
   */
  private sendRingCommand(
    step: ActionWith<'ring'>,
    command: RingCommand | ForceCommand,
  ): { readonly by?: Address } {
    const { kernel } = this;
    const { ring } = this.targets;
    const owners = ring.current.owners.map(({ address }) => address).sort((a, b) => a - b);
    const by = [...(step.by === undefined ? owners : [step.by])].find((node) => kernel.isUp(node));
    if (by === undefined) return {};
    kernel.command(by, command);
    return { by };
  }
}
