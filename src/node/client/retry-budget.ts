/** A token bucket that limits a client's retries to a share of its operations. */

/** Tokens are whole numbers, so that ten operations at 10% earn exactly one retry. */
const TOKENS_PER_RETRY = 1_000_000;
/** Without a limit, a long healthy period would pay for a retry storm. */
const SAVED_RETRIES_MAX = 10;

export class RetryBudget {
  private tokens = 0;

  /** @param share the retries that each operation earns, from 0 to 1 */
  constructor(private readonly share: number) {}

  onOperation(): void {
    const earned = Math.round(this.share * TOKENS_PER_RETRY);
    this.tokens = Math.min(this.tokens + earned, SAVED_RETRIES_MAX * TOKENS_PER_RETRY);
  }

  /** Pays for one retry. Returns false if the budget does not allow it. */
  spend(): boolean {
    if (this.tokens < TOKENS_PER_RETRY) return false;
    this.tokens -= TOKENS_PER_RETRY;
    return true;
  }
}
