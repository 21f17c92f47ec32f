/** The parts of an explanation. */

import type { Scenario } from '../../scenario/scenario';
import type { EventTrace, Watcher } from './event-trace';
import type { ActiveChanges } from './active-changes';
import type { FollowedMessage } from './messages';
import type { TickLength, TimedPlan } from './times';

/** An entry of the diagram. */
export interface Mark {
  readonly time: number;
  /** `n5`. */
  readonly node: string;
  /** Short: `x5`. */
  readonly text: string;
  /** How much it matters: 4 is always shown, 3 tells the story, 2 decided it, 1 is routine. */
  readonly weight: 1 | 2 | 3 | 4;
  /** The message that it stands for, if it does. */
  readonly message?: Pick<FollowedMessage, 'id' | 'from' | 'to' | 'sentAt' | 'fate' | 'fateAt'>;
}

/** What a space-time diagram is drawn of. */
export interface Drawing extends TickLength {
  /** The most telling first. */
  readonly nodes: readonly string[];
  readonly marks: readonly Mark[];
  /** What stands for a node where nothing happens: `|` for up, `:` for paused, nothing for down. */
  readonly stateAt: (node: string, time: number) => string;
}

/** Lines that belong together. */
export interface Part {
  readonly title: string;
  readonly lines: readonly string[];
}

/** What is told of an event. */
export interface Told {
  /** In 80 columns, with the diagram. */
  readonly lines: readonly string[];
  /** Undefined where there is nothing to draw. */
  readonly picture?: Picture;
}

/** What a picture of an event has. */
export interface Picture extends Drawing {
  /** What happened, and why. */
  readonly title: string;
  readonly parts: readonly Part[];
}

/** What an event was waiting for, and what became of that. */
export interface Awaited {
  /** Why it came to the event, `because ...`; empty where that is not known. */
  readonly why: string;
  /** What became of all that was awaited. */
  readonly parts: readonly Part[];
  readonly marks: readonly Mark[];
  /** The nodes that matter, the most telling first. */
  readonly nodes: readonly string[];
}

/** What is known of the run when an explanation is put into words. */
export interface Context extends TimedPlan {
  readonly scenario: Scenario;
  readonly trace: EventTrace;
  readonly changes: ActiveChanges;
}

/** Follows what an event was waiting for during the second pass, and explains what became of it. */
export interface Explainer extends Watcher {
  awaited(context: Context): Awaited;
}
