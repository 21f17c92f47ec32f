/** Reads and puts that need one round trip to a quorum, as long as no other write interferes. */

import { firstRequestOf } from '../../messages/request-numbers';
import type {
  OperationName,
  OperationOptions,
  OperationResponse,
} from '../../messages/store-messages';
import { stampedWriteOptions } from '../../messages/operation-options';
import { PUT_RESULT } from './batch';
import type { AtomicContext } from './context';
import { type ChangeResponse, failure, type KeyCommand, success } from './messages';

/** The client id of these requests is the node number plus this offset, which no router uses. */
export const FIRST_INTERNAL_CLIENT = 0x8000_0000;

type Done = (response: ChangeResponse) => void;

export class FastPath {
  private nextRequest: number;

  constructor(private readonly context: AtomicContext) {
    this.nextRequest = firstRequestOf(context.host.boot);
  }

  /** Whether a failed attempt can be completed by a round of consensus. */
  static needsRound({ reason }: ChangeResponse): boolean {
    return reason === 'contended' || reason === 'stale' || reason === 'wrong epoch';
  }

  read(key: string, done: Done): void {
    this.run('read', key, '', undefined, ({ outcome, reason, value, version, expiresAt }) => {
      const existed = outcome === 'ok';
      if (!existed && reason !== 'no such key') done(failure('unknown', reason, version));
      else done(success({ ...PUT_RESULT, existed, previous: value }, version, expiresAt));
    });
  }

  /** Stores a put with its stamp as the version: an accept that needs no prepare. */
  put({ key, stamp, change }: KeyCommand, done: Done): void {
    const options = stampedWriteOptions(stamp, change.expiry === 'at' ? change.time : 0);
    this.run('put', key, change.operand, options, ({ outcome, reason, version }) => {
      done(outcome === 'ok' ? success(PUT_RESULT, stamp) : failure(outcome, reason, version));
    });
  }

  private run(
    operation: OperationName,
    key: string,
    value: string,
    options: OperationOptions | undefined,
    done: (response: OperationResponse) => void,
  ): void {
    const { context } = this;
    const client = FIRST_INTERNAL_CLIENT + context.host.self;
    const request = this.nextRequest++;
    let isStarted = false;
    context.coordinator.onOperation(
      { kind: 'operation', client, request, operation, key, value, options },
      (response) => {
        if (isStarted) done(response);
        else context.after(0, done.bind(undefined, response));
      },
    );
    isStarted = true;
  }
}
