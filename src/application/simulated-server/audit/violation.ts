import { nodeName } from '../../../host/base/address';
import type { AuditSubject } from '../../../host/base/audit';
import type { RecordedViolation } from '../../../node/custom-store-events';

/**
 * The event for a violated invariant of the built-in node. Its subject is for explanations, which
 * repeat the run. It is not a field of the event, so fingerprints and saved events omit it.
 */
export class Violation implements RecordedViolation {
  readonly kind = 'invariantViolated';
  readonly detail: string;
  readonly #subject: AuditSubject;

  constructor(
    readonly name: string,
    subject: AuditSubject,
  ) {
    const { key = '', members = [], detail } = subject;
    const parts = [key, members.map(nodeName).join(', ')];
    this.detail = detail ?? parts.filter((part) => part !== '').join(' for ');
    this.#subject = subject;
  }

  get subject(): AuditSubject {
    return this.#subject;
  }
}
