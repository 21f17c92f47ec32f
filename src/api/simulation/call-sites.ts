/** Remembers the line of a test that injected each fault. */

import { siteOf, sourceOfError } from '../../common/failure-site';
import { withoutRepetition } from '../../scenario/model/step-ids';

/** Registered globally, because `jest.resetModules` loads a second copy of the library. */
const SITES = Symbol.for('ringsim.callSites');

export class CallSites {
  /** By the ID of the step. Node.js formats a stack only when it is read. */
  private readonly traces = new Map<string, Error>();

  /** Returns the call sites of a `Simulation`, or of the `Run` that it has returned. */
  static of(run: object): CallSites | undefined {
    return Reflect.get(run, SITES) as CallSites | undefined;
  }

  attachTo(run: object): void {
    Object.defineProperty(run, SITES, { value: this });
  }

  noteCaller(id: string): void {
    this.traces.set(id, new Error());
  }

  traceOf(id: string): Error | undefined {
    return this.traces.get(id) ?? this.traces.get(withoutRepetition(id));
  }

  /** Returns the place of a step, or of the step that it is a part of, as in `ring.test.ts:17`. */
  find(id: string): string | undefined {
    const trace = this.traceOf(id);
    const source = trace && sourceOfError(trace);
    return source && siteOf([`${source.file}:${source.line}`]);
  }
}
