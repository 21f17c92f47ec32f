/** Switches all hashing for the fingerprint off, in this process and for good: to see what it costs. */

import { Digest } from '../src/node/fields';
import { Catalog } from '../src/node/message';
import { Fingerprint } from '../src/node/fingerprint';

export function switchFingerprintOff(): void {
  const nothing = () => undefined;
  Fingerprint.prototype.add = nothing;
  Catalog.prototype.digest = nothing;
  Digest.prototype.addText = nothing;
  Digest.prototype.addLong = nothing;
}
