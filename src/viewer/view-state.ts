/** What the user has selected in the view of a run. A new run can open with the same selection. */

import type { Address } from '../host/base/address';
import type { NodeState } from './data/cluster-state';

export interface ViewState {
  /** The current time in ticks, with a fraction during playback. */
  readonly moment: number;
  readonly isPlaying: boolean;
  readonly node: Address | undefined;
  /** The state of `node` at the current time. A new run ignores it. */
  readonly nodeState: NodeState | undefined;
  /** The selected key, or an empty string. */
  readonly key: string;
}
