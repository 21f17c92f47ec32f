/** What the user has selected in the view of a run. A new run can open with the same selection. */

import type { NodeState } from './data/cluster-state';
import type { RingSettings } from './ring/ring-screen';

export interface ViewState extends RingSettings {
  /** The current time in ticks, with a fraction during playback. */
  readonly moment: number;
  readonly isPlaying: boolean;
  /** As a multiple of real time. */
  readonly speed: number;
  /** The state of `node` at the current time. A new run ignores it. */
  readonly nodeState: NodeState | undefined;
}

export interface OpeningState extends Partial<ViewState> {
  /** Whether to open on the ring even if a check has failed. */
  readonly skipsFailure?: boolean;
  /** A time such as `35 s`, which holds even if the explanation of a failure is about another. */
  readonly time?: string;
}
