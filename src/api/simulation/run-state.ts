import type { Application } from '../../application/application';
import { InputError } from '../../common/input-error';
import { formatTime } from '../../common/time-format';
import type { EventList } from '../../history/event-list';
import { type Address, parseAddress } from '../../host/base/address';
import type { Scenario } from '../../scenario/model/scenario';

/** What the parts of a `Simulation` share: its run, its clock and the IDs of its steps. */
export class RunState {
  /** The next tick to run. */
  now = 0;
  /** Set while the condition of a wait is being evaluated. */
  isLooking = false;
  private steps = 0;
  private readonly takenIds: Set<string>;

  constructor(
    readonly scenario: Scenario,
    readonly seed: string,
    readonly application: Application,
    readonly events: EventList,
  ) {
    const { workload, faults } = scenario;
    const operations = 'operations' in workload ? workload.operations : [];
    this.takenIds = new Set([...operations, ...faults].map(({ id }) => id));
  }

  /** Names the random choices of the next step. */
  get nextStep(): string {
    return `step ${this.steps + 1}`;
  }

  /** @throws InputError if the test has chosen an ID that is in use */
  requireFreeId(chosen: string | undefined): void {
    if (chosen !== undefined && this.takenIds.has(chosen))
      throw new InputError('id', `another step has the id ${JSON.stringify(chosen)}`);
  }

  takeId(chosen?: string): string {
    this.requireFreeId(chosen);
    let id: string;
    do id = `step ${++this.steps}`;
    while (this.takenIds.has(id));
    this.takenIds.add(chosen ?? id);
    return chosen ?? id;
  }

  /** @throws InputError if a call cannot change the run now */
  requireRunning(call: string): void {
    this.requireNotLooking(call);
    if (this.now < this.scenario.durationTicks) return;
    throw new InputError(call, `the run ended after ${this.now} ticks`);
  }

  requireNotLooking(call: string): void {
    if (!this.isLooking) return;
    throw new InputError(
      call,
      'a condition may only look; make this call before or after the wait',
    );
  }

  formatTime(tick: number): string {
    return formatTime(tick, this.scenario.tickMicros);
  }

  addressOf(name: string): Address {
    const { nodes } = this.scenario.cluster;
    const address = parseAddress(name);
    if (address !== undefined && address <= nodes) return address;
    throw new InputError('node', `unknown node ${JSON.stringify(name)}; use n1 to n${nodes}`);
  }
}
