import { createHash, timingSafeEqual } from 'node:crypto';

/** Compares passwords in constant time. Hashing both sides also hides the password's length. */
export class Password {
  private readonly digest: Buffer;

  constructor(password: string) {
    this.digest = digestOf(Buffer.from(password, 'utf8'));
  }

  matches(given: Buffer): boolean {
    return timingSafeEqual(digestOf(given), this.digest);
  }
}

function digestOf(bytes: Buffer): Buffer {
  return createHash('sha256').update(bytes).digest();
}
