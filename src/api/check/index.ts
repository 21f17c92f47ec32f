/**
 * Assertions for programs that run under `apps`. The simulator judges them across all processes of
 * a run, and a violation fails `appsPass` without throwing. Under plain Node.js, they do nothing.
 * A client also has `withFaults`, `eventually` and `linearizable`, which work against real servers.
 *
 * @module ringsim/check
 */

import type { Model } from '../../analysis/linearizability/model';
import { type CallInput, createRecorder, type Recorder } from './recorder';
import type { ActionSpec } from '../../scenario/generated/input-types';
import type { NodeName } from '../../host/base/address';

export { eventually } from './eventually';
export type { CallInput, Recorder };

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

/**
 * Runs `work`, during which a search injects its faults. Before this returns, the faults have ended
 * and every server is up. Under plain Node.js, it only runs `work`.
 */
export const withFaults: <T>(work: () => T | PromiseLike<T>) => Promise<T> = async (work) => work();

/** Allows a host name wherever a type has a node's name. */
export type WithHostNames<T> = T extends NodeName
  ? string
  : T extends object
    ? { [K in keyof T]: WithHostNames<T[K]> }
    : T;

/** A fault step without a trigger. A later `heal` can name its `id`. */
export type InjectedStep = { readonly id?: string } & {
  [K in keyof ActionSpec]: WithHostNames<Pick<ActionSpec, K>>;
}[keyof ActionSpec];

/**
 * Runs a fault step now, as in `await inject({ crash: 'db-1' })`. Only a client can call it, inside
 * or outside `withFaults`. An invalid step stops the run.
 * @throws Error under plain Node.js, where a test would otherwise pass without its fault
 */
export const inject: (step: InjectedStep) => Promise<void> = () => {
  throw new Error('inject works only in a simulation; use test.simulate or "ringsim run"');
};

/**
 * Returns a function that records calls, which must be linearizable for each `input.key` when the
 * process exits. Under plain Node.js, any other result is printed and sets the exit code to 1.
 * @param model the behavior of one key; by default, a register. It gets null for an undefined result.
 */
export function linearizable<Input extends object = CallInput, Output = unknown, State = unknown>(
  model?: Model<State, Input, Output>,
): Recorder<Input, Output> {
  return createRecorder(model, performance.now.bind(performance), ({ verdict, detail }) => {
    if (verdict === 'pass') return;
    console.error(`linearizable ${verdict === 'fail' ? 'failed' : 'is undecided'}: ${detail}`);
    process.exitCode = 1;
  });
}
