/** Renders a finished run at the player's current time and handles input on its panels. */

import { type Address, isClient, nodeName } from '../node/address';
import { choices } from './choices';
import { ClusterState } from './cluster-state';
import { placeAfter } from './columns';
import { Diagram, EVENTS_MAX, HOSTS_MAX } from './diagram';
import { element, link, part } from './elements';
import { fitRange } from './fit-range';
import { type Lit, litBy } from './lit';
import { nodeRows, showNodes } from './node-table';
import { type Follower, LEAST_TICKS, type Player, type Stretch } from './player';
import { Questions } from './questions';
import { figure } from './in-words';
import { drawRing, hostNear, type Places } from './ring-drawing';
import { showKeys } from './key-table';
import type { KeysShown } from './key-holdings';
import { StateView } from './state-view';
import type {
  FailureCause,
  KeysAsked,
  NodeStateShown,
  StateAsked,
  Outcome,
  ShownCheck,
  ShownRun,
  Story,
  ToSimulator,
} from './shown-run';
import { showExplained, showStory } from './story-view';
import { TimeLine } from './time-line';
import { TimeZoom } from './time-zoom';

/** Approximate number of events in the initial diagram, assuming that they are evenly spaced. */
const EVENTS_SHOWN = 120;
/** Number of causes that the diagram zooms to when it jumps to an event. */
const CAUSES_SHOWN = 6;
const ZOOM = 2;
const HINT = 'Click an event or a message to see its causes and effects.';
const RESULTS: Readonly<Record<ShownCheck['result'], string>> = {
  good: 'passed',
  short: 'failed',
  unknown: 'undecided',
};
const EXPECTED_FAILURE_RESULTS: typeof RESULTS = {
  good: 'failed as expected',
  short: 'passed unexpectedly',
  unknown: 'undecided',
};

export class RunView implements Follower {
  readonly durationTicks: number;
  readonly lengthMax: number;
  private readonly tickMicros: number | undefined;
  private moment = 0;
  private lit: Lit | undefined;
  private seen: Stretch = { middle: 0, length: 1 };
  private hiddenHosts: ReadonlySet<number> = new Set();
  private hiddenTypes: ReadonlySet<number> = new Set();
  /** Only keys that contain this text are shown. An empty string disables the filter. */
  private keyText = '';
  private shownKeys: ReadonlySet<number> = new Set();
  /** Starts true to defer drawing until `ClusterState` has made its first pass over the run. */
  private isDrawing = true;
  private readonly state: ClusterState;
  private readonly diagram: Diagram;
  private readonly diagramZoom: TimeZoom;
  private readonly timeLine: TimeLine;
  /** Positions of the nodes and clients on the ring canvas, for hit testing. */
  private places: Places = new Map();
  private readonly keys: Questions<KeysAsked>;
  private readonly states: Questions<StateAsked>;
  private readonly stateView: StateView;
  /** The node whose internal state is displayed. */
  private inside: Address | undefined;

  /**
   * @param view an instance of the `run-view` template
   * @param signal removes the global event listeners when aborted
   */
  constructor(
    private readonly view: HTMLElement,
    run: ShownRun,
    private readonly outcome: Outcome,
    private readonly ask: (what: ToSimulator) => void,
    private readonly player: Player,
    private readonly signal: AbortSignal,
  ) {
    this.keys = new Questions<KeysAsked>(ask);
    this.states = new Questions<StateAsked>(ask);
    this.stateView = new StateView(view);
    const { columns } = outcome;
    const { cluster, durationTicks } = run.scenario;
    this.state = new ClusterState(columns, cluster.nodes);
    this.timeLine = new TimeLine(part(view, 'time-line') as HTMLCanvasElement, run, outcome);
    const diagram = part(view, 'diagram') as HTMLCanvasElement;
    this.diagram = new Diagram(diagram, columns, run.scenario);
    this.durationTicks = durationTicks;
    this.tickMicros = run.scenario.tickMicros;
    this.lengthMax = durationTicks * Math.min(1, EVENTS_MAX / columns.at.length);
    const lengths = [LEAST_TICKS, this.lengthMax] as const;
    this.diagramZoom = new TimeZoom(diagram, durationTicks, lengths, (seen) => {
      player.look(seen);
    });
    this.showChecks();
    this.listen();
    // Run the two slow steps as separate tasks to keep the page responsive.
    setTimeout(() => {
      this.state.goTo(columns.at.length);
      this.isDrawing = false;
      this.draw();
    });
    setTimeout(() => {
      this.timeLine.draw();
    });
  }

  /** Jumps to the first failed check, or to the given time if no check failed. */
  begin(moment: number): void {
    const { checks, columns } = this.outcome;
    // The diagram draws at most HOSTS_MAX hosts, so a large cluster needs a longer range.
    const events = EVENTS_SHOWN * Math.max(1, columns.hosts.length / HOSTS_MAX);
    this.player.begin([this], (this.durationTicks * events) / columns.at.length);
    // Unexpected failures are sorted before expected ones.
    const failed = checks.find(({ cause }) => cause !== undefined);
    if (failed === undefined) this.player.goTo(moment);
    else this.jump(failed.event!, failed.cause);
  }

  show(moment: number, seen: Stretch, isChosen: boolean): void {
    this.moment = Math.min(moment, this.durationTicks);
    this.seen = seen;
    const { at } = this.outcome.columns;
    const event = placeAfter(at, moment) - 1;
    if (isChosen && at[event] === moment) this.tellOf(event);
    else this.tellNothing();
    this.draw();
  }

  next(by: 1 | -1): number | undefined {
    const { at } = this.outcome.columns;
    const next = placeAfter(at, this.moment);
    let event = by === 1 ? next : (this.lit?.event ?? next) - 1;
    while (event >= 0 && event < at.length && !this.isShown(event)) event += by;
    return at[event];
  }

  /** Shows the worker's description of an event, unless the selection has changed since. */
  tell(story: Story): void {
    if (story.event !== this.lit?.event) return;
    showStory(this.view, story, this.outcome.columns, this.tickMicros, {
      choose: (event) => {
        this.choose(event);
      },
      explain: (event) => {
        this.ask({ explain: event });
      },
    });
  }

  /** Shows the full explanation of an event, unless the selection has changed since. */
  explain(event: number, lines: readonly string[]): void {
    if (event === this.lit?.event) showExplained(this.view, lines);
  }

  showKeys(keys: KeysShown): void {
    this.keys.next();
    showKeys(this.view, keys, (key) => {
      this.chooseKeys(key);
    });
  }

  showState(inside: NodeStateShown): void {
    this.states.next();
    // Ignore the response if a different node is now selected. Keep it if the panel is closed:
    // reopening the same node would not repeat the request.
    if (this.inside !== undefined && inside.node !== this.inside) return;
    this.stateView.show(inside);
  }

  private chooseNode(node: Address | undefined): void {
    part(this.view, 'inside').hidden = node === undefined;
    if (node !== undefined) {
      const title = part(this.view, 'inside-title');
      title.textContent = `State of ${nodeName(node)}`;
      // Focusing scrolls the panel into view; it may be far from the clicked node.
      title.focus();
      if (node !== this.inside) {
        const waiting = element('li', 'muted', 'Replaying the run to this point…');
        part(this.view, 'node-state').replaceChildren(waiting);
      }
    }
    this.inside = node;
    this.draw();
  }

  private chooseKeys(text: string): void {
    (part(this.view, 'key') as HTMLInputElement).value = text;
    this.keyText = text;
    const { keys } = this.outcome.columns;
    this.shownKeys = new Set(keys.flatMap((key, i) => (i > 0 && key.includes(text) ? [i] : [])));
    this.draw();
  }

  private showChecks(): void {
    const rows = this.outcome.checks.map(
      ({ name, result, isExpectedToFail, text, event, cause }) => {
        const jump = () => {
          this.jump(event!, cause);
        };
        const named = event === undefined ? element('span', 'name', name) : link(name, jump);
        named.classList.add('name');
        const labels = isExpectedToFail === true ? EXPECTED_FAILURE_RESULTS : RESULTS;
        return element(
          'li',
          '',
          element('span', result, labels[result]),
          element('span', '', named, ` ${text}`),
        );
      },
    );
    part(this.view, 'checks').replaceChildren(...rows);
  }

  private listen(): void {
    const { signal } = this;
    const on = (name: string, action: () => void) => {
      part(this.view, name).addEventListener('click', action);
    };
    on('close', () => {
      this.chooseNode(undefined);
    });
    on('closer', () => {
      this.player.zoom(1 / ZOOM);
    });
    on('farther', () => {
      this.player.zoom(ZOOM);
    });
    const key = part(this.view, 'key') as HTMLInputElement;
    key.hidden = this.outcome.columns.keys.length === 1;
    key.addEventListener('input', () => {
      this.chooseKeys(key.value);
    });
    part(this.view, 'time-line').addEventListener('click', ({ offsetX }) => {
      this.player.goTo(this.timeLine.momentAt(offsetX));
    });
    part(this.view, 'ring').addEventListener('click', ({ offsetX, offsetY }) => {
      const node = hostNear(this.places, offsetX, offsetY);
      if (node !== undefined) this.chooseNode(node);
    });
    part(this.view, 'diagram').addEventListener('click', ({ offsetX, offsetY }) => {
      const event = this.diagram.eventNear(offsetX, offsetY);
      if (event !== undefined) this.choose(event);
    });
    const drawAll = () => {
      this.timeLine.draw();
      this.draw();
    };
    addEventListener('resize', drawAll, { signal });
    const colours = matchMedia('(prefers-color-scheme: dark)');
    colours.addEventListener('change', drawAll, { signal });
    choices(
      part(this.view, 'hosts') as HTMLDetailsElement,
      this.outcome.columns.hosts.map((host) => [host, nodeName(host)]),
      (hidden) => {
        this.hiddenHosts = hidden;
        this.draw();
      },
      signal,
    );
    const types = this.outcome.columns.types.flatMap((name, type) => {
      return name === '' ? [] : [[type, name] as const];
    });
    choices(
      part(this.view, 'types') as HTMLDetailsElement,
      types,
      (hidden) => {
        this.hiddenTypes = hidden;
        this.draw();
      },
      signal,
    );
  }

  /** Returns a note on why the diagram is empty or incomplete, or '' if none is needed. */
  private leftOut(hosts: number): string {
    if (hosts === 0) return 'No nodes are selected.';
    if (this.keyText !== '' && this.shownKeys.size === 0) {
      return `No key contains ${JSON.stringify(this.keyText)}.`;
    }
    if (hosts <= HOSTS_MAX) return '';
    return `Showing ${HOSTS_MAX} of ${figure(hosts)} nodes and clients. Use the Nodes menu to select others.`;
  }

  private isShown(event: number): boolean {
    const { node, kind, kinds, word, key } = this.outcome.columns;
    if (this.keyText !== '' && !this.shownKeys.has(key[event]!)) return false;
    if (this.hiddenHosts.has(node[event]!)) return false;
    const isMessage = ['sent', 'delivered', 'lost', 'dropped'].includes(kinds[kind[event]!]!);
    return !isMessage || !this.hiddenTypes.has(word[event]!);
  }

  private choose(event: number): void {
    this.player.choose(this.outcome.columns.at[event]!);
  }

  /** Selects an event and zooms to its nearest causes, or to the whole cause of a failure. */
  private jump(event: number, cause: FailureCause | undefined): void {
    const { columns } = this.outcome;
    const { causes } = litBy(columns, event);
    const first = [...causes].slice(0, CAUSES_SHOWN).at(-1) ?? event;
    const moment = columns.at[event]!;
    const from = Math.min(columns.at[first]!, cause?.from ?? moment);
    const limits = { ticks: this.lengthMax, events: EVENTS_MAX };
    const { middle, length } = fitRange(columns.at, [from, moment], limits);
    this.player.choose(moment, length, middle);
  }

  private tellOf(event: number): void {
    if (event === this.lit?.event) return;
    const { checks, columns } = this.outcome;
    const failed = checks.find((check) => check.event === event && check.cause !== undefined);
    this.lit = litBy(columns, event, failed?.cause?.messages);
    this.ask({ describe: event, effects: this.lit.effects });
  }

  private tellNothing(): void {
    this.lit = undefined;
    // Avoid updating the DOM on every frame during playback.
    if (part(this.view, 'event').textContent === HINT) return;
    part(this.view, 'event').textContent = HINT;
    part(this.view, 'story').replaceChildren();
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
    const { outcome, moment } = this;
    const { columns } = outcome;
    const place = placeAfter(columns.at, moment);
    this.state.goTo(place);
    const rows = nodeRows(outcome, this.state, moment);
    // Draw the canvases first. They read their width, which would force a reflow after a DOM
    // update.
    const ring = part(this.view, 'ring') as HTMLCanvasElement;
    this.places = drawRing(
      ring,
      rows,
      this.outcome.columns.hosts.filter(isClient),
      columns,
      moment,
      place,
    );
    const hosts = this.outcome.columns.hosts.filter((host) => !this.hiddenHosts.has(host));
    part(this.view, 'left-out').textContent = this.leftOut(hosts.length);
    const isShown = (event: number) => this.isShown(event);
    this.diagramZoom.follow(this.diagram.draw(moment, this.seen, { hosts, isShown }, this.lit));
    part(this.view, 'marker').style.setProperty('--at', String(moment / this.durationTicks));
    showNodes(this.view, rows, outcome, moment, (node) => {
      this.chooseNode(node);
    });
    if (this.inside !== undefined) this.states.ask({ stateOf: this.inside, at: place });
    if (columns.keys.length > 1) this.keys.ask({ keysAt: place, text: this.keyText });
  }
}
