/**
 * The types of a workload: scripted operations, lines to print during a run, and the course's
 * tests.
 */

import type { Address } from '../../host/base/address';
import type { OperationName } from '../../hash-table/messages/store-messages';
import type { ClientsOptions } from './clients';

export const COURSE_TESTS = ['CREATE', 'READ', 'UPDATE', 'DELETE'] as const;
/** The name of one of the course assignment's key-value store tests. */
export type CourseTest = (typeof COURSE_TESTS)[number];

/** A scripted client operation. */
export interface OperationStep {
  readonly id: string;
  /** Start tick. Operations run after all other events of their tick. */
  readonly at: number;
  readonly operation: OperationName;
  readonly key: string;
  /** The value to store. For read and delete, the expected value, which is only logged. */
  readonly value: string;
  /** The value that a `compareAndSet` requires. */
  readonly expected?: string;
  /** Node that receives the request. Default: a random live node. */
  readonly coordinator?: Address;
  /** Overrides R or W for this operation. */
  readonly quorum?: number;
  /** Time to live of the value, at least 1. Default: no expiry. */
  readonly ttlTicks?: number;
  /** The id of the read whose context this write carries. */
  readonly basedOn?: string;
  /** Lines to print before the operation. */
  readonly announce?: readonly string[];
}

/** Text to print at a given tick, before that tick's scripted operations run. */
export interface Announcement {
  readonly at: number;
  readonly lines: readonly string[];
}

/**
 * A workload that consists of scripted operations, text to print at given ticks, and optional load
 * from simulated clients.
 */
export interface Script {
  readonly announcements: readonly Announcement[];
  readonly operations: readonly OperationStep[];
  /** Clients that generate load in addition to the scripted operations. */
  readonly clients?: ClientsOptions;
}

/** A scripted operation as it was executed, with its actual coordinator and request number. */
export interface ResolvedOperation extends Omit<OperationStep, 'coordinator'> {
  /**
   * The node that received the operation, or undefined if the requested node (or every node) was
   * down.
   */
  readonly coordinator: Address | undefined;
  /**
   * The coordinator that the scenario asked for, even if it was down. It is absent if the
   * coordinator was chosen at random.
   */
  readonly asked?: Address;
  /** Request number (`transID` in the course's logs). */
  readonly request: number;
}

/** True for operations that store no value of their own, and so cannot have a TTL. */
export function isWithoutValue(operation: OperationStep['operation']): boolean {
  return operation === 'read' || operation === 'delete' || operation === 'increment';
}

export const TTL_NOT_APPLICABLE =
  'applies only to create, update, put, setIfAbsent and compareAndSet';
