import type { Step, Task } from '../task';

/**
 * The loop of an asynchronous driver.
 * @param isFatal whether an error ends the task, which then only gets to clean up
 */
export async function performSteps<T>(
  task: Task<T>,
  perform: (step: Step) => Promise<unknown>,
  isFatal: (error: unknown) => boolean = () => false,
): Promise<T> {
  let next = task.next();
  while (next.done !== true) {
    let result: unknown;
    try {
      result = await perform(next.value);
    } catch (error) {
      if (isFatal(error)) {
        task.return(undefined as T);
        throw error;
      }
      next = task.throw(error);
      continue;
    }
    next = task.next(result);
  }
  return next.value;
}
