/** The asynchronous driver, for commands. It handles signals between short turns of a simulation. */

import { createApplication } from '../../application/create-application';
import type { Scenario } from '../../scenario/model/scenario';
import type { ProgressBar, Step, Task } from '../task';
import type { Trial } from '../trial';
import { guardedAdvance, type Warn } from './guarded-advance';
import { performSteps } from './perform-steps';
import { AbandonedError, handleSignals, takeTurn } from './turns';

/** What the driver needs from the command line. */
export interface CommandServices {
  /** Returns the scenario with new instances of the plug-ins that only `import()` can load. */
  readonly reload: (scenario: Scenario) => Promise<Scenario>;
  readonly showProgress: (total: number, unit: string) => ProgressBar;
  readonly warn: Warn;
  /** Returns the result of a trial, if another thread has run it. */
  readonly offer: (step: Extract<Step, { kind: 'offer' }>) => Promise<Trial | undefined>;
}

export function driveAsync<T>(task: Task<T>, command: CommandServices): Promise<T> {
  // A task could mistake this error for the failure of its run.
  const isFatal = (error: unknown) => error instanceof AbandonedError;
  return performSteps(task, (step) => perform(step, command), isFatal);
}

async function perform(step: Step, command: CommandServices): Promise<unknown> {
  switch (step.kind) {
    case 'start': {
      const { scenario, seed } = step.seeded;
      return createApplication(await command.reload(scenario), seed, step.sinks, step.options);
    }
    case 'advance':
      return guardedAdvance(step.application, step.maxEvents, step.endTick, command.warn);
    case 'repeat':
      do await handleSignals();
      while (!takeTurn(step.slice));
      return undefined;
    case 'offer':
      await handleSignals();
      return command.offer(step);
    case 'showProgress':
      return command.showProgress(step.total, step.unit);
    case 'pause':
      await step.bar.update(step.done);
      return handleSignals();
    case 'replay':
      throw new Error('a task that replays needs a source; pass it to `analyze`');
    case 'wait':
      return step.work();
  }
}
