/** The steps that led to a failure, as plain data. Reports, `explain` and the viewer all render them. */

import type { Verdict } from '../../history/verdict';
import type { SourceSite } from '../../runtime/process-types';
import type { Change } from '../format/state-diff';
import type { HostState } from '../../analysis/state/lifecycles';

/** A failed verdict, or an exception with the ID of the event whose handler threw. */
export interface Failure extends Pick<Verdict, 'check' | 'reason' | 'evidence'> {
  readonly thrown?: unknown;
  /** Whether to show the very lines that caused the evidence and sent its inputs. */
  readonly isExact?: boolean;
  /** Whether the handlers are ringsim's own, so that steps have neither states nor source lines. */
  readonly isBuiltIn?: boolean;
  /** ID of the last event that counts, if that comes after the evidence. */
  readonly last?: number | undefined;
}

export interface Story {
  /** What failed, without a final period: `oneLeader failed`. */
  readonly headline: string;
  /** The line of the property or the exception. */
  readonly source?: Source | undefined;
  /** The fields of `inspect()` that the property read. */
  readonly reads: readonly Read[];
  /** Oldest first. */
  readonly steps: readonly StoryStep[];
  /** Present if the failure is that something never happened. */
  readonly stuck?: Stuck | undefined;
  /** For apps, the program of each machine: `c1 runs worker.js`. */
  readonly programs?: string;
  /** The lines of a failed assertion's message after the first. */
  readonly evidence?: readonly string[];
  /** For apps, the faults that came before the failure. */
  readonly faults?: { readonly title: string; readonly lines: readonly string[] } | undefined;
  readonly suspects?: Suspects | undefined;
  /** Sentences to follow the steps, such as what a program still waits for. */
  readonly notes?: readonly string[];
}

/** The source lines that runs which pass do not run. They are evidence, and not a verdict. */
export interface Suspects {
  readonly title: string;
  readonly lines: readonly (Source & {
    /** Undefined if the file is missing, as those of packages are in the viewer. */
    readonly text: string | undefined;
    /** How the decision on the line went, if the rest of the line may be usual. */
    readonly outcome: string | undefined;
    /** Whether it starts a block that only passes an error on. */
    readonly passesError: boolean;
  })[];
}

/** The path is absolute, or relative to the module of an async plug-in. */
export type Source = Pick<SourceSite, 'file' | 'line'>;

export interface Read {
  readonly path: string;
  /** The formatted value, by the name of the node. */
  readonly values: Readonly<Record<string, string>>;
}

/** A call of a handler, something that an app did, or a fault. */
export interface StoryStep {
  /** ID of the event that began the step. Its index in the history is one less. */
  readonly event: number;
  /** ID of the step's last event. */
  readonly lastEvent: number;
  readonly time: number;
  /** Empty for a fault that is not a crash, a restart or a pause. */
  readonly node: string;
  /** Such as `timer`, `vote {term: 2} from n3` or `restart`. */
  readonly input: string;
  /** For a message of a node, the sender with which the input ends. */
  readonly sender?: string | undefined;
  /** The input without its content, for a list that also has the step which sent it. */
  readonly briefInput?: string | undefined;
  /** How the input came, such as `a duplicate` or `set in step 2`. Only `explain` shows this. */
  readonly circumstances: readonly string[];
  readonly role?: 'fault' | 'failure' | 'timer' | undefined;
  /** The index of the step that sent the input. */
  readonly cause?: number | undefined;
  /** The line that first changed the state, or else one that shows what the handler did. */
  readonly source?: Source | undefined;
  readonly changes: readonly Change[];
  readonly sent: readonly { readonly event: number; readonly name: string; readonly to: string }[];
  /** Its other effects, such as a recorded event or the result of an operation. */
  readonly effects: readonly string[];
  /** For a step that is too long: only its effects that matter, and then only the main one. */
  readonly briefEffects?: readonly (readonly string[])[] | undefined;
  /** Everything that it did, in order and in full. `explain` shows this for `sent` and `effects`. */
  readonly actions: readonly string[];
  /** What only the viewer shows, such as a whole request. */
  readonly details?: readonly Detail[] | undefined;
  /** Whether `explain` shows the step, however long the list is. */
  readonly isEssential: boolean;
  /** How indirectly the step led to the failure. A short report omits the most distant steps. */
  readonly distance: number;
}

export interface Detail {
  readonly title: string;
  readonly text: string;
}

/** Why nothing more happens, as of the end of the run or of the violation. */
export interface Stuck {
  readonly time: number;
  /** Both lists begin with the most relevant entry. */
  readonly nodes: readonly StuckNode[];
  readonly messages: readonly MissingMessages[];
}

export interface StuckNode {
  readonly node: string;
  readonly condition: HostState;
  /** The formatted result of `inspect()`. */
  readonly state: string;
  readonly lastChange?: NodeStep | undefined;
  /** The last message that the node handled, if it came after the last change. */
  readonly lastDelivery?: NodeStep | undefined;
  /** The number of timers that are set, and the last that fired in this boot. */
  readonly timers?: number | undefined;
  readonly lastTimer?: NodeStep | undefined;
  readonly restartedAt?: number | undefined;
  readonly calls: readonly OpenCall[];
}

export interface NodeStep extends Pick<StoryStep, 'event' | 'time' | 'source'> {
  readonly input?: string | undefined;
  /** Whether the step changed, sent and recorded nothing. */
  readonly isIdle?: boolean | undefined;
}

/** A `host.call` or HTTP request that awaits its reply, or that failed and has not succeeded since. */
export interface OpenCall extends NodeStep {
  readonly name: string;
  readonly to: string;
  readonly end?: NodeStep & { readonly failure: string };
}

/**
 * The messages of one kind on one link that had the same fate. The time is when the last was sent,
 * and the event is its delivery or, if it has none, its sending.
 */
export interface MissingMessages extends Pick<StoryStep, 'event' | 'time'> {
  readonly name: string;
  readonly from: string;
  readonly to: string;
  readonly count: number;
  readonly outcome: 'lost' | 'late' | 'waiting';
  readonly reason: string;
  /** Whether the reason is that a step or a schedule kept them on their link. */
  readonly isHeld: boolean;
  /** The longest time that one of them was under way. */
  readonly heldTicks: number;
  /** Whether no later message of this kind arrived on this link. */
  readonly isLast: boolean;
}
