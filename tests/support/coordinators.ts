/** Creates standalone coordinators whose ring and peers the test controls. */

import type { Host } from '../../src/node/host/host';
import type { RingVersion } from '../../src/node/ring/ring-version';
import {
  Coordinator,
  type CoordinatorOptions,
  type CoordinatorRules,
  type CoordinatorView,
} from '../../src/node/requests/eventual/coordinator';
import { VersionClock } from '../../src/node/clock/hybrid-clock';

/** A coordinator's rules and dependencies. The defaults are the course's. */
export interface CoordinatorSetting extends Partial<CoordinatorRules>, Partial<CoordinatorView> {
  readonly clock?: 'wall' | 'hybrid';
}

export function coordinatorOn(
  host: Host,
  options: CoordinatorOptions,
  ring: () => RingVersion,
  setting: CoordinatorSetting = {},
): Coordinator {
  const { pending = 'none', countHints = false, epochCheck = false, clock = 'wall' } = setting;
  const { isUp = () => true, hint } = setting;
  const { onRingMismatch = () => undefined, respond = () => undefined } = setting;
  const rules = { pending, countHints, epochCheck };
  const view = { ring, isUp, hint, onRingMismatch, respond };
  return new Coordinator(host, options, rules, new VersionClock(host, { clock }), view);
}
