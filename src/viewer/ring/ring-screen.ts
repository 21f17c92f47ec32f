/** The ring, the grid of beliefs and the selected key, with the controls that choose what they show. */

import { bisectLeft } from 'd3-array';
import { type Address, nodeName } from '../../host/base/address';
import { hostNamesOf } from '../../scenario/model/machines';
import { addressesOf, type Scenario } from '../../scenario/model/scenario';
import type { ClusterState } from '../data/cluster-state';
import { indexAfter } from '../data/event-columns';
import { element, findPart, svg } from '../ui/dom';
import { formatNumber } from '../ui/format';
import type { KeyRow } from '../worker/key-holdings';
import type { MemberRow } from '../worker/member-timers';
import type { MessageClass } from '../worker/message-classes';
import type { PlacedNode, ViewerOutcome } from '../worker/protocol';
import { BeliefGrid, GRID_NODES_MAX, type GridNode } from './belief-grid';
import { keyCardItems } from './key-card';
import { shorten } from './key-marks';
import { magnify } from './magnifier';
import { LOST_SHAPE, MESSAGE_STYLES, type Traffic } from './messages';
import type { RingNode } from './node-marks';
import { pluginScene, RingPicture, type RingScene } from './ring-picture';
import { describePointers, pointersOf } from './ring-pointers';
import { KEYS_MAX, SceneComposer, type Selection } from './ring-scene';

export interface RingSettings extends Selection {
  readonly hiddenMessages: readonly MessageClass[];
}

const KEY_CHARACTERS_MAX = 40;

export class RingScreen {
  private current: RingSettings;
  private holdings: KeyRow | undefined;
  private placed: readonly PlacedNode[] | undefined;
  /** What the parts that do not move were last drawn from. */
  private drawn: readonly unknown[] = [];
  private scene: RingScene | undefined;
  private readonly composer: SceneComposer;
  private readonly picture: RingPicture;
  private readonly grid: BeliefGrid;
  /** The index of the first event of each key that the ring can show. */
  private readonly firstUses: number[] = [];

  /**
   * @param onChange called when the screen needs to be drawn again
   * @param onKey called with a key that the user has chosen
   * @param onMessage called with the `sent` event of a message that the user has clicked
   */
  constructor(
    private readonly view: HTMLElement,
    scenario: Scenario,
    private readonly outcome: ViewerOutcome,
    private readonly state: ClusterState,
    private readonly onChange: () => void,
    private readonly onKey: (key: string) => void,
    private readonly onMessage: (sent: number) => void,
  ) {
    const { columns, placementRule } = outcome;
    const { cluster } = scenario;
    this.composer = new SceneComposer(cluster, columns, state, placementRule);
    this.picture = new RingPicture(findPart(view, 'ring'));
    this.grid = new BeliefGrid(findPart(view, 'beliefs') as HTMLCanvasElement, state);
    for (let i = 0; i < columns.key.length && this.firstUses.length < KEYS_MAX; i++)
      if (columns.key[i]! > this.firstUses.length) this.firstUses.push(i);
    const keys = columns.keys.slice(1, 1 + KEYS_MAX);
    this.current = {
      node: undefined,
      key: keys[0] ?? '',
      viewpoint: undefined,
      hiddenMessages: [],
    };
    const nodes = addressesOf(cluster);
    const hosts = [...new Set([...nodes, ...columns.hosts])];
    const nameOf = hostNamesOf(scenario);
    this.menu('node-choice').append(...hosts.map((host) => new Option(nameOf(host), String(host))));
    this.menu('viewpoint').append(...nodes.map((node) => new Option(nodeName(node), String(node))));
    this.menu('key-choice').append(...keys.map(optionOfKey));
    this.menu('key-choice').parentElement!.hidden = keys.length === 0;
    findPart(view, 'grid-note').textContent =
      nodes.length > GRID_NODES_MAX
        ? `${GRID_NODES_MAX} of ${formatNumber(nodes.length)} nodes`
        : '';
    // Without a failure detector, the nodes have no beliefs about each other.
    const hasBeliefs = columns.kind.some((code, i) => {
      const kind = columns.kinds[code];
      return kind === 'knewAll' || (kind === 'joined' && columns.peer[i] !== columns.node[i]);
    });
    findPart(view, 'belief-card').hidden = this.menu('viewpoint').parentElement!.hidden =
      !hasBeliefs;
    this.showLegend();
    this.addListeners();
  }

  get settings(): RingSettings {
    return this.current;
  }

  /** Ignores a key that the run does not use, and selects no node if it has no such node. */
  change(changes: Partial<RingSettings>): void {
    const { node, key, viewpoint, hiddenMessages } = { ...this.current, ...changes };
    const keyMenu = this.menu('key-choice');
    const isKnown = this.outcome.columns.keys.indexOf(key) > 0;
    if (isKnown && ![...keyMenu.options].some(({ value }) => value === key))
      keyMenu.append(optionOfKey(key));
    if (isKnown) keyMenu.value = key;
    const choose = (name: string, host: Address | undefined) => {
      const menu = this.menu(name);
      menu.value = String(host ?? '');
      if (menu.selectedIndex < 0) menu.value = '';
      return addressIn(menu);
    };
    this.current = {
      node: choose('node-choice', node),
      viewpoint: choose('viewpoint', viewpoint),
      key: keyMenu.value,
      hiddenMessages,
    };
    for (const box of findPart(this.view, 'traffic').querySelectorAll('input'))
      box.checked = !hiddenMessages.includes(box.value as MessageClass);
    this.onChange();
  }

  /** The nodes that store the selected key, or should. */
  get keyNodes(): readonly Address[] {
    return this.holdings?.holdings.flatMap(({ nodes }) => nodes) ?? [];
  }

  showHoldings(holdings: KeyRow | undefined): void {
    if (JSON.stringify(holdings) === JSON.stringify(this.holdings)) return;
    this.holdings = holdings;
    this.onChange();
  }

  showPluginRing(placed: readonly PlacedNode[]): void {
    this.placed = placed;
    findPart(this.view, 'pointers').textContent = describePointers(pointersOf(placed));
    this.onChange();
  }

  /** @param rows the same array as before, unless a node or a belief has changed */
  draw(
    rows: readonly (RingNode & GridNode)[],
    traffic: Omit<Traffic, 'columns' | 'classes'>,
    timers: readonly MemberRow[] | undefined,
  ): void {
    const { columns, messageClasses } = this.outcome;
    const { current, drawn } = this;
    const keyCount = bisectLeft(this.firstUses, indexAfter(columns.at, traffic.moment));
    const inputs = [rows, current, this.holdings, this.placed, keyCount];
    this.drawn = inputs;
    if (rows !== drawn[0] || current !== drawn[1])
      this.grid.draw(rows, current.viewpoint ?? current.node);
    const isStale = inputs.some((input, i) => input !== drawn[i]);
    if (isStale) this.scene = this.compose(rows, keyCount);
    const classes = messageClasses.map((name) =>
      current.hiddenMessages.includes(name) ? undefined : name,
    );
    this.picture.draw(this.scene!, { ...traffic, columns, classes }, timers);
  }

  private compose(rows: readonly RingNode[], keyCount: number): RingScene {
    const { view, current, placed } = this;
    const row = this.holdings?.key === current.key ? this.holdings : undefined;
    const { scene, placement, note } = this.composer.compose(rows, current, keyCount, row);
    findPart(view, 'ring-note').textContent = note;
    findPart(view, 'key-card').hidden = placement === undefined;
    if (placement !== undefined) {
      const { walk, replicas } = placement;
      const subject = walk !== undefined || replicas.length > 0 ? 'Replicas' : 'Copies';
      findPart(view, 'key-title').textContent =
        `${subject} of ${shorten(current.key, KEY_CHARACTERS_MAX)}`;
      findPart(view, 'key-aside').textContent = walk ? 'token' : '';
      findPart(view, 'magnifier').replaceChildren(...(walk ? magnify(scene.ring!, walk) : []));
      findPart(view, 'token-walk').replaceChildren(...keyCardItems(placement, this.state));
    }
    if (placed === undefined) return scene;
    return { ...pluginScene(scene.nodes, placed), clients: scene.clients, selected: current.node };
  }

  private menu(name: string): HTMLSelectElement {
    return findPart(this.view, name) as HTMLSelectElement;
  }

  private showLegend(): void {
    const { columns, messageClasses } = this.outcome;
    const icon = (d: string, style: string) =>
      svg('svg', { viewBox: '-8 -8 16 16', 'aria-hidden': 'true' }, svg('path', { d, style }));
    const used = messageClasses.filter((_, type) => columns.types[type] !== '');
    const boxes = Object.entries(MESSAGE_STYLES).flatMap(([name, { color, shape }]) => {
      if (!used.includes(name as MessageClass)) return [];
      const box = Object.assign(element('input', ''), {
        type: 'checkbox',
        value: name,
        checked: true,
      });
      return element('label', '', box, icon(shape, `fill: var(--${color})`), name);
    });
    const lost = element(
      'span',
      'lost',
      icon(LOST_SHAPE, 'stroke: var(--bad); stroke-width: 2'),
      'lost',
    );
    findPart(this.view, 'traffic').replaceChildren(...boxes, lost);
  }

  private addListeners(): void {
    const { view } = this;
    const onChoice = (name: string, read: (menu: HTMLSelectElement) => Partial<RingSettings>) => {
      this.menu(name).addEventListener('change', () => {
        this.change(read(this.menu(name)));
      });
    };
    onChoice('node-choice', (menu) => ({ node: addressIn(menu) }));
    onChoice('viewpoint', (menu) => ({ viewpoint: addressIn(menu) }));
    this.menu('key-choice').addEventListener('change', () => {
      this.onKey(this.menu('key-choice').value);
    });
    const traffic = findPart(view, 'traffic');
    traffic.addEventListener('change', () => {
      const boxes = traffic.querySelectorAll<HTMLInputElement>('input:not(:checked)');
      this.change({ hiddenMessages: Array.from(boxes, ({ value }) => value as MessageClass) });
    });
    const ring = findPart(view, 'ring');
    ring.addEventListener('click', ({ clientX, clientY, target }) => {
      const { left, top } = ring.getBoundingClientRect();
      const key = (target as Element).closest<SVGElement>('[data-names]')?.dataset['names'];
      const found =
        key !== undefined ? { key } : this.picture.find({ x: clientX - left, y: clientY - top });
      if ('message' in found) this.onMessage(found.message);
      else if ('key' in found) this.onKey(found.key);
      else this.change(found);
    });
    findPart(view, 'beliefs').addEventListener('click', ({ offsetY }) => {
      const observer = this.grid.observerAt(offsetY);
      this.change({ viewpoint: observer === this.current.viewpoint ? undefined : observer });
    });
  }
}

function optionOfKey(key: string): HTMLOptionElement {
  return new Option(shorten(key, KEY_CHARACTERS_MAX), key);
}

function addressIn({ value }: HTMLSelectElement): Address | undefined {
  return value === '' ? undefined : Number(value);
}
