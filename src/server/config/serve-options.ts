import type { LookupFunction } from 'node:net';
import type { JoinTarget } from '../../node/cluster/cluster-host';
import type { Contact } from '../../host/base/contact';
import type { RecordedEvent } from '../../host/base/message';
import type { Certificates, CertificateStatus } from '../net/tls';
import type { WithIds } from '../admin/node-ids';
import type { ClusterSettings } from './settings';
import type { RecordingOptions } from '../host/recording-writer';
import type { Metrics } from '../metrics/metrics';

export interface GrpcOptions {
  readonly port: number;
  /** The path of `ringsim.proto`. */
  readonly protoFile: string;
}

export interface ServeOptions {
  readonly id: string;
  /** Data directory. */
  readonly directory: string;
  /** Listen address. */
  readonly host: string;
  readonly port: number;
  /** Serves gRPC on another port of the listen address. */
  readonly grpc?: GrpcOptions | undefined;
  /** The address at which other nodes reach this one. Defaults to the listen address. */
  readonly advertise?: Contact | undefined;
  readonly join: readonly JoinTarget[];
  /** Resolves the hostnames of peers. Defaults to the system's resolver. */
  readonly lookup?: LookupFunction | undefined;
  readonly bootstrapExpect?: number | undefined;
  /**
   * Whether the node joins as a spare, which owns no token ranges until an operator adds it to the
   * ring.
   */
  readonly isSpare?: boolean;
  /** The node's zone, such as its rack or availability zone. */
  readonly zone?: string | undefined;
  readonly settings: ClusterSettings;
  /** Client password. Without a secret, it also authenticates peers. */
  readonly password?: string | undefined;
  /** Whether the node may start without a password although it had one. */
  readonly removePassword?: boolean;
  /** Shared cluster secret. */
  readonly secret?: string | undefined;
  readonly certificates?: Certificates | undefined;
  readonly tlsFiles?: CertificateStatus | undefined;
  /** Records the node's inputs and outputs for replay. */
  readonly record?: RecordingOptions | undefined;
  /** Version of ringsim. */
  readonly version?: string | undefined;
  /**
   * Creates the metrics collector, each time the node starts or restarts within the process. If
   * omitted, the node collects no metrics.
   */
  readonly createMetrics?: (() => Metrics) | undefined;
  /**
   * Called with every event that the node records. `withIds` replaces internal node names (`n3`) in
   * a value with the operator's node IDs.
   */
  readonly log: (event: RecordedEvent, withIds: <T>(value: T) => WithIds<T>) => void;
  /** Called with a message for the operator that no event of the node carries. */
  readonly onNotice?: ((event: string, text: string) => void) | undefined;
  /** Called when a peer does not respond while this node joins, or when a handshake is rejected. */
  readonly onPeerFailure: (address: string, rejection?: string) => void;
  /**
   * Called when the node stops on its own. `reason` is undefined if the cause was a disk failure.
   */
  readonly onExit: (reason?: string) => void;
}
