/** Permanently disables fingerprint hashing in this process, to measure its cost. */

import { Digest } from '../src/node/base/fields';
import { Catalog } from '../src/node/base/message';
import { Fingerprint } from '../src/node/base/fingerprint';

export function switchFingerprintOff(): void {
  const nothing = () => undefined;
  Fingerprint.prototype.add = nothing;
  Catalog.prototype.digest = nothing;
  Digest.prototype.addText = nothing;
  Digest.prototype.addLong = nothing;
}
