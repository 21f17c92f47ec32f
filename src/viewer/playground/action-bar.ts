/** The buttons beside the ring, which act on the run at its current time. */

import { type Address, allNodes, nodeName } from '../../host/base/address';
import { ClusterState } from '../data/cluster-state';
import { indexAfter } from '../data/event-columns';
import { byId, isEnter } from '../ui/dom';
import { type Action, type Cut, cutsOf, type TimedAction, whyNoOperations } from './action';
import type { FinishedRun } from './latest-run';

type NodeAction = Extract<Action, { node: Address }>['kind'];

const LABELS: Readonly<Record<NodeAction, string>> = {
  crash: 'Crash',
  start: 'Restart',
  restart: 'Restart',
  pause: 'Pause',
  resume: 'Resume',
  cut: 'Cut off',
  reconnect: 'Reconnect',
};

export class ActionBar {
  private readonly bar = byId('action-bar');
  private readonly nodeButtons = [...byId('node-actions').querySelectorAll('button')];
  private readonly key = byId('action-key') as HTMLTextAreaElement;
  private readonly value = byId('action-value') as HTMLTextAreaElement;
  private readonly through = byId('action-through') as HTMLSelectElement;
  private readonly note = byId('action-note');
  /** Undefined while the run does not match the text. */
  private run: FinishedRun | undefined;
  private selectedKey = '';
  /** The control that had the focus when the bar's run became outdated. */
  private focused: HTMLElement | undefined;

  constructor(private readonly onAction: (action: TimedAction) => void) {
    for (const [i, button] of this.nodeButtons.entries())
      button.addEventListener('click', () => {
        this.actOnNode(i);
      });
    byId('action-add').addEventListener('click', () => {
      this.act({ kind: 'add' });
    });
    this.bindOperation('read', this.key);
    this.bindOperation('put', this.value);
  }

  /** Makes the controls match the run and its selection, or wait if there is no current run. */
  show(run: FinishedRun | undefined): void {
    this.run = run;
    for (const button of this.bar.querySelectorAll('button:not(#undo)'))
      button.ariaDisabled = String(run === undefined);
    if (run === undefined) return;
    if (this.bar.parentElement !== run.actions) this.moveTo(run);
    const { node, nodeState, key } = run.state()!;
    if (key !== this.selectedKey && key !== '') this.key.value = key;
    this.selectedKey = key;
    byId('action-node').textContent = node === undefined ? 'Click a node' : nodeName(node);
    const isRunning = nodeState === 'up' || nodeState === 'paused';
    for (const [i, kind] of nodeActionsOf(run).entries()) {
      const button = this.nodeButtons[i]!;
      const isFirstStart = kind === 'start' && nodeState === 'not started';
      button.textContent = isFirstStart ? 'Start' : LABELS[kind];
      button.ariaDisabled = String(
        node === undefined || (!isRunning && (kind === 'crash' || kind === 'pause')),
      );
    }
  }

  /** Call this before the bar's run is replaced, which takes the focus away. */
  rememberFocus(): void {
    const { activeElement } = document;
    if (this.bar.closest('[inert]') === null)
      this.focused = this.bar.contains(activeElement) ? (activeElement as HTMLElement) : undefined;
  }

  say(text: string, isProblem = false): void {
    this.note.textContent = text;
    this.note.classList.toggle('fail', isProblem);
  }

  private moveTo({ actions, scenario }: FinishedRun): void {
    actions.append(this.bar);
    const { value, options } = this.through;
    const nodes = allNodes(scenario.cluster.nodes);
    const named = nodes.map((node) => new Option(`via ${nodeName(node)}`, String(node)));
    this.through.replaceChildren(options[0]!, ...named);
    this.through.value = Number(value) <= nodes.length ? value : '';
    if (document.activeElement === document.body) this.focused?.focus({ preventScroll: true });
  }

  private actOnNode(index: number): void {
    if (this.nodeButtons[index]!.ariaDisabled === 'true') return;
    this.act({ kind: nodeActionsOf(this.run!)[index]!, node: this.run!.state()!.node! });
  }

  /** Runs an operation on a click of its button, or on Enter in `field`. */
  private bindOperation(kind: 'put' | 'read', field: HTMLElement): void {
    const operate = () => {
      if (this.run === undefined) return;
      const key = this.key.value;
      const problem = whyNoOperations(this.run.scenario) ?? (key === '' && 'Type a key first.');
      if (problem !== false) this.say(problem, true);
      else {
        const coordinator = Number(this.through.value) || healthyNodeOf(this.run);
        this.act({ kind, key, value: this.value.value, coordinator });
      }
    };
    byId(`action-${kind}`).addEventListener('click', operate);
    field.addEventListener('keydown', (event) => {
      if (!isEnter(event) || event.shiftKey) return;
      event.preventDefault();
      operate();
    });
  }

  private act(action: Action): void {
    const { run } = this;
    if (run !== undefined) this.onAction({ ...action, at: tickOf(run), cuts: remainingCuts(run) });
  }
}

/** The next tick, because some events of the current one are already shown. */
function tickOf(run: FinishedRun): number {
  return Math.floor(run.state()!.moment) + 1;
}

/** Returns the action of each button for the selected node. */
function nodeActionsOf(run: FinishedRun): NodeAction[] {
  const { node, nodeState } = run.state()!;
  const isDown = nodeState === 'down' || nodeState === 'not started';
  const isCut = node !== undefined && cutsOf(node, remainingCuts(run), tickOf(run)).length > 0;
  return [
    'crash',
    isDown ? 'start' : 'restart',
    nodeState === 'paused' ? 'resume' : 'pause',
    isCut ? 'reconnect' : 'cut',
  ];
}

function remainingCuts({ outcome, scenario, state }: FinishedRun): Cut[] {
  // A partition that lasts until the end is still in effect there.
  const moment = Math.min(state()!.moment, scenario.durationTicks - 1);
  return outcome.faults.flatMap(({ id, sides, oneWay, from, to }) =>
    sides !== undefined && moment < to ? { id: id!, sides, oneWay, from, to } : [],
  );
}

/** Returns a node that can serve a request, if nodes coordinate requests. A random one may be paused. */
function healthyNodeOf(run: FinishedRun): Address | undefined {
  const { nodes, coordinator = 'node' } = run.scenario.cluster;
  if (coordinator !== 'node') return undefined;
  const { columns } = run.outcome;
  const cluster = new ClusterState(columns, nodes);
  cluster.goTo(indexAfter(columns.at, run.state()!.moment));
  const cuts = remainingCuts(run);
  return allNodes(nodes).find(
    (node) => cluster.stateOf(node) === 'up' && cutsOf(node, cuts, tickOf(run)).length === 0,
  );
}
