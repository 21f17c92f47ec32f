/** The validated form of a custom protocol or store. */

import type { ProjectFiles } from '../../runtime/process-types';
import type { FaultKindName } from '../../common/fault-kinds';
import type { ParameterProblem } from '../../membership/core/membership-protocol';
import type { Parameter } from '../../membership/core/parameters';
import type { Declarations } from './declarations';
import type { Assumption, PluginHost, PluginNode, Property, RingPlace } from './plugin-api';
import type { PluginMessages } from './plugin-messages';

/** The largest faults that a plug-in tolerates. Without a bound, a search uses its own sizes. */
export interface FaultBounds {
  readonly clockStepTicks?: number | undefined;
  readonly diskDelayTicks?: number | undefined;
}

export interface AdaptedPlugin {
  readonly kind: 'protocol' | 'store';
  readonly name: string;
  /** The path of the module that the plug-in was loaded from, if any. */
  readonly path: string | undefined;
  /** Has the stack trace of the call that defined the plug-in, if that is known. */
  readonly definedAt?: Error | undefined;
  readonly messages: PluginMessages;
  readonly events: Declarations;
  /** Undefined if the plug-in does not use the disk. */
  readonly records: Declarations | undefined;
  /** Undefined if the plug-in does not declare the faults that it tolerates. */
  readonly tolerates: readonly FaultKindName[] | undefined;
  /** Returns the bounds that the plug-in states. */
  readonly bounds: (tickMicros: number | undefined) => FaultBounds;
  readonly links: { readonly fifo?: boolean; readonly reliable?: boolean };
  readonly parameters: Readonly<Record<string, Parameter>>;
  /** Whether its module is compiled for the virtual runtime. `create` is synchronous regardless. */
  readonly isAsync: boolean;
  /** The size of the source code that each boot evaluates, without libraries; 0 unless the plug-in is async. */
  readonly bootBytes: number;
  /** The text of an async plug-in's own files, by their paths. */
  readonly sources: Readonly<Record<string, string>>;
  /** The real files of an async plug-in. */
  readonly project: ProjectFiles | undefined;
  /** The size of an async plug-in's libraries, which the explorer's boots reuse. */
  readonly libraryBytes: number;
  /** Whether it has records, or may write files. */
  readonly usesDisk: boolean;
  /** What its code may do with `fs`, and whether it may use that or sockets. */
  readonly fileUse: 'none' | 'reads' | 'writes';
  readonly makesSystemCalls: boolean;
  readonly ownsNode: boolean;
  /** Whether the bounds that it does not state follow its timeouts, and recovery waits for slow syncs. */
  readonly infersBounds: boolean;
  readonly invariants: (options: object) => Map<string, Property>;
  readonly eventually: (options: object) => Map<string, Property>;
  readonly sometimes: (options: object) => Map<string, Property>;
  readonly assumptions: (options: object) => Map<string, Assumption>;
  /** Each takes the result of `create`. A store has none. */
  readonly actions: ReadonlyMap<string, (node: object, value: number) => unknown>;
  readonly memory: () => unknown;
  readonly problem: (options: object, nodes: number) => ParameterProblem | undefined;
  readonly noticeTicks: (options: object, nodes: number, tickMicros?: number) => number;
  /** Returns 0 if the plug-in declares no such time. */
  readonly settleTicks: (options: object, nodes: number, tickMicros?: number) => number;
  readonly ringPlace: ((state: unknown) => RingPlace) | undefined;
  readonly create: (host: PluginHost, options: object) => PluginNode;
}
