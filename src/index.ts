/**
 * The simulator as a library. Load or build a scenario, run it to the end or step by step, and
 * inspect the result. `ringsim/jest` provides matchers for runs.
 *
 * @packageDocumentation
 */

import { limitHandlerTime } from './watchdog/handler-time-limit';

limitHandlerTime();

export { InputError } from './common/input-error';
export { type BuildOptions, cluster } from './api/cluster';
export { loadScenario, type LoadOptions } from './inputs/load-scenario';
export { loadRecording, type RecordingOptions } from './api/load-recording';
export type { RecordedRun } from './run/recorded-run';
export { simulation } from './api/simulation/create-simulation';
export { type RunOptions, runScenario } from './api/run-scenario';
export type { FaultOptions } from './search/plan/options';
export { type SearchOptions, searchScenario } from './api/search/search-scenario';
export type { Searched } from './api/search/searched';
export type { Assertion } from './search/runs/assertion';
export { fields } from './plugins/running/field-types';
export { protocol } from './plugins/definition/protocol';
export type { PluginTime } from './plugins/running/plugin-time';
export { membershipProtocol, type ProtocolDefinition } from './plugins/definition/custom-protocol';
export type { FaultKindName } from './common/fault-kinds';
export { type CustomStore, keyValueStore } from './plugins/definition/custom-store';
export type {
  ComputedTime,
  Conditions,
  CustomMessage,
  MessageDeclarations,
  MessageOf,
  OptionsOf,
  PluginDefinition,
  ProtocolTimes,
} from './plugins/definition/plugin-definition';
export type {
  AtomicResult,
  CustomStoreOptions,
  Invariant,
  MembershipChange,
  Respond,
  StoreHost,
  StoreNode,
  StoreOperation,
  OperationResult,
  StoreResult,
  TransparentNode,
} from './plugins/running/store-api';
export type {
  Assumption,
  PluginHost,
  PluginNode,
  Property,
  ProposedFault,
  RingPlace,
  RunContext,
  StoreDisk,
} from './plugins/running/plugin-api';
export type {
  AsyncDefinition,
  AsyncHost,
  AsyncNode,
  DatagramNames,
  ReplyOf,
  RequestDeclarations,
  RequestHandlers,
  RequestOf,
} from './plugins/running/async-api';
export type { Measurement } from './analysis/measures/custom-measures';
export type { WithOptional } from './plugins/running/field-types';
export type { TicksOrDuration } from './scenario/values/ticks';
export type {
  CrashOptions,
  FaultHandle,
  FaultTarget,
  InjectedStep,
  PartitionHandle,
  WithAnyNames,
} from './api/simulation/simulation';
export { WaitError, type WaitOptions } from './api/simulation/wait';
export { type CompareOptions, compareScenario, type Comparison } from './api/compare-scenario';
export type { ComparisonRow } from './comparison/json-rows';
export { saveRun } from './api/save-run';
export type { StoreReference } from './plugins/running/attached-store';
export type { PluginOptions } from './scenario/builder/plugins';
export {
  checkLinearizability,
  type LinearizabilityOptions,
  type LinearizabilityResult,
} from './analysis/linearizability/check';
export type { Conflict } from './analysis/linearizability/conflict';
export { formatConflict } from './analysis/linearizability/format-conflict';
export type { Footprint, HistoryOperation, Model } from './analysis/linearizability/model';
export { type CounterInput, counterModel } from './analysis/linearizability/models/counter';
export { type KeyValueInput, keyValueModel } from './analysis/linearizability/models/key-value';
export {
  type CasRegisterInput,
  casRegisterModel,
  type RegisterInput,
  registerModel,
} from './analysis/linearizability/models/register';

export type { Address, MemberName, NodeName } from './host/base/address';
export type {
  Announcement,
  OperationStep,
  ResolvedOperation,
  Script,
  CourseTest,
} from './scenario/sections/workload';
export type { ExpectationResult } from './history/verdict';
export type { AppCall } from './history/app-call';
export type { Schedule, ScheduleStep } from './scenario/sections/schedule';
export type { AppOptions } from './scenario/sections/apps';
export type {
  RingInput,
  NamedRing,
  RingOptions,
  RingPreset,
} from './scenario/sections/ring-options';
export type { StorageInput } from './scenario/builder/storage';
export type { LogFile } from './hash-table/storage/file-names';
export type {
  LogOptions,
  LsmOptions,
  MemoryOptions,
  StorageOptions,
  WalOptions,
} from './hash-table/storage/storage-options';
export type { AntiEntropyOptions } from './hash-table/repair/anti-entropy';
export type { HintOptions } from './hash-table/repair/hinted-handoff';
export type { OperationOptions } from './hash-table/messages/store-messages';
export type { Unsynced } from './simulation/file-system';
export type {
  PendingRule,
  RingHash,
  RingSettings,
  RingTies,
  StreamSource,
} from './hash-table/ring/placement/ring-settings';
export type { RingRejectionReason } from './hash-table/ring/consensus/ring-events';
export type {
  FluentScenario,
  HealableScenario,
  HealableStep,
  Step,
  Steps,
} from './scenario/fluent/fluent';
export type {
  EventSpec,
  ExpectationSpec,
  LinkSpec,
  LoseSpec,
  MoveSpec,
  OneOf,
  PartitionSpec,
  ScenarioSpec,
  StepSpec,
  ProgramOptions,
  TriggerSpec,
  WithinSpec,
} from './scenario/fluent/input-types';
export type {
  ActionSpec,
  CheckWithParameters,
  CheckSpec,
  AppSpec,
  ClusterSpec,
  DiskSpec,
  EventPatternSpec,
  EverySpec,
  NamingSpec,
  NetworkSpec,
  OperationSpec,
  ReplicationSpec,
  RingSpec,
  ScheduleSpec,
  StorageSpec,
  WhenSpec,
  WorkloadSpec,
} from './scenario/generated/input-types';
export type {
  Count,
  Duration,
  LatencySpec,
  NodeSpec,
  EmptySpec,
  Percentage,
  RangeText,
  Rate,
  Size,
  TargetMap,
  TargetSpec,
  ZoneLatencySpec,
  ZonesSpec,
  TimeUnit,
} from './scenario/values/value-input-types';
export type { FingerprintCheckpoint } from './host/base/fingerprint';
export type { ClientOperation } from './history/operation';
export type { IdleReason, IdleStep } from './application/faults/idle-steps';
export type { CourseScenario, RecordedNodes, Rubric, Scenario } from './scenario/model/scenario';
export type { Delay } from './simulation/network/delay';
export type { DiskOptions } from './simulation/disk';
export type { DropReason, FaultEffect, Service } from './host/base/events';
export type { CpuOptions } from './simulation/cpu';
export type {
  ActedEvent,
  AnsweredEvent,
  RetriedEvent,
  AskedEvent,
  ChangedEvent,
  CommandEvent,
  CopiedEvent,
  DeliveredEvent,
  DiskFailedEvent,
  DroppedEvent,
  EventBase,
  EventField,
  EventKind,
  EventOnMember,
  EventOf,
  GroupStartedEvent,
  HandedOffEvent,
  HintedEvent,
  HintEndedEvent,
  MoveCommandEvent,
  MoveRefusedEvent,
  NodeReplacement,
  RingChangedEvent,
  InvokedEvent,
  JoinTriedEvent,
  KnewAllEvent,
  LifecycleEvent,
  LostEvent,
  MemberEvent,
  NodeEvent,
  NoteEvent,
  OutcomeEvent,
  PurgeBlockedEvent,
  PurgedEvent,
  RetentionShortenedEvent,
  TombstonedEvent,
  PeerFailedEvent,
  DiskStalledEvent,
  RingChangeStalledEvent,
  WorkPendingEvent,
  ScannedEvent,
  DiskResumedEvent,
  RebuildBlockedEvent,
  KeyBlockedEvent,
  KeyUnblockedEvent,
  StartupEvent,
  RebuiltEvent,
  RecalledEvent,
  RecoveredEvent,
  RemovingEvent,
  RepairingEvent,
  PreparedEvent,
  PromisedEvent,
  ProposedEvent,
  RecordedChange,
  RoundEndedEvent,
  ReceiptEvictedEvent,
  ReplyForgottenEvent,
  RequestIdsEvictedEvent,
  ClockSkewedEvent,
  ClockRecoveredEvent,
  MemoryFullEvent,
  CacheReadEvent,
  CacheFilledEvent,
  CacheInvalidatedEvent,
  PrefetchingEvent,
  SentEvent,
  SimulationEvent,
  SnapshotEvent,
  StorageDamagedEvent,
  StorageNewerEvent,
  TableDamagedEvent,
  MigratingEvent,
  StoredEvent,
  StoreEvent,
  InvariantViolatedEvent,
  MeasuredEvent,
  PropertyChangedEvent,
  AppEvent,
  AppStartedEvent,
  AppWaitingEvent,
  AppExitedEvent,
  AppCalledEvent,
  AppServedEvent,
  AppRepliedEvent,
  AppConnectedEvent,
  AppDisconnectedEvent,
  AppDroppedEvent,
  AppInterruptedEvent,
  AppLoggedEvent,
  AppAssertedEvent,
  AppListeningEvent,
  AppAnsweredEvent,
  AppFaultsEvent,
  AppHalfOpenEvent,
  SuspicionEvent,
  SyncedEvent,
  TimerEvent,
  TornTailEvent,
} from './history/event';
export type { EventList } from './history/event-list';
export type { EventFilter, EventLevel, PluginEventFilter } from './history/history';
export type { FieldRange } from './scenario/values/field-ranges';
export type {
  Action,
  StepRanges,
  StepWindow,
  EventPattern,
  FaultStep,
  ReplicaRank,
  ResolvedFault,
  StepName,
  Target,
  Trigger,
} from './scenario/model/fault-plan';
export type { ClientCacheOptions } from './scenario/sections/client-cache';
export type { ClientsOptions, CoordinatorRole } from './scenario/sections/clients';
export type { LinkSettings } from './simulation/network/links';
export type { Grade } from './course/grade/grade';
export type {
  IntroducerSpec,
  MembershipSpec,
  MembershipSpecOf,
  ParameterSpec,
  CustomMembershipSpec,
} from './scenario/sections/membership-input-types';
export type { AccrualOptions } from './membership/phi/accrual';
export type {
  MembershipInput,
  CustomMembershipOptions,
  CustomProtocolName,
} from './membership/protocols';
export type { ParameterProblem } from './membership/core/membership-protocol';
export type { MemberState, View } from './membership/core/membership';
export type { Field } from './host/base/fields';
export type {
  Disk,
  DiskOperation,
  DiskToken,
  FileOperation,
  RecordOperation,
  Host,
  Layer,
  Random,
  TimerId,
  TimerKind,
} from './host/host';
export type { AnyKinded, Kinded, Message, RecordedEvent } from './host/base/message';
export type { NodeStatus } from './node/node';
export type { RingChange, RingMovement, RingStatus } from './hash-table/ring/ring-status';
export type { StoredRecord } from './host/stored-record';
export type { HeartbeatOptions } from './membership/heartbeat/heartbeat';
export type { MembershipOptions, Parameter, ParameterValue } from './membership/core/parameters';
export type { PhiOptions } from './membership/phi/phi';
export type { SwimOptions, SwimParameters } from './membership/swim/swim-options';
export type { Wire } from './membership/swim/wire-size';
export type { LogLines, ShownLine } from './course/grade/line-sample';
export type {
  Damage,
  DamagedFile,
  FailedDisk,
  RebuiltReplica,
  TornTail,
} from './analysis/measures/storage-damage';
export type { MeasuredFailure } from './analysis/measures/detection';
export type { BusiestNode, Throughput } from './analysis/measures/overload';
export type { CacheMeasures } from './analysis/measures/cache-measures';
export type { FaultImpact, PeriodMeasures } from './analysis/measures/fault-impact';
export type { TickSpan } from './analysis/state/fault-spans';
export type { KeyValueMeasures } from './analysis/measures/key-value-measures';
export type { Latency, OperationLatency } from './analysis/measures/operation-counts';
export type { StaleReadMeasures } from './analysis/measures/stale-reads';
export { type FailureRisk, failureRisks } from './analysis/summary/failure-risks';
export type { HintCounts } from './analysis/measures/hint-counts';
export type { Measures } from './analysis/measures/measures';
export type { KindCount, MessageLoad, PerNodeSecond } from './analysis/measures/message-load';
export type { DetectionTimes } from './analysis/measures/detection-progress';
export type { RefusedMove } from './analysis/measures/refused-moves';
export type { UnfinishedRingChange } from './analysis/state/ring-progress';
export type { StoreMeasures } from './analysis/measures/store-measures';
export type { NetworkCounts, NetworkOptions } from './simulation/network/emulnet';
export type { Observation, Run } from './application/run';
export type { OperationName, Reason } from './hash-table/messages/store-messages';
export type { OperationHandle, SimulatedOperation } from './api/simulation/operations';
export type {
  MemberBelief,
  OperationSettings,
  SimulatedNode,
} from './api/simulation/simulated-node';
export type { Simulation, SimulationOptions } from './api/simulation/simulation';
export type { Outcome } from './hash-table/messages/store-events';
export type { QuorumOptions } from './hash-table/store/store-options';
export type { RubricRow } from './course/grade/rubric-row';
export type { RunRecord } from './history/run';
export type { StabilizerOptions } from './hash-table/repair/stabilizer';
export type { StoreStatus } from './hash-table/store/store';
export type { StoreOptions } from './hash-table/store/store-options';
export type { RedisSettings } from './node/cluster/redis-settings';
export type { Expectation } from './scenario/model/expectation';
export type { CheckOptions, Faults } from './scenario/generated/validators';
export type { Verdict } from './history/verdict';
export type { CommandEffect } from './hash-table/requests/linearizable/messages';
export type { Version } from './host/stored-record';
export type { ClockStatus } from './hash-table/clock/clock-guard';
export type { ClockState } from './hash-table/clock/clock-messages';
export type { MemoryStatus } from './hash-table/replica/memory-budget';
export type { TableStatus } from './hash-table/storage/storage';
export type { Table, TableChange, TableFailure, TableOperation, TableRow } from './host/table';
