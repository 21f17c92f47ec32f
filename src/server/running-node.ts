/** A node of a real cluster: the same code as in simulations, with its data folder, the other nodes and clients. */

import type { Server, Socket } from 'node:net';
import { Catalogue, type Message, type RecordedEvent } from '../node/message';
import { Node, nodeMessages, type NodeStatus } from '../node/node';
import type { Answer } from '../node/store/store-messages';
import { InputError } from '../scenario/input-error';
import type { Certificates, Contact } from './certificates';
import { ClusterKeys, type KeysMessage, keysMessages } from './cluster-keys';
import { connectionsMax } from './connections-max';
import { Departures } from './departures';
import { Door } from './door';
import { lockFolder } from './folder-lock';
import { type Identity, type Peer, writeIdentity } from './identity';
import { together } from './info';
import { type WithIds, withIds } from './node-ids';
import { identityOf, type JoinOptions } from './joining';
import { KeptIdentity } from './kept-identity';
import { MachineHost } from './machine-host';
import { NodeStore } from './node-store';
import { Ownership } from './ownership';
import { type PeerRules, Peers } from './peers';
import { RespServer } from './resp/resp-server';
import { RingOperator } from './ring-operator';
import { type ProgressMessage, progressMessages, progressOf, withProgress } from './ring-progress';
import { Secret } from './secret';
import { type ClusterSettings, nodeOptions } from './settings';
import { sharedSettings } from './shared-settings';
import { MeasuredStore } from './watch/measured-store';
import { metricsText } from './watch/metrics';
import { clusterFacts, troubleOf } from './watch/node-facts';

export type { Contact } from './certificates';

export interface ServeOptions extends Omit<JoinOptions, 'reachedAt'> {
  /** Where it listens. */
  readonly host: string;
  readonly port: number;
  /** Where the others reach it; there unless given. */
  readonly advertise?: Contact | undefined;
  readonly settings: ClusterSettings;
  /** That clients have to give, where there is one. */
  readonly password?: string | undefined;
  /** That nodes prove to each other to know, where there is one. */
  readonly secret?: string | undefined;
  readonly certificates?: Certificates | undefined;
  /** It becomes an owner only when an operator says so. */
  readonly isSpare?: boolean;
  /** Of this program. */
  readonly version?: string | undefined;
  /** Is told what happens. @param named gives the names of nodes in plain data as their ids */
  readonly log: (event: RecordedEvent, named: <T>(value: T) => WithIds<T>) => void;
  /** Is told of each time that another node did not answer while this one joins, or refused this one, and why. */
  readonly waits: (contact: Contact, refusal?: string) => void;
  /** The node has ended itself. */
  readonly ended: () => void;
}

/** All that nodes of a real cluster say to each other. */
const messages = Catalogue.union(nodeMessages, keysMessages, progressMessages);
/** Between two looks at whether a node has begun. */
const LOOK_MS = 10;

export class RunningNode {
  private readonly identity: KeptIdentity;
  private readonly ownership: Ownership;
  private readonly self: Peer;
  private readonly host: MachineHost;
  private readonly node: Node;
  private readonly peers: Peers;
  private readonly keys: ClusterKeys;
  private readonly store: NodeStore;
  private readonly measured: MeasuredStore;
  /** How many the node recorded, by kind. */
  private readonly events = new Map<string, number>();
  private readonly operator: RingOperator;
  private readonly clients: RespServer;
  private readonly door: Door;
  private recovering: Promise<void> | undefined;
  private progress: ProgressMessage | undefined;
  private readonly departures = new Departures();
  private isEnded = false;

  private constructor(
    identity: Identity,
    private readonly lock: Server,
    private readonly options: ServeOptions,
    rules: PeerRules,
  ) {
    const { id, folder, settings, password, log, waits, ended } = options;
    this.identity = new KeptIdentity(folder, identity);
    const { number, boot, founder, storageId } = identity;
    this.self = { number, id, ...reachedAt(options), boot };
    this.peers = new Peers(identity, this.self, rules, {
      message: (from, bytes) => {
        this.onMessage(from, bytes);
      },
      disconnected: (from) => {
        this.store.onDisconnected(from);
      },
      changed: (peers) => {
        this.identity.change({ peers });
      },
      refused: waits,
    });
    this.host = new MachineHost({
      self: number,
      boot,
      storageId,
      folder,
      send: (to, message) => {
        this.send(to, message);
      },
      sendSelf: (message) => {
        this.onOwnMessage(message);
      },
      record: (event) => {
        this.events.set(event.kind, (this.events.get(event.kind) ?? 0) + 1);
        log(event, (value) => this.named(value));
        this.operator.onEvent(event);
        if (!this.departures.canFollow(event)) return;
        // What the event tells of is only complete then.
        setImmediate(() => {
          this.host.call(() => {
            this.onMembers();
          });
        });
      },
      ended: () => {
        this.isEnded = true;
        this.ownership.close();
        void this.door.close();
        this.peers.close();
        void this.identity.close().then(() => this.lock.close());
        ended();
      },
    });
    // Who knows others looks for them until one answers: of nodes that start together the first finds nobody at once.
    const others = this.peers.present.map((peer) => peer.number);
    const contacts = others.length === 0 ? [number] : others;
    this.node = new Node(this.host, nodeOptions(settings, founder, contacts));
    this.ownership = new Ownership(this.identity, options.isSpare === true, {
      isOwner: () => this.status().ring!.owners.includes(`n${number}`),
      contacts: () => this.peers.present.map((peer) => peer.number),
      send: (to, command) => {
        this.send(to, command);
      },
    });
    const { replicas, readQuorum } = settings.store!;
    this.keys = new ClusterKeys({
      self: number,
      copies: replicas,
      readQuorum,
      owners: () => this.status().ring!.owners.map((name) => Number(name.slice(1))),
      keysFrom: (point, count) => this.node.keysFrom(point, count),
      keys: () => this.status().store!.keys,
      send: (to, message) => {
        this.send(to, message);
      },
    });
    this.store = new NodeStore({
      self: number,
      boot,
      ask: (coordinator, operation) => {
        if (coordinator !== number) this.host.send(coordinator, operation);
        else
          this.host.call(() => {
            this.node.onMessage(number, operation);
          });
      },
      writerOf: (key) => {
        const writer = this.node.writerOf(key);
        // One that has just died is believed to be there for some seconds.
        return this.peers.isConnected(writer) ? writer : number;
      },
      stamp: () => this.node.stamp(),
      keys: this.keys,
      status: () => this.status(),
    });
    this.measured = new MeasuredStore(this.store, () =>
      together(
        { Server: { ringsim_version: options.version ?? '', node: id, tcp_port: options.port } },
        { Cluster: clusterFacts(this.named(this.status())) },
      ),
    );
    this.operator = new RingOperator({
      status: () => this.status(),
      facts: () => this.node.ringFacts()!,
      info: () => clusterFacts(this.named(this.status())),
      ids: () => new Map([this.self, ...this.peers.present].map((peer) => [peer.id, peer.number])),
      command: (command) => {
        this.host.call((program) => {
          program.onCommand(command);
        });
      },
    });
    const most = connectionsMax();
    this.clients = new RespServer(this.measured, {
      password,
      connectionsMax: most,
      ring: this.operator,
    });
    this.door = new Door({
      certificates: options.certificates,
      strangersMax: most,
      toNodes: (socket, onKnown) => {
        this.peers.accept(socket, onKnown);
      },
      toClients: (socket, onKnown) => {
        this.acceptClient(socket, onKnown);
      },
    });
  }

  /** Starts a node; rejects with an InputError where it cannot, or may not. */
  static async start(options: ServeOptions): Promise<RunningNode> {
    const lock = await lockFolder(options.folder);
    try {
      const { settings, secret, certificates } = options;
      const rules: PeerRules = {
        settings: sharedSettings(settings),
        secret: secret === undefined ? undefined : new Secret(secret),
        certificates,
      };
      const identity = await identityOf({ ...options, reachedAt: reachedAt(options) }, rules);
      await writeIdentity(options.folder, identity);
      const running = new RunningNode(identity, lock, options, rules);
      await running.begin();
      return running;
    } catch (error) {
      lock.close();
      throw error;
    }
  }

  status(): NodeStatus {
    const status = this.node.status();
    return { ...status, ring: status.ring && withProgress(status.ring, this.progress) };
  }

  /** Why it does not take part in the cluster now; undefined where it does. */
  trouble(): string | undefined {
    return troubleOf(`n${this.self.number}`, this.status());
  }

  /** For Prometheus. */
  metrics(): string {
    return metricsText({
      id: this.self.id,
      version: this.options.version ?? '',
      status: this.status(),
      operations: this.measured.measures,
      events: this.events,
      traffic: { clients: this.clients.traffic, nodes: this.peers.traffic },
    });
  }

  /** Stops the node, which keeps its place in the cluster. */
  async stop(): Promise<void> {
    this.ownership.close();
    const closed = this.door.close();
    this.operator.close();
    await this.clients.close();
    this.keys.close();
    this.store.close();
    this.host.stop();
    this.peers.close();
    await this.identity.close();
    await closed;
    this.lock.close();
  }

  private async begin(): Promise<void> {
    try {
      await this.door.open(this.options);
    } catch (error) {
      this.peers.close();
      throw error;
    }
    this.host.run(this.node);
    await this.recovered();
    this.ownership.begin();
  }

  /** Resolves once what was stored is here: until then no client has an answer. */
  private recovered(): Promise<void> {
    this.recovering ??= this.lookUntilRecovered();
    return this.recovering;
  }

  private async lookUntilRecovered(): Promise<void> {
    while (this.status().store?.isRecovered !== true) {
      if (this.isEnded) throw new InputError(this.options.folder, 'cannot be read');
      await new Promise((resolve) => setTimeout(resolve, LOOK_MS));
    }
  }

  /** Nodes have come or gone, or the owners are others. */
  private onMembers(): void {
    this.ownership.look();
    for (const gone of this.departures.since(this.status())) this.peers.forget(gone);
  }

  private acceptClient(socket: Socket, onKnown: () => void): void {
    this.recovered().then(
      () => {
        if (socket.destroyed) return;
        onKnown();
        this.clients.accept(socket);
      },
      () => socket.destroy(),
    );
  }

  /** What the node says to itself: it has itself as a client, too. */
  private onOwnMessage(message: Message): void {
    if (message.kind === 'answer') this.store.onAnswer(this.self.number, message as Answer);
    else this.host.call((program) => program.onMessage(this.self.number, message));
  }

  private onMessage(from: number, bytes: Buffer): void {
    const message = messages.decode(bytes);
    if (message === undefined) return;
    switch (message.kind) {
      case 'answer':
        this.store.onAnswer(from, message as Answer);
        return;
      case 'keysAsked':
      case 'keysTold':
        this.keys.onMessage(from, message as KeysMessage);
        return;
      case 'ringProgress':
        this.progress = message as ProgressMessage;
        return;
      case 'addOwner':
        this.host.call((program) => {
          program.onCommand(message);
        });
        return;
      default:
        this.host.call((program) => program.onMessage(from, message));
        if (message.kind === 'ringStreamed') this.tellProgress();
    }
  }

  private send(to: number, message: Message): void {
    this.peers.send(
      to,
      messages.encode(message, (bytes) => Buffer.allocUnsafe(bytes)),
    );
  }

  /** Only this node was told. */
  private tellProgress(): void {
    const progress = progressOf(this.node.status().ring!);
    if (progress === undefined) return;
    for (const { number } of this.peers.all) this.send(number, progress);
  }

  private named<T>(value: T): WithIds<T> {
    return withIds(value, (number) => this.peers.find(number)?.id);
  }
}

function reachedAt({ advertise, host, port }: ServeOptions): Contact {
  return advertise ?? { host, port };
}
