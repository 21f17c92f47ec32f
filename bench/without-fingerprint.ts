/** Permanently disables fingerprint hashing in this process, to measure its cost. */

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
