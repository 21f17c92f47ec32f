/** Evaluates the assertions of `ringsim/check`, which span all processes of a run. */

import type { Assertion } from '../../runtime/services';
import type { Address } from '../../host/base/address';
import type { AppAsserted } from '../../scenario/model/app-events';

type Outcome = Pick<AppAsserted, 'holds' | 'detail' | 'conflict'>;

/** An earlier assertion, which a later one may conflict with. */
interface Earlier {
  readonly machine: Address;
  readonly event: number;
}

const HOLDS: Outcome = { holds: true, detail: '', conflict: 0 };

const SHARED_KEYS_HINT =
  '; a recorder sees only its own calls, so if the clients share keys, run them in one process';

export class Assertions {
  /** Each records what a process that does not exit leaves open: a history, or a failed assertion. */
  readonly unjudged = new Map<object, () => void>();
  private readonly highest = new Map<string, Earlier & { readonly value: number | bigint }>();
  /** The calls of `exclusively` that are in progress. */
  private sections: (Earlier & { readonly name: string })[] = [];

  constructor(
    private readonly nameOf: (machine: Address) => string,
    private readonly clients: number,
  ) {}

  /** @param event the ID of the event that will record the assertion */
  evaluate(asserted: Assertion, machine: Address, event: number): Outcome {
    const { name } = asserted;
    switch (asserted.assertion) {
      case 'always':
      case 'sometimes':
        return { ...HOLDS, holds: asserted.holds };
      case 'assert':
        return { ...HOLDS, holds: asserted.failure === undefined, detail: asserted.failure ?? '' };
      case 'linearizable': {
        const hint = asserted.holds || this.clients < 2 ? '' : SHARED_KEYS_HINT;
        return { holds: asserted.holds, detail: asserted.detail + hint, conflict: 0 };
      }
      case 'increasing': {
        const { value } = asserted;
        const highest = this.highest.get(name);
        if (highest === undefined || value > highest.value) {
          this.highest.set(name, { machine, event, value });
          return { ...HOLDS, detail: String(value) };
        }
        const detail = `${String(value)} is not above ${String(highest.value)}, from ${this.nameOf(highest.machine)}`;
        return { holds: false, detail, conflict: highest.event };
      }
      case 'exclusively': {
        const inside = this.sections.find((section) => section.name === name);
        this.sections.push({ name, machine, event });
        if (inside === undefined) return HOLDS;
        const detail = `${this.nameOf(inside.machine)} is still inside`;
        return { holds: false, detail, conflict: inside.event };
      }
      case 'release': {
        const own = this.sections.find((each) => each.name === name && each.machine === machine);
        this.sections = this.sections.filter((section) => section !== own);
        return HOLDS;
      }
    }
  }

  onRunEnded(): void {
    for (const record of [...this.unjudged.values()]) record();
  }

  /** Releases the sections of a process that has ended. */
  onEnded(machine: Address): void {
    this.sections = this.sections.filter((section) => section.machine !== machine);
  }
}
