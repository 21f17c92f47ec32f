/** One boot of a user's program on a simulated client machine. */

import { createProcess } from '../../runtime/create-process';
import type { Connection } from '../../runtime/machine/connection';
import type { Lan } from '../../runtime/machine/lan';
import { type AppHardware, Machine } from '../../runtime/machine/machine';
import type { ProcessHost, VirtualProcess } from '../../runtime/process-host';
import {
  type CompiledProgram,
  formatSite,
  type Hits,
  type ProcessEnd,
  type SourceSite,
} from '../../runtime/process-types';
import type { Assertion, CallDescription, Services } from '../../runtime/services';
import { type Address, clientNumber } from '../../host/base/address';
import type { Message } from '../../host/base/message';
import type { DiskToken, Host, Reactor, TimerId, TimerKind } from '../../host/host';
import { programOf } from '../../scenario/builder/programs';
import { type RecordedAppEvent, SIGTERM_EXIT_CODE } from '../../scenario/model/app-events';
import {
  type AppMachine,
  type AppOptions,
  expandVariables,
  isProgram,
  isServer,
  restartDelayOf,
} from '../../scenario/sections/apps';
import { UnsupportedError } from '../../simulation/execution-context';
import type { Kernel } from '../../simulation/kernel';
import { type ActionTimer, runOn } from '../simulated-server/action-timer';
import { RedisTap, type TapOwner, type UnansweredCall } from './redis-tap';
import type { Assertions } from './assertions';
import type { Call, Hit, Interrupts } from '../faults/interrupts';
import type { StoreRoutes } from './store-routes';
import type { Datagram } from '../../host/base/segment';
import { programDisk } from '../../plugins/running/program-disk';
import type { FaultWindow } from '../faults/fault-window';
import { ProgramMachine } from './program-machine';
import { Files } from '../../simulation/file-system';
import { isBeforeCall } from '../../scenario/model/interrupts';
import { projectOf } from './app-project';
import { InputError } from '../../common/input-error';

const FIRST_PID = 1000;
const OUTPUT_MAX = 4000;
const CUT_SHORT = 'withFaults never returned: its work called process.exit, or can never settle';

/** Sees how programs depend on time, so that a search can size its faults. */
export interface TimeObserver {
  onTimer(machine: Address, delayMs: number): void;
  onWallClock(machine: Address): void;
  onEventually(limitMs: number): void;
}

/** What the processes of a run share. */
export interface ProcessContext {
  readonly kernel: Kernel;
  /** Undefined if the scenario has no built-in nodes. */
  readonly store: StoreRoutes | undefined;
  readonly taps: WeakMap<Connection, RedisTap>;
  readonly window: FaultWindow;
  readonly lan: Lan;
  readonly interrupts: Interrupts;
  readonly assertions: Assertions;
  /** Beside servers or clients, the verdict also counts the requests and assertions of other apps. */
  readonly hasPrograms: boolean;
  readonly hasKnownFailures: boolean;
  /** Runs a step of `inject`, and then calls `done`. Throws an InputError if the step is invalid. */
  readonly inject: (step: unknown, done: () => void) => void;
  /** The numbers of Redis commands and of connections to the store so far. */
  calls: number;
  connections: number;
  hitsOf?: (app: AppOptions, program: CompiledProgram) => Hits;
  observer?: TimeObserver;
  /** Describes the first process that has failed. */
  firstFailure?: string;
  /** The process whose turn is in progress. */
  running?: AppProcess | undefined;
}

export class AppProcess implements Reactor, AppMachine, TapOwner {
  readonly address: Address;
  readonly app: AppOptions;
  readonly index: number;
  readonly name: string;
  /** How the process ended by itself, if it did: with its work done, or with a failure. */
  ending: 'finished' | 'failed' | undefined;
  /** The lines whose calls of `assert` or `expect` have been recorded. */
  private readonly assertLines = new Set<string>();
  /** The failed assertions that nothing has excused. Their errors may yet end the process. */
  private readonly failures = new Set<{ failure: string; site: SourceSite | undefined }>();
  private readonly diskSteps = new Map<DiskToken, () => void>();
  private readonly sites = new WeakMap<Call, SourceSite | undefined>();
  readonly libraryCalls = new Map<number, Call>();
  /** The delay before the next boot, if this one crashes or fails. */
  restartAfter: number | undefined;
  /** Whether the process was sent SIGTERM. */
  isTerminating = false;
  /** Whether the supervisor replaces the process, and so starts it again even after a clean exit. */
  private isReplaced = false;
  private readonly machine: Machine;
  private readonly process: VirtualProcess;
  private readonly taps = new Set<RedisTap>();
  private timer: TimerId | undefined;
  private isOver = false;
  /** The crash or pause that takes effect when the current turn ends. */
  private stopping: Hit | undefined;
  /** Input and output that an `interrupt` holds up, in order; undefined if there is no hold. */
  private backlog: (() => void)[] | undefined;
  /** Commands whose connection was lost. The client may send them again. */
  private lost: readonly UnansweredCall[] = [];

  constructor(
    private readonly host: Host,
    { app, index, name }: AppMachine,
    private readonly context: ProcessContext,
    /** The entry as this boot runs it, which differs from `app` after an upgrade. */
    readonly version: AppOptions,
  ) {
    this.address = host.self;
    this.app = app;
    this.index = index;
    this.name = name;
    this.restartAfter = restartDelayOf(app);
    this.machine = context.hasPrograms
      ? new ProgramMachine(
          this.hardware(),
          context.lan,
          this.record.bind(this),
          () => context.kernel.now,
        )
      : new Machine(this.hardware(), context.lan);
    this.process = createProcess(programOf(version), this.processHost());
  }

  /** The number of ports that a server or a client has begun to listen on. */
  get ports(): number {
    return this.machine instanceof ProgramMachine ? this.machine.ports : 0;
  }

  start(): void {
    this.record({ kind: 'appStarted', run: this.version.run });
    this.turn(this.process.start.bind(this.process));
  }

  /** Sends SIGTERM. The process decides when to exit. */
  leave(): void {
    this.isTerminating = true;
    this.later(this.process.signal.bind(this.process, 'SIGTERM'));
  }

  replace(): void {
    this.isReplaced = true;
    if (!this.isTerminating) this.leave();
  }

  get isHeld(): boolean {
    return this.backlog !== undefined;
  }

  onMessage(from: Address, message: Message): boolean {
    this.turn(this.machine.receive.bind(this.machine, from, message as Datagram));
    return true;
  }

  onTimer(kind: TimerKind): void {
    (kind as ActionTimer).fire();
  }

  onDisk(token: DiskToken): void {
    const step = this.diskSteps.get(token)!;
    this.diskSteps.delete(token);
    this.turn(step);
  }

  onCommand(): void {
    return;
  }

  inspect(): unknown {
    return { run: this.version.run };
  }

  kill(): void {
    this.isOver = true;
    this.process.kill();
  }

  timeoutError(timeout: string): UnsupportedError {
    const { process, app } = this;
    const problem = `the program ${timeout}; look for a slow loop or regular expression`;
    return new UnsupportedError(formatSite(process.site()) || app.run, process.withAdvice(problem));
  }

  recordWaits(): void {
    if (this.isOver) return;
    for (const [site, ms] of this.process.longWaits())
      this.record({ kind: 'appWaiting', ms, source: formatSite(site) });
  }

  record(event: RecordedAppEvent): void {
    this.context.kernel.record(this.address, event);
  }

  whenRunning(action: () => void): void {
    if (this.backlog === undefined) action();
    else this.backlog.push(action);
  }

  private turn(action: () => void): void {
    this.whenRunning(() => {
      this.context.running = this;
      if (!this.isOver) action();
      this.context.running = undefined;
      this.applyStop();
    });
  }

  private later(action: () => void, delay = 0): TimerId {
    return runOn(this.host, delay, 'app', this.turn.bind(this, action));
  }

  onCall(description: CallDescription, site: SourceSite | undefined, bytes = ''): Call {
    if (this.machine instanceof ProgramMachine) this.machine.onSent();
    const [first, ...others] = this.lost;
    const earlier = first?.bytes === bytes ? first : undefined;
    this.lost = earlier === undefined ? [] : others;
    const call = { call: ++this.context.calls, command: description.command, key: description.key };
    const { args } = description;
    const resends = earlier?.call.call ?? 0;
    this.sites.set(call, site);
    this.record({ kind: 'appCalled', ...call, args, ...sourceFields(site), resends });
    return call;
  }

  onDisconnected(tap: RedisTap, unanswered: readonly UnansweredCall[]): void {
    this.taps.delete(tap);
    if (unanswered.length > 0) this.lost = unanswered;
  }

  unsupported(message: string, site: SourceSite | undefined): never {
    // An earlier failure often leads here, as when a client calls a server that never listened.
    const { firstFailure } = this.context;
    const text = firstFailure ? `${firstFailure}. After that: ${message}` : message;
    throw new UnsupportedError(formatSite(site) || this.app.run, text);
  }

  takeInterrupt(call: Call, before: 'send' | 'reply'): Hit | undefined {
    // A step keeps waiting if another one has already stopped the process.
    if (this.backlog) return undefined;
    return this.context.interrupts.atCommand(this.address, call, this.sites.get(call), before);
  }

  interrupt(hit: Hit, taps: Iterable<RedisTap>): void {
    const { id, step, call } = hit;
    const fault = step.interrupt;
    const before = isBeforeCall(step) ? 'send' : 'reply';
    const ticks = step.for ?? step.stepTicks ?? 0;
    hit.onHit();
    this.record({ kind: 'appInterrupted', ...call, step: id, fault, before, ticks });
    if (fault === 'reset' && isServer(this.app)) this.machine.onInjectedError(hit.crash);
    if (fault === 'reset') for (const tap of taps) tap.abort();
    else if (fault === 'clock') this.context.kernel.machineOf(this.address).clock.step(ticks);
    else if (fault === 'terminate') this.replace();
    else {
      this.stopping = hit;
      this.backlog = [];
    }
  }

  private applyStop(): void {
    const hit = this.stopping;
    if (hit === undefined) return;
    this.stopping = undefined;
    if (hit.step.interrupt === 'crash') {
      this.restartAfter = hit.step.restartAfter ?? this.restartAfter;
      this.context.kernel.crash(this.address);
      return;
    }
    // The timer waits until the machine resumes.
    runOn(this.host, 0, 'resume', () => {
      const backlog = this.backlog!;
      this.backlog = undefined;
      for (const action of backlog) this.turn(action);
    });
    hit.pause(this.address);
  }

  private hardware(): AppHardware {
    const { host, app, context } = this;
    const disk = isProgram(app)
      ? programDisk(host, context.kernel.machineOf(host.self).disk, 'app', this.diskSteps)
      : { files: new Files(), isReadOnly: true };
    const project = projectOf(app);
    return {
      self: host.self,
      boot: host.boot,
      random: host.random,
      project,
      isClientOnly: !isProgram(app),
      wallMs: () => host.wallNow(),
      send: host.send.bind(host),
      setTimer: (delayMs, callback) => host.cancel.bind(host, this.later(callback, delayMs)),
      disk: () => disk,
      connectToStore: this.connectToStore.bind(this),
    };
  }

  private processHost(): ProcessHost {
    const { host, app, name, context } = this;
    const random = context.kernel.random.stream(`app ${name}, boot ${host.boot}`);
    const variables: Readonly<Record<string, string>> = {
      NAME: name,
      INDEX: String(this.index),
      ...context.store?.variables(),
    };
    const expand = (text: string) => expandVariables(text, (variable) => variables[variable]!);
    const { args = [], env = {} } = app;
    return {
      args: args.map(expand),
      env: Object.fromEntries(Object.entries(env).map(([key, value]) => [key, expand(value)])),
      hostname: name,
      pid: FIRST_PID * clientNumber(host.self) + host.boot,
      services: this.services(),
      wallMs: () => host.wallNow(),
      monotonicMs: () => host.monotonicNow(),
      random: () => random.between(0, 1),
      hitsOf: context.hitsOf?.bind(undefined, app),
      onTimer: context.observer?.onTimer.bind(context.observer, host.self),
      onWallClock: context.observer?.onWallClock.bind(context.observer, host.self),
      wakeAfter: (delayMs) => {
        if (this.timer !== undefined) host.cancel(this.timer);
        this.timer = this.later(() => {
          this.process.wake();
        }, delayMs);
      },
      machine: this.machine,
      onAssert: context.hasPrograms
        ? this.assert.bind(this, { assertion: 'assert', name: '' })
        : undefined,
      onAssertionFailed: app.client === true ? this.onAssertionFailed.bind(this) : undefined,
      expectsInput: () =>
        this.machine.hasSockets || this.taps.values().some((tap) => tap.expectsInput()),
      print: (stream, text, site) => {
        this.record({
          kind: 'appLogged',
          stream,
          text: text.replace(/\n$/, '').slice(0, OUTPUT_MAX),
          ...sourceFields(site),
        });
      },
      ended: this.onEnded.bind(this),
    };
  }

  private services(): Services {
    return {
      test: this.app.test,
      assert: this.assert.bind(this),
      beginHistory: this.beginHistory.bind(this),
      faults: this.changeFaults.bind(this),
      inject: this.inject.bind(this),
      waits: (limitMs) => this.context.observer?.onEventually(limitMs),
      called: (request, description, site) => {
        const call = this.onCall(description, site);
        this.libraryCalls.set(request, call);
        const hit = this.takeInterrupt(call, 'send');
        if (hit !== undefined) this.interrupt(hit, this.taps);
      },
      dropped: (command, site) => {
        this.record({ kind: 'appDropped', command, source: formatSite(site) });
      },
      replied: (request, reply, isError) => {
        this.record({ kind: 'appReplied', ...this.libraryCalls.get(request)!, reply, isError });
        this.libraryCalls.delete(request);
      },
    };
  }

  private beginHistory(site: SourceSite | undefined): void {
    // A client that does not exit fails the run anyway.
    if (this.app.client === true) return;
    const detail = 'its process did not exit; call it in a client';
    this.context.assertions.unjudged.set(this, () => {
      this.assert({ assertion: 'linearizable', name: '', holds: true, detail }, site);
    });
  }

  private onAssertionFailed(failure: string, site: SourceSite | undefined): () => void {
    const entry = { failure, site };
    this.failures.add(entry);
    this.context.assertions.unjudged.set(this.failures, this.recordFailures.bind(this));
    return () => this.failures.delete(entry);
  }

  /** Records each message once for each line, because a known failure may match only some. */
  private recordFailures(): void {
    const groups = Map.groupBy(this.failures, (each) => `${formatSite(each.site)} ${each.failure}`);
    for (const [first] of groups.values())
      this.assert({ assertion: 'assert', name: '', failure: first!.failure }, first!.site);
    this.failures.clear();
  }

  private assert(asserted: Assertion, site: SourceSite | undefined): void {
    const { kernel, assertions } = this.context;
    const { assertion, name } = asserted;
    if (asserted.assertion === 'assert' && asserted.failure === undefined) {
      if (this.assertLines.has(formatSite(site))) return;
      this.assertLines.add(formatSite(site));
    }
    if (assertion === 'linearizable') assertions.unjudged.delete(this);
    const outcome = assertions.evaluate(asserted, this.address, kernel.log.count + 1);
    this.record({ kind: 'appAsserted', assertion, name, ...outcome, ...sourceFields(site) });
  }

  private changeFaults(phase: 'entered' | 'left', site: SourceSite | undefined, done: () => void) {
    const { window } = this.context;
    const event = { kind: 'appFaults', phase, source: formatSite(site) } as const;
    if (this.app.client !== true)
      this.unsupported('withFaults needs an app with `client: true`', site);
    if (phase === 'entered') {
      if (window.has(this.address))
        this.unsupported(
          'withFaults is already running; put concurrent work inside one call',
          site,
        );
      this.record(event);
    }
    window[phase === 'entered' ? 'enter' : 'leave'](this.address, () => {
      if (this.isOver) return;
      if (phase === 'left') this.record(event);
      this.later(done);
    });
  }

  private inject(json: string, site: SourceSite | undefined, done: () => void): void {
    const { kernel, inject } = this.context;
    if (this.app.client !== true) this.unsupported('inject needs an app with `client: true`', site);
    // A step may stop this very process, so it cannot run inside its turn.
    kernel.at(kernel.now, 'faults', () => {
      try {
        inject(JSON.parse(json), () => {
          if (!this.isOver) this.later(done);
        });
      } catch (error) {
        if (!(error instanceof InputError)) throw error;
        this.unsupported(`inject: ${error.message}`, site);
      }
    });
  }

  private connectToStore(
    ...[name, port, events, open]: Parameters<NonNullable<AppHardware['connectToStore']>>
  ) {
    const { context } = this;
    const route = context.store?.route(this.address, name, port);
    const connection = route && open(route.node, route.port);
    if (typeof connection !== 'object') return connection;
    const dialed = { address: route!.ip, port };
    const tap = new RedisTap(this, connection, ++context.connections, dialed, events);
    this.taps.add(tap);
    context.taps.set(connection, tap);
    return tap;
  }

  private onEnded(end: ProcessEnd): void {
    if (end.kind === 'unsupported') this.unsupported(end.message, end.site);
    const code = end.kind === 'exit' ? end.code : end.kind === 'signal' ? SIGTERM_EXIT_CODE : 1;
    const isClean = code === 0 || (code === SIGTERM_EXIT_CODE && this.isTerminating);
    const isAllowed = end.kind === 'exit' && this.app.allowedExitCodes?.includes(code) === true;
    // Node.js exits with 0 if a promise can never settle, which would skip the client's last checks.
    const isCutShort = code === 0 && this.context.window.has(this.address);
    const isFailure = isCutShort || (!isClean && !isAllowed);
    const error = end.kind === 'uncaught' ? end.message : isCutShort ? CUT_SHORT : '';
    this.whenRunning(() => {
      if (isClean && !this.isReplaced) this.restartAfter = undefined;
      const what = error === '' ? `exited with code ${code}` : `threw "${error.split('\n')[0]!}"`;
      if (isFailure)
        this.context.firstFailure ??= `${this.name} ${what} (${formatSite(end.site) || this.app.run})`;
      // The exit may be the program's response to them, and fails the run unless it is known.
      if (isFailure && !this.context.hasKnownFailures) this.failures.clear();
      this.recordFailures();
      this.machine.exit();
      this.ending = isFailure ? 'failed' : isClean && !this.isTerminating ? 'finished' : undefined;
      this.record({
        kind: 'appExited',
        code,
        isFailure,
        error,
        ...sourceFields(end.site),
        ...('skipped' in end && { skippedAssertions: end.skipped.map(formatSite) }),
        ...('isAssertion' in end && { isAssertion: true }),
        ...(this.machine instanceof ProgramMachine && this.machine.traffic()),
      });
      this.context.kernel.exit(this.address);
    });
  }
}

function sourceFields(site: SourceSite | undefined) {
  const callers = site?.callers?.map(formatSite) ?? [];
  return { source: formatSite(site), ...(callers.length > 0 && { callers }) };
}
