/** The driver of the course bundle. A `.conf` file runs no user code, so it needs no guards. */

import { createCourseApplication } from '../../application/create-course-application';
import { yieldToEventLoop } from '../../os/event-loop';
import type { ProgressBar, Step, Task } from '../task';
import { performSteps } from './perform-steps';

export function driveCourse<T>(task: Task<T>, bar: ProgressBar): Promise<T> {
  return performSteps(task, (step) => perform(step, bar));
}

async function perform(step: Step, bar: ProgressBar): Promise<unknown> {
  switch (step.kind) {
    case 'start':
      return createCourseApplication(step.seeded.scenario, step.seeded.seed, step.sinks);
    case 'advance':
      return step.application.advance(step.maxEvents, step.endTick);
    case 'showProgress':
      return bar;
    case 'pause':
      await step.bar.update(step.done);
      return yieldToEventLoop();
    case 'replay':
    case 'offer':
    case 'repeat':
    case 'wait':
      throw new Error(`a course run has no step of the kind ${step.kind}`);
  }
}
