import type { Host, TimerKind } from './host';

/**
 * A kind of store timer that carries its handler, so that it needs no routing. A component creates
 * each kind once, and may pass it to `Host.setTimer` any number of times. Membership protocols use
 * shared constants instead, which cost no memory per node.
 */
export class Timer implements TimerKind {
  readonly name: string;
  readonly layer = 'store';
  /** Not a property, because recordings store a timer's properties as plain data. */
  readonly #handler: (data: number) => void;

  constructor(name: string, handler: (data: number) => void) {
    this.name = name;
    this.#handler = handler;
  }

  run(data: number): void {
    this.#handler(data);
  }
}

/** Calls the handler of a timer that is due, if it carries one. */
export function fireTimer(kind: TimerKind, data: number): void {
  if (kind instanceof Timer) kind.run(data);
}

/** Returns a function that runs actions after a delay, with timers of the given name. */
export function delayedActions(host: Pick<Host, 'setTimer'>, name: string) {
  const actions = new Map<number, () => void>();
  let count = 0;
  const timer = new Timer(name, (number) => {
    const action = actions.get(number)!;
    actions.delete(number);
    action();
  });
  return (ticks: number, action: () => void): void => {
    actions.set(++count, action);
    host.setTimer(ticks, timer, count);
  };
}
