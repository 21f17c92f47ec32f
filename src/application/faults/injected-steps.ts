/** Runs the fault steps that clients pass to `inject`. A replay runs the clients, and so these too. */

import { InputError, quoteInput } from '../../common/input-error';
import type * as Reader from '../../scenario/formats/yaml/read-step';
import type { FaultStep } from '../../scenario/model/fault-plan';
import { hasEffect, kindOf } from '../../scenario/model/fault-traits';
import { hasClient } from '../../scenario/model/under-test';
import type { Scenario } from '../../scenario/model/scenario';
import { INJECTED } from '../../scenario/model/step-ids';
import type { Kernel } from '../../simulation/kernel';

export class InjectedSteps {
  /** `createApplication` sets this. */
  schedule: (step: FaultStep) => void = () => undefined;
  readonly ids: string[] = [];
  /** The IDs that clients have given to partitions and link faults. */
  private readonly healable = new Set<string>();
  private readonly reader: typeof Reader | undefined;

  constructor(
    private readonly kernel: Kernel,
    private readonly scenario: Scenario,
    private readonly isUpgrading: () => boolean,
  ) {
    // A static import would load zod for every scenario, and no module can load during a run.
    if (hasClient(scenario))
      // eslint-disable-next-line @typescript-eslint/no-require-imports, no-restricted-globals -- see above
      this.reader = require('../../scenario/formats/yaml/read-step') as typeof Reader;
  }

  /** @throws InputError if the step is invalid */
  run(given: unknown, done: () => void): void {
    const { kernel, ids } = this;
    const seed = String(kernel.random.stream(`inject ${ids.length}`).below(0x4000_0000));
    const { id: name, action } = this.reader!.readStep(given, this.scenario, seed);
    // `heal` ignores the number, so a loop can use the same ID again.
    const id = `${INJECTED}${name ?? kindOf(action)} #${ids.length + 1}`;
    if (name !== undefined && hasEffect(action, 'links')) this.healable.add(name);
    ids.push(id);
    const resolved = 'heal' in action ? { heal: this.faultNamed(action.heal) } : action;
    this.schedule({ id, at: kernel.now, ...resolved });
    // A client that went on while the old version shuts down might never test the new one.
    const poll = (): void => {
      if ('upgrade' in action && this.isUpgrading()) kernel.at(kernel.now + 1, 'faults', poll);
      else done();
    };
    kernel.at(kernel.now, 'faults', poll);
  }

  private faultNamed(name: string): string {
    if (this.healable.has(name)) return INJECTED + name;
    if (this.scenario.faults.some((step) => step.id === name && hasEffect(step, 'links')))
      return name;
    throw new InputError('heal', `no partition or link has the id ${quoteInput(name)}`);
  }
}
