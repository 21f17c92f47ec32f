/** Renders a finished run at the player's current time and handles input on its panels. */

import { type Address, isClient, nodeName, parseAddress } from '../host/base/address';
import { hostNamesOf } from '../scenario/model/machines';
import { mountFilterMenu } from './ui/filter-menu';
import { ClusterState } from './data/cluster-state';
import { indexAfter } from './data/event-columns';
import { Diagram, EVENTS_MAX, HOSTS_MAX } from './diagram/diagram';
import { element, link, findPart, reveal } from './ui/dom';
import { fitRange, type TimeRange } from './diagram/fit-range';
import { type CausalHighlight, findHighlight } from './data/causal-highlight';
import { type Milestone, NotableEvents } from './data/notable-events';
import { MemberTableView } from './panels/member-table';
import { activeFaults, type NodeRow, nodeRows, showNodes } from './panels/node-table';
import {
  type PlayerListener,
  END_OF_TICK,
  MIN_RANGE_TICKS,
  type Playback,
  type Player,
} from './player';
import type { MemberTable } from './worker/member-timers';
import { RequestThrottle } from './worker/request-throttle';
import { formatNumber } from './ui/format';
import { News } from './ring/news';
import { pluginScene, RingPicture } from './ring/ring-picture';
import { RingScreen } from './ring/ring-screen';
import { showConflict } from './panels/conflict-timeline';
import type { StepPanel } from './panels/step-panel';
import { TablePanel } from './panels/table-panel';
import type { StateTable } from './worker/state-table';
import { showFailure } from './panels/failure';
import { drawStoreStates } from './panels/store-states';
import { findOpeningEvent } from './data/opening-event';
import { showKeys } from './panels/key-table';
import type { KeysResponse } from './worker/key-holdings';
import { StateView } from './panels/node-state-tree';
import type {
  ExplanationResponse,
  FailureCause,
  StoreStatesRequest,
  KeysRequest,
  NarrationRequest,
  PlacedNode,
  NodeStateResponse,
  NodeStateRequest,
  ViewerOutcome,
  ViewerCheck,
  ViewerRun,
  EventDetails,
  WorkerRequest,
} from './worker/protocol';
import { showExplanation, showEventDetails } from './panels/event-details';
import { Timeline } from './timeline/timeline';
import type { OpeningState, ViewState } from './view-state';
import { TimeZoom } from './diagram/pan-zoom';

/** Approximate number of events that the diagram shows at its initial zoom level. */
const INITIAL_EVENTS = 120;
/**
 * When the diagram jumps to an event, it zooms to include this many preceding events of the causal
 * chain.
 */
const CAUSES_SHOWN = 6;
/** The number of an event's latest causes whose hosts the diagram prefers to others. */
const CAUSES_MAX = 20;
const ZOOM = 2;
/** For how many seconds of playback a message leaves a trail, and major news stays. */
const TRAIL_SECONDS = 0.4;
const NEWS_SECONDS = 2;
const HINT = 'Click an event or a message to see its causes and effects.';
const RESULTS: Readonly<Record<ViewerCheck['result'], string>> = {
  pass: 'passed',
  fail: 'failed',
  unknown: 'undecided',
};
const EXPECTED_FAILURE_RESULTS: typeof RESULTS = {
  pass: 'failed as expected',
  fail: 'passed unexpectedly',
  unknown: 'undecided',
};

export class RunView implements PlayerListener {
  readonly durationTicks: number;
  readonly lengthMax: number;
  private readonly tickMicros: number | undefined;
  private moment = 0;
  private highlight: CausalHighlight | undefined;
  private range: TimeRange = { middle: 0, length: 1 };
  private hiddenHosts: ReadonlySet<number> = new Set();
  private hiddenTypes: ReadonlySet<number> = new Set();
  /** Only keys that contain this text are shown. An empty string disables the filter. */
  private keyText = '';
  private shownKeys: ReadonlySet<number> = new Set();
  /** A run may open with a filter, which must not hide captions from the arrow keys. */
  private isFilteredByUser = false;
  private drawFailureRing: (() => void) | undefined;
  /**
   * Whether a redraw is scheduled. It is initially true, to defer drawing until `ClusterState` has
   * scanned the run.
   */
  private isDrawing = true;
  private readonly state: ClusterState;
  private readonly diagram: Diagram;
  private readonly diagramZoom: TimeZoom;
  private readonly timeLine: Timeline;
  private readonly ring: RingScreen;
  readonly news: News;
  private readonly notable: NotableEvents;
  /** The nodes as last drawn, and what they were drawn from. */
  private nodes: { readonly basis: string; readonly rows: readonly NodeRow[] } | undefined;
  /** The contents of the table of keys, as JSON. */
  private keyTable = '';
  /** The parts that are scrolled out of view, which playback need not draw. */
  private readonly unseen = new Set<Element>();
  /** What the table of nodes shows. */
  private listed: { rows: readonly NodeRow[]; selected: Address | undefined } | undefined;
  private readonly keys: RequestThrottle<KeysRequest>;
  private readonly states: RequestThrottle<NodeStateRequest>;
  private readonly storeStates: RequestThrottle<StoreStatesRequest>;
  private readonly stateView: StateView;
  private readonly memberView: MemberTableView;
  /** The table of the node that was inspected last. */
  private members: MemberTable | undefined;
  /** Whether the user has selected a node, and its table has not yet been scrolled into view. */
  private revealsMembers = false;
  /** The `sent` event of the message that the user has clicked at the current time. */
  private message: number | undefined;
  /** The time that a link names, until the explanation of the run's failure has arrived. */
  private linkedMoment: number | undefined;
  /** The events that explain the failure being shown. */
  private cause: FailureCause | undefined;
  /** The nodes that this failure names. */
  private failingNodes: readonly Address[] = [];
  private steps: StepPanel | undefined;
  /** Whether failures have a panel of their own. Runs that are shown side by side have none. */
  private hasFailurePanel = false;
  /** The node whose internal state is displayed. */
  private inspectedNode: Address | undefined;
  private onSelect: (() => void) | undefined;
  /** The selection that `onSelect` last received, as JSON. */
  private reported = '';

  /**
   * Creates the view of a finished run.
   * @param view an instance of the `run-view` template
   * @param signal removes the global event listeners when aborted
   */
  constructor(
    private readonly view: HTMLElement,
    private readonly run: ViewerRun,
    private readonly outcome: ViewerOutcome,
    private readonly request: (what: WorkerRequest) => void,
    private readonly player: Playback,
    private readonly signal: AbortSignal,
  ) {
    this.keys = new RequestThrottle<KeysRequest>(request);
    this.states = new RequestThrottle<NodeStateRequest>(request);
    this.storeStates = new RequestThrottle<StoreStatesRequest>(request);
    this.stateView = new StateView(view);
    const { columns } = outcome;
    const { cluster, durationTicks } = run.scenario;
    this.state = new ClusterState(columns, cluster.nodes, cluster.recorded?.all);
    this.notable = new NotableEvents(columns, cluster.later);
    this.ring = new RingScreen(
      view,
      run.scenario,
      outcome,
      this.state,
      () => {
        this.draw();
      },
      (key) => {
        this.selectKey(key);
      },
      (sent) => {
        this.chooseMessage(sent);
      },
    );
    const { tickMicros } = run.scenario;
    this.news = new News(findPart(view, 'news'), request);
    this.memberView = new MemberTableView(findPart(view, 'member-card'), tickMicros);
    const canvas = (name: string) => findPart(view, name) as HTMLCanvasElement;
    this.timeLine = new Timeline(
      [canvas('time-line'), canvas('charts')],
      run,
      outcome,
      (moment) => {
        player.goTo(moment);
      },
    );
    const diagram = canvas('diagram');
    this.diagram = new Diagram(diagram, columns, run.scenario);
    this.durationTicks = durationTicks;
    this.tickMicros = tickMicros;
    this.lengthMax = durationTicks * Math.min(1, EVENTS_MAX / columns.at.length);
    const lengths = [MIN_RANGE_TICKS, this.lengthMax] as const;
    this.diagramZoom = new TimeZoom(diagram, durationTicks, lengths, (range) => {
      player.setRange(range);
    });
    // Without built-in nodes, there is neither a ring nor a membership to show.
    view.classList.toggle('programs', cluster.nodes === 0);
    this.showChecks();
    if (outcome.conflict !== undefined) {
      showConflict(view, outcome.conflict, (event) => {
        this.jump(event, undefined);
      });
    }
    this.addListeners();
    // Replay the cluster state and draw the timeline in separate tasks. Both are slow, and the page
    // must stay responsive.
    setTimeout(() => {
      this.state.goTo(columns.at.length);
    });
    setTimeout(() => {
      this.isDrawing = false;
      this.watchLayout();
    });
  }

  /** Explains the first failed check. If none failed, jumps to where the run has something to show. */
  open(player: Player, resumed?: OpeningState, onSelect?: () => void): void {
    const { checks, columns, faults } = this.outcome;
    const moment = resumed?.moment ?? this.run.moment;
    this.onSelect = onSelect;
    // In a large cluster, the diagram shows the events of only HOSTS_MAX hosts, so lengthen the
    // time range to show about as many events.
    const events = INITIAL_EVENTS * Math.max(1, columns.hosts.length / HOSTS_MAX);
    player.begin([this], (this.durationTicks * events) / columns.at.length);
    this.hasFailurePanel = true;
    const event = moment === undefined ? findOpeningEvent(columns, faults[0]?.from) : undefined;
    // The list has unexpected failures before expected ones.
    const failed =
      resumed?.skipsFailure === true ? -1 : checks.findIndex(({ hasFailed }) => hasFailed);
    if (failed >= 0) {
      // The explanation goes above the timeline, which would otherwise move when it arrives.
      this.view.classList.add('explaining');
      this.request({ explainCheck: failed });
    } else if (this.outcome.nodes.length > 0) {
      // With nothing to explain, the ring comes first.
      findPart(this.view, 'shown').append(findPart(this.view, 'checks').parentElement!);
    }
    if (event === undefined || failed >= 0) this.player.goTo(moment ?? this.durationTicks / 2);
    else {
      // Concurrent operations on other keys would hide the one that is selected.
      this.selectKey(columns.keys[columns.key[event]!]!);
      this.jump(event, undefined);
    }
    if (resumed === undefined) return;
    this.ring.change(resumed);
    this.followKey(this.ring.settings.key);
    if (resumed.time !== undefined) player.goToTime(resumed.time);
    if (resumed.time !== undefined && failed >= 0) this.linkedMoment = this.moment;
    player.speed = resumed.speed ?? player.speed;
    player.play(resumed.isPlaying === true);
  }

  get viewState(): Omit<ViewState, 'speed'> {
    const { moment } = this;
    const { isPlaying } = this.player;
    const { settings } = this.ring;
    const node = isClient(settings.node ?? 0) ? undefined : settings.node;
    this.state.goTo(indexAfter(this.outcome.columns.at, moment));
    const nodeState = node === undefined ? undefined : this.state.stateOf(node);
    return { ...settings, moment, isPlaying, node, nodeState };
  }

  private reportSelection(): void {
    const { viewState } = this;
    const faults = activeFaults(this.outcome.faults, this.moment);
    const { node, nodeState, key, isPlaying, moment } = viewState;
    const selection = JSON.stringify([node, nodeState, key, faults, isPlaying || moment]);
    if (selection === this.reported) return;
    this.reported = selection;
    this.onSelect?.();
  }

  showFailure(response: ExplanationResponse): void {
    this.cause = response.explanation.cause;
    this.highlight = this.steps = undefined;
    if (this.cause !== undefined) this.jump(this.cause.event, this.cause);
    // The event that shows the failure may concern another key, or none.
    const { key, table } = response.explanation;
    if (key !== undefined) this.selectKey(key);
    this.failingNodes = table?.focus.flatMap((name) => parseAddress(name) ?? []) ?? [];
    if (table?.subject.kind === 'member')
      this.ring.change({ node: parseAddress(table.subject.name) });
    const { linkedMoment = this.moment } = this;
    if (Math.floor(linkedMoment) !== Math.floor(this.moment)) this.player.goTo(linkedMoment);
    this.linkedMoment = undefined;
    if (!this.hasFailurePanel) return;
    this.steps = showFailure(this.view, this.outcome.checks, response, this.run, {
      explain: (check) => {
        this.request({ explainCheck: check });
      },
      follow: (event) => {
        this.jump(event, undefined);
        if (key !== undefined) this.selectKey(key);
      },
      selectNode: (name) => {
        this.ring.change({ node: parseAddress(name) });
      },
      showTimeline: (event) => {
        if (event !== undefined) this.jump(event, undefined);
        findPart(this.view, event === undefined ? 'shown' : 'time').scrollIntoView();
      },
    });
    this.drawFailureRing = response.ring && this.failureRingPainter(response.ring);
    this.drawFailureRing?.();
    if (!this.view.classList.contains('explaining'))
      findPart(this.view, 'failure-panel').scrollIntoView({ block: 'nearest' });
    this.view.classList.remove('explaining');
  }

  private failureRingPainter(ring: readonly PlacedNode[]): () => void {
    const { columns } = this.outcome;
    const { event } = this.cause!;
    this.state.goTo(event + 1);
    const rows = nodeRows(this.outcome, this.state, columns.at[event]!);
    const picture = new RingPicture(findPart(this.view, 'failure-ring'));
    const scene = pluginScene(rows, ring);
    return () => {
      picture.draw(scene);
    };
  }

  showStoreStates(states: StateTable, ring?: readonly PlacedNode[]): void {
    this.storeStates.next();
    const panel = findPart(this.view, 'store-panel');
    panel.replaceChildren(...drawStoreStates('Plug-in state', states));
    panel.hidden = panel.childElementCount === 0;
    if (ring !== undefined) this.ring.showPluginRing(ring);
  }

  show(moment: number, range: TimeRange, isSelected: boolean): void {
    if (moment !== this.moment) this.message = undefined;
    this.moment = Math.min(moment, this.durationTicks);
    this.range = range;
    const { at } = this.outcome.columns;
    const event = indexAfter(at, moment) - 1;
    if (isSelected && at[event] === moment) this.highlightEvent(event);
    else this.clearHighlight();
    this.draw();
  }

  next(by: 1 | -1, isFine: boolean): number | undefined {
    const { at } = this.outcome.columns;
    const next = indexAfter(at, this.moment);
    // Without a ring, there are no captions.
    if (!isFine && this.outcome.nodes.length > 0) {
      const earlier =
        this.highlight?.event ?? indexAfter(at, Math.floor(this.moment) - 1 + END_OF_TICK);
      let event = this.notable.step(by === 1 ? next : earlier, by);
      while (event !== undefined && this.isFilteredByUser && !this.isShown(event))
        event = this.notable.step(event + Number(by === 1), by);
      return at[event ?? -1];
    }
    let event = by === 1 ? next : (this.highlight?.event ?? next) - 1;
    while (event >= 0 && event < at.length && !this.isShown(event)) event += by;
    return at[event];
  }

  nextMilestone(milestone: Milestone): number | undefined {
    const { at } = this.outcome.columns;
    return at[this.notable.next(milestone, indexAfter(at, this.moment)) ?? -1];
  }

  /**
   * Shows the web worker's description of an event, unless the user has since selected another
   * event.
   */
  showEvent(details: EventDetails): void {
    if (details.event !== this.highlight?.event) return;
    showEventDetails(this.view, details, this.outcome.columns, this.tickMicros, {
      choose: (event) => {
        this.selectEvent(event);
      },
      explain: (event) => {
        this.request({ explain: event });
      },
    });
  }

  /** Shows the full explanation of an event, unless the user has since selected another event. */
  explain(event: number, lines: readonly string[]): void {
    if (event === this.highlight?.event) showExplanation(this.view, lines);
  }

  showKeys(keys: KeysResponse): void {
    this.keys.next();
    this.ring.showHoldings(keys.selected);
    const table = JSON.stringify(keys);
    if (table === this.keyTable) return;
    this.keyTable = table;
    showKeys(this.view, keys, (key) => {
      this.isFilteredByUser = true;
      this.selectKey(key);
    });
  }

  showState(inspectedNode: NodeStateResponse): void {
    this.states.next();
    // Ignore the response if a different node is now selected. If no node is selected, still render
    // it, because selecting the same node again would not send a new request.
    if (this.inspectedNode !== undefined && inspectedNode.node !== this.inspectedNode) return;
    this.stateView.show(inspectedNode);
    this.members = inspectedNode.table;
    this.draw();
  }

  /** Requests the internal state of the selected node. */
  private inspect(node: Address | undefined, at: number): void {
    if (node !== this.inspectedNode) {
      this.inspectedNode = node;
      // A view that opens with a node selected must not scroll.
      this.revealsMembers = this.reported !== '';
      findPart(this.view, 'inside').hidden = node === undefined;
      if (node !== undefined) {
        const name = hostNamesOf(this.run.scenario)(node);
        findPart(this.view, 'inside-title').textContent = `State of ${name}`;
        const waiting = element('li', 'muted', 'Replaying the run to this point…');
        if (node !== this.stateView.node)
          findPart(this.view, 'node-state').replaceChildren(waiting);
      }
    }
    if (node !== undefined) this.states.request({ stateOf: node, at });
  }

  /** Selects a key, and hides the events of all others. */
  private selectKey(key: string): void {
    this.filterKeys(key, (each) => each === key);
  }

  /** The selected key is always one that the filter matches, unless it matches none. */
  private filterKeys(text: string, matches = (key: string) => key.includes(text)): void {
    (findPart(this.view, 'key') as HTMLInputElement).value = text;
    this.keyText = text;
    const { keys } = this.outcome.columns;
    this.shownKeys = new Set(keys.flatMap((key, i) => (i > 0 && matches(key) ? [i] : [])));
    const candidates = [
      keys.indexOf(text),
      keys.indexOf(this.ring.settings.key),
      ...this.shownKeys,
    ];
    const selected = candidates.find((key) => this.shownKeys.has(key));
    this.ring.change(selected === undefined ? {} : { key: keys[selected]! });
  }

  /** Selects a key, and changes the filter only if that would hide it. */
  private followKey(key: string): void {
    const index = this.outcome.columns.keys.indexOf(key);
    if (index > 0 && this.keyText !== '' && !this.shownKeys.has(index)) this.selectKey(key);
    else this.ring.change({ key });
  }

  private showChecks(): void {
    const rows = this.outcome.checks.map(
      ({ name, result, isExpectedToFail, text, event, hasFailed }, check) => {
        const choose = () => {
          if (hasFailed) this.request({ explainCheck: check });
          else this.jump(event!, undefined);
        };
        const isLink = hasFailed || event !== undefined;
        const named = isLink ? link(name, choose) : element('span', 'name', name);
        named.classList.add('name');
        const labels = isExpectedToFail === true ? EXPECTED_FAILURE_RESULTS : RESULTS;
        return element(
          'li',
          '',
          element('span', hasFailed ? 'fail' : result, labels[result]),
          element('span', '', named, ` ${text}`),
        );
      },
    );
    findPart(this.view, 'checks').replaceChildren(...rows);
  }

  private addListeners(): void {
    const { signal } = this;
    const on = (name: string, action: () => void) => {
      findPart(this.view, name).addEventListener('click', action);
    };
    on('close', () => {
      this.ring.change({ node: undefined });
      findPart(this.view, 'node-choice').focus();
    });
    on('closer', () => {
      this.player.zoom(1 / ZOOM);
    });
    on('farther', () => {
      this.player.zoom(ZOOM);
    });
    const key = findPart(this.view, 'key') as HTMLInputElement;
    key.parentElement!.hidden = this.outcome.columns.keys.length === 1;
    key.addEventListener('input', () => {
      this.isFilteredByUser = true;
      this.filterKeys(key.value);
    });
    findPart(this.view, 'diagram').addEventListener('click', ({ offsetX, offsetY }) => {
      const event = this.diagram.eventNear(offsetX, offsetY);
      if (event !== undefined) this.selectEvent(event);
    });
    addEventListener('keydown', (event) => this.steps?.onKey(event), { signal, capture: true });
    mountFilterMenu(
      findPart(this.view, 'hosts') as HTMLDetailsElement,
      this.outcome.columns.hosts.map((host) => [host, hostNamesOf(this.run.scenario)(host)]),
      (hidden) => {
        this.hiddenHosts = hidden;
        this.draw();
      },
      signal,
    );
    const types = this.outcome.columns.types.flatMap((name, type) => {
      return name === '' ? [] : [[type, name] as const];
    });
    mountFilterMenu(
      findPart(this.view, 'types') as HTMLDetailsElement,
      types,
      (hidden) => {
        this.hiddenTypes = hidden;
        this.draw();
      },
      signal,
    );
  }

  /** Redraws when the view changes its size, its position or its colors. */
  private watchLayout(): void {
    const { signal, view } = this;
    if (signal.aborted) return;
    const screen = findPart(view, 'screen');
    const drawAll = () => {
      // The ring fills the rest of the window, or a window of its own if it starts further down.
      const top = screen.getBoundingClientRect().top + scrollY;
      screen.style.setProperty('--above', `${top < innerHeight / 2 ? top : 0}px`);
      this.drawFailureRing?.();
      this.timeLine.draw();
      this.nodes = undefined;
      this.draw();
    };
    drawAll();
    addEventListener('resize', drawAll, { signal });
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', drawAll, { signal });
    // A scroll bar changes the width that is left for the grid of beliefs.
    const sizes = new ResizeObserver(() => requestAnimationFrame(drawAll));
    for (const name of ['ring', 'belief-legend', 'failure-panel'])
      sizes.observe(findPart(view, name));
    const visibility = new IntersectionObserver((entries) => {
      for (const { target, isIntersecting } of entries)
        this.unseen[isIntersecting ? 'delete' : 'add'](target);
    });
    for (const name of ['diagram', 'tables']) visibility.observe(findPart(view, name));
    signal.addEventListener('abort', () => {
      sizes.disconnect();
      visibility.disconnect();
    });
  }

  /** Returns a note on why the diagram is empty or incomplete, or '' if none is needed. */
  private describeOmissions(hosts: number): string {
    if (hosts === 0) return 'No nodes are selected.';
    if (this.keyText !== '' && this.shownKeys.size === 0) {
      return `No key contains ${JSON.stringify(this.keyText)}.`;
    }
    const keys = `${formatNumber(this.shownKeys.size)} of ${formatNumber(this.outcome.columns.keys.length - 1)} keys`;
    return [
      this.keyText !== '' && `Showing ${keys}. Clear the filter to see all events.`,
      hosts > HOSTS_MAX &&
        `Showing ${HOSTS_MAX} of ${formatNumber(hosts)} nodes and clients. Use the Nodes menu to select others.`,
    ]
      .filter(Boolean)
      .join(' ');
  }

  /** Returns the hosts that the selected event, node and key concern, most important first. */
  private selectedHosts(): number[] {
    const { node, peer } = this.outcome.columns;
    const hostsOf = (event: number) => [node[event]!, peer[event]!];
    const { event, causes = [], effects = [] } = this.highlight ?? {};
    const hosts = [
      ...(event === undefined ? [] : hostsOf(event)),
      this.ring.settings.node ?? 0,
      ...this.failingNodes,
      ...this.ring.keyNodes,
      ...[...Iterator.from(causes).take(CAUSES_MAX), ...effects].flatMap(hostsOf),
    ];
    return [...new Set(hosts)].filter((host) => host !== 0);
  }

  private isShown(event: number): boolean {
    const { node, kind, kinds, subtype, key } = this.outcome.columns;
    if (this.keyText !== '' && !this.shownKeys.has(key[event]!)) return false;
    if (this.hiddenHosts.has(node[event]!)) return false;
    const isMessage = ['sent', 'delivered', 'lost', 'dropped'].includes(kinds[kind[event]!]!);
    return !isMessage || !this.hiddenTypes.has(subtype[event]!);
  }

  /** Pauses on a message. If only its trail is left, goes back to when it was in flight. */
  private chooseMessage(sent: number): void {
    const { at, end, kind, kinds } = this.outcome.columns;
    const last = end[sent]!;
    const hasArrived = kinds[kind[last]!] === 'delivered' && at[last]! <= this.moment;
    this.player.goTo(hasArrived ? (at[sent]! + at[last]!) / 2 : this.moment);
    this.message = sent;
  }

  private selectEvent(event: number): void {
    this.player.selectAt(this.outcome.columns.at[event]!);
  }

  /**
   * Selects an event and zooms the diagram to include its most recent causes. If the event failed a
   * check, the diagram also includes the events that explain the failure.
   */
  private jump(event: number, cause: FailureCause | undefined): void {
    const { columns } = this.outcome;
    const { causes } = findHighlight(columns, event);
    const first = [...causes].slice(0, CAUSES_SHOWN).at(-1) ?? event;
    const moment = columns.at[event]!;
    const from = Math.min(columns.at[first]!, cause?.from ?? moment);
    const limits = { ticks: this.lengthMax, events: EVENTS_MAX };
    const { middle, length } = fitRange(columns.at, [from, moment], limits);
    this.player.selectAt(moment, length, middle);
  }

  private highlightEvent(event: number): void {
    if (event === this.highlight?.event) return;
    const messages = event === this.cause?.event ? this.cause.messages : undefined;
    const { columns } = this.outcome;
    this.highlight = findHighlight(columns, event, messages);
    this.followKey(columns.keys[columns.key[event]!]!);
    this.steps?.follow(event);
    this.request({ describe: event, effects: this.highlight.effects });
  }

  private clearHighlight(): void {
    this.highlight = undefined;
    // Avoid updating the DOM on every frame during playback.
    if (findPart(this.view, 'event').textContent === HINT) return;
    findPart(this.view, 'event').textContent = HINT;
    findPart(this.view, 'story').replaceChildren();
  }

  /** Schedules a redraw, at most one per animation frame. */
  private draw(): void {
    if (this.isDrawing) return;
    this.isDrawing = true;
    requestAnimationFrame(() => {
      this.isDrawing = false;
      this.drawNow();
    });
  }

  private drawNow(): void {
    if (this.signal.aborted) return;
    const { outcome, moment } = this;
    const { columns } = outcome;
    const index = indexAfter(columns.at, moment);
    this.state.goTo(index);
    // Draw the canvases before updating the DOM. Drawing reads their width, which would force a
    // reflow if the DOM had just changed.
    if (this.needsDrawing('diagram')) this.drawDiagram();
    if (outcome.nodes.length > 0) this.drawNodes(index);
    this.timeLine.mark(moment);
    findPart(this.view, 'shown').classList.toggle('drawn', true);
    const { node, key: selected } = this.ring.settings;
    this.inspect(node, index);
    if (this.steps instanceof TablePanel)
      this.steps.markNode(node === undefined ? node : nodeName(node));
    this.drawMembers();
    this.reportSelection();
    if (outcome.hasPluginState === true)
      this.storeStates.request({
        storeStatesAt: index,
        key: selected,
        nodes: this.selectedHosts(),
      });
    if (outcome.placementRule !== undefined && columns.keys.length > 1)
      this.keys.request({ keysAt: index, text: this.keyText, selected });
  }

  private needsDrawing(part: string): boolean {
    return !this.player.isPlaying || !this.unseen.has(findPart(this.view, part));
  }

  private get selectedMembers(): MemberTable | undefined {
    return this.members?.node === this.ring.settings.node ? this.members : undefined;
  }

  private drawMembers(): void {
    const table = this.selectedMembers;
    this.memberView.draw(table, this.moment);
    if (table === undefined || !this.revealsMembers) return;
    this.revealsMembers = false;
    reveal(findPart(this.view, 'member-card'), findPart(this.view, 'side'));
  }

  private drawDiagram(): void {
    const allowed = new Set(this.outcome.columns.hosts).difference(this.hiddenHosts);
    const ranked = new Set([
      ...this.selectedHosts().filter((host) => allowed.has(host)),
      ...allowed,
    ]);
    const hosts = [...ranked].slice(0, HOSTS_MAX).sort((a, b) => a - b);
    const isShown = (event: number) => this.isShown(event);
    this.diagramZoom.sync(
      this.diagram.draw(this.moment, this.range, { hosts, isShown }, this.highlight),
    );
    findPart(this.view, 'left-out').textContent = this.describeOmissions(allowed.size);
  }

  private drawNodes(index: number): void {
    const { outcome, moment, state } = this;
    const { ticksPerSecond, isPlaying } = this.player;
    const basis = JSON.stringify([state.version, activeFaults(outcome.faults, moment)]);
    const isStale = basis !== this.nodes?.basis;
    const rows = isStale ? nodeRows(outcome, state, moment) : this.nodes!.rows;
    this.nodes = { basis, rows };
    const subject = this.captionAt(index);
    const traffic = {
      moment,
      trailTicks: TRAIL_SECONDS * ticksPerSecond,
      chosen: subject?.narrate,
    };
    this.ring.draw(rows, traffic, this.selectedMembers?.rows);
    this.news.follow(subject, isPlaying);
    const selected = this.ring.settings.node;
    const isListed = rows === this.listed?.rows && selected === this.listed.selected;
    if (isListed || !this.needsDrawing('tables')) return;
    this.listed = { rows, selected };
    showNodes(this.view, rows, outcome, { moment, selected }, (node) => {
      this.ring.change({ node });
      findPart(this.view, 'node-choice').focus();
    });
  }

  private captionAt(index: number): NarrationRequest | undefined {
    const { kind, kinds, end } = this.outcome.columns;
    const selected = this.highlight?.event;
    const message =
      this.message ?? (kinds[kind[selected ?? -1]!] === 'sent' ? selected : undefined);
    if (message !== undefined) return { narrate: message, until: end[message]! };
    const since = this.moment - NEWS_SECONDS * this.player.ticksPerSecond;
    const narrate = this.notable.latest(index, since, selected !== undefined);
    if (narrate === undefined) return undefined;
    return end[narrate]! < 0 ? { narrate } : { narrate, until: index - 1 };
  }
}
