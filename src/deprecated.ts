/** Type names from earlier releases. */

export type {
  /** @deprecated */ ValidatedProtocol as KnownProtocol,
  /** @deprecated */ CustomProtocolOptions as UsersOptions,
  /** @deprecated */ CustomProtocol as UsersProtocol,
} from './plugins/definition/legacy-protocol';
export type {
  /** @deprecated */ CustomMessage as UsersMessage,
} from './plugins/definition/plugin-definition';
export type { /** @deprecated */ ExpectationResult as Expected } from './history/verdict';
export type {
  /** @deprecated */ RingInput as GivenRing,
  /** @deprecated */ RingOptions as RingChoices,
} from './scenario/sections/ring-options';
export type { /** @deprecated */ StorageInput as GivenStorage } from './scenario/builder/storage';
export type {
  /** @deprecated */ RingRejectionReason as Refusal,
} from './hash-table/ring/consensus/ring-events';
export type {
  /** @deprecated */ FingerprintCheckpoint as CheckPoint,
} from './host/base/fingerprint';
export type {
  /** @deprecated */ NodeReplacement as PlaceOfNode,
  /** @deprecated */ LifecycleEvent as LifeEvent,
} from './history/event';
export type { /** @deprecated */ StepRanges as Drawn } from './scenario/model/fault-plan';
export type {
  /** @deprecated */ MembershipInput as GivenOptions,
  /** @deprecated */ CustomMembershipOptions as UsersMembership,
  /** @deprecated */ CustomProtocolName as UsersName,
} from './membership/protocols';
export type { /** @deprecated */ LogLines as Lines } from './course/grade/line-sample';
export type {
  /** @deprecated */ DetectionTimes as Noticed,
} from './analysis/measures/detection-progress';
export type {
  /** @deprecated */ EventSpec as EventWords,
  /** @deprecated */ ExpectationSpec as ExpectationWords,
  /** @deprecated */ LinkSpec as LinkWords,
  /** @deprecated */ LoseSpec as LoseWords,
  /** @deprecated */ MoveSpec as MoveWords,
  /** @deprecated */ PartitionSpec as PartitionWords,
  /** @deprecated */ ScenarioSpec as ScenarioWords,
  /** @deprecated */ StepSpec as StepWords,
  /** @deprecated */ TriggerSpec as TriggerWords,
  /** @deprecated */ WithinSpec as WithinWords,
} from './scenario/fluent/input-types';
export type {
  /** @deprecated */ ActionSpec as ActionWords,
  /** @deprecated */ CheckWithParameters as CheckWithWords,
  /** @deprecated */ CheckSpec as CheckWords,
  /** @deprecated */ AppSpec as AppWords,
  /** @deprecated */ ClusterSpec as ClusterWords,
  /** @deprecated */ DiskSpec as DiskWords,
  /** @deprecated */ EventPatternSpec as EventPatternWords,
  /** @deprecated */ EverySpec as EveryWords,
  /** @deprecated */ NamingSpec as NamingWords,
  /** @deprecated */ NetworkSpec as NetworkWords,
  /** @deprecated */ OperationSpec as OperationWords,
  /** @deprecated */ ReplicationSpec as ReplicationWords,
  /** @deprecated */ RingSpec as RingWords,
  /** @deprecated */ StorageSpec as StorageWords,
  /** @deprecated */ WhenSpec as WhenWords,
  /** @deprecated */ WorkloadSpec as WorkloadWords,
} from './scenario/generated/input-types';
export type {
  /** @deprecated */ LatencySpec as LatencyWords,
  /** @deprecated */ NodeSpec as NodeWord,
  /** @deprecated */ EmptySpec as NoWords,
  /** @deprecated */ TargetSpec as TargetWords,
} from './scenario/values/value-input-types';
export type {
  /** @deprecated */ IntroducerSpec as IntroducerWords,
  /** @deprecated */ MembershipSpec as MembershipWords,
  /** @deprecated */ MembershipSpecOf as MembershipWordsOf,
  /** @deprecated */ ParameterSpec as ParameterWords,
  /** @deprecated */ CustomMembershipSpec as UsersMembershipWords,
} from './scenario/sections/membership-input-types';
export type { /** @deprecated */ EventList as History } from './history/event-list';
