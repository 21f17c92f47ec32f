/** Throttles queries to the worker, since the current time can change faster than it responds. */

/** Keeps one request in flight. Of the requests made in the meantime, only the latest is sent. */
export class Questions<Q> {
  private isAsked = false;
  private waiting: Q | undefined;
  /** The previous request as JSON, used to skip duplicates. */
  private last = '';

  constructor(private readonly send: (question: Q) => void) {}

  ask(question: Q): void {
    const text = JSON.stringify(question);
    if (text === this.last) return;
    this.last = text;
    if (this.isAsked) this.waiting = question;
    else {
      this.isAsked = true;
      this.send(question);
    }
  }

  /** Must be called on every response. Sends the waiting request, if any. */
  next(): void {
    const { waiting } = this;
    this.waiting = undefined;
    this.isAsked = waiting !== undefined;
    if (waiting !== undefined) this.send(waiting);
  }
}
