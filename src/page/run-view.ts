/** A finished run on the page, as it was at the player's moment. */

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

/** Events that the diagram shows at first, as far as they come evenly. */
const EVENTS_SHOWN = 120;
/** Causes that it shows of an event that was jumped to. */
const CAUSES_SHOWN = 6;
const ZOOM = 2;
const HINT = 'Choose an event or a message to see what led to it, and what came of it.';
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
  /** What the names of keys have in them that are shown; everything is where it is empty. */
  private keyText = '';
  private shownKeys: ReadonlySet<number> = new Set();
  /** What asks for a drawing at first has it once the state has gone through the run. */
  private isDrawing = true;
  private readonly state: ClusterState;
  private readonly diagram: Diagram;
  private readonly diagramZoom: TimeZoom;
  private readonly timeLine: TimeLine;
  /** Where hosts are on the ring. */
  private places: Places = new Map();
  private readonly keys: Questions<KeysAsked>;
  private readonly states: Questions<StateAsked>;
  private readonly stateView: StateView;
  /** The node whose inside is shown. */
  private inside: Address | undefined;

  /**
   * @param view has a copy of the page's template
   * @param signal ends it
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
    // Each in a task of its own, so that nothing stands still for long.
    setTimeout(() => {
      this.state.goTo(columns.at.length);
      this.isDrawing = false;
      this.draw();
    });
    setTimeout(() => {
      this.timeLine.draw();
    });
  }

  /** Goes to the first failed check or, where there is none, to a moment. */
  begin(moment: number): void {
    const { checks, columns } = this.outcome;
    // Of many hosts the diagram has a part, and so of their events.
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

  /** What the simulator says of the chosen event. */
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

  /** All that `explain` says of an event; by now another may be chosen. */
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
    // By now another may be chosen. Where none is, this one may be chosen again, and is not asked of twice.
    if (this.inside !== undefined && inside.node !== this.inside) return;
    this.stateView.show(inside);
  }

  private chooseNode(node: Address | undefined): void {
    part(this.view, 'inside').hidden = node === undefined;
    if (node !== undefined) {
      const title = part(this.view, 'inside-title');
      title.textContent = `Inside ${nodeName(node)}`;
      // It may be far from where the node was chosen.
      title.focus();
      if (node !== this.inside) {
        const waiting = element('li', 'muted', 'Running again up to there …');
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

  /** Why the diagram does not have everything, where one might wonder. */
  private leftOut(hosts: number): string {
    if (hosts === 0) return 'No node is chosen.';
    if (this.keyText !== '' && this.shownKeys.size === 0) {
      return `No key has ${JSON.stringify(this.keyText)} in its name.`;
    }
    if (hosts <= HOSTS_MAX) return '';
    return `These are ${HOSTS_MAX} of ${figure(hosts)}: choose others under Nodes.`;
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
    this.ask({ tell: event, effects: this.lit.effects });
  }

  private tellNothing(): void {
    this.lit = undefined;
    // Said once, not with each picture of a run that is played.
    if (part(this.view, 'event').textContent === HINT) return;
    part(this.view, 'event').textContent = HINT;
    part(this.view, 'story').replaceChildren();
  }

  /** Draws the moment, once for each picture of the screen. */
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
    // First the drawings, which ask how wide they are: after a change the browser would lay out the page for that.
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
