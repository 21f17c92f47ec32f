/**
 * Assertions for programs that run under `apps`. The simulator judges them across all processes of
 * a run, and a violation fails `appsPass` without throwing. Under plain Node.js, they do nothing.
 *
 * @module ringsim/check
 */

/** Asserts that a condition is true every time that this line is reached. */
export const always: (condition: boolean, name: string) => void = () => undefined;

/** Marks a condition that should be true in some run. `search` reports it if it never is. */
export const sometimes: (condition: boolean, name: string) => void = () => undefined;

/** Asserts that a value is greater than every earlier value of this name, from any process. */
export const increasing: (name: string, value: number | bigint) => void = () => undefined;

/**
 * Runs `work` and asserts that no other work of this name overlaps it, in any process. It takes no
 * lock. The work ends when its promise settles or its process ends, but not during a pause.
 */
export const exclusively: <T>(name: string, work: () => T | PromiseLike<T>) => Promise<T> = async (
  _name,
  work,
) => work();
