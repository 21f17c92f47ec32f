/** What the debugger and the table of a failure share: one of their rows follows the selected event. */

import { element } from '../ui/dom';

const MOVES: Readonly<Record<string, number>> = {
  ArrowUp: -1,
  ArrowLeft: -1,
  ArrowDown: 1,
  ArrowRight: 1,
};

/** The IDs of a row's first and last event. */
interface Span {
  readonly event: number;
  readonly lastEvent: number;
}

export abstract class StepPanel {
  readonly steps = element('div', 'step-list');
  protected readonly source = element('div', 'step-source');
  readonly root = element('div', 'debugger', this.steps, this.source);
  protected rows: readonly Element[] = [];
  protected selected = 0;

  /** @param onSelect called with the index of a row that the user selects */
  constructor(
    private readonly spans: readonly Span[],
    private readonly onSelect: (row: number) => void,
  ) {}

  /** Takes the arrow keys from the timeline, unless that has the focus or most of the screen. */
  onKey(event: KeyboardEvent): void {
    const move = MOVES[event.key];
    if (move === undefined || event.altKey || event.ctrlKey || event.metaKey) return;
    const isInView = this.root.getBoundingClientRect().bottom > innerHeight / 2;
    if (!isInView || (event.target as Element).closest('.shown') !== null) return;
    event.preventDefault();
    event.stopPropagation();
    let next = this.selected + move;
    while (this.rows[next]?.hasAttribute('hidden') === true) next += move;
    if (next in this.rows) this.select(next);
  }

  /** Shows the row that has the event at this index, if there is one. */
  follow(index: number): void {
    const has = ({ event, lastEvent }: Span) => event <= index + 1 && index < lastEvent;
    const row = has(this.spans[this.selected]!) ? -1 : this.spans.findIndex(has);
    if (row >= 0) this.show(row);
  }

  show(index: number): void {
    this.rows[this.selected]!.classList.remove('selected');
    this.rows[index]!.classList.add('selected');
    this.rows[index]!.removeAttribute('hidden');
    this.selected = index;
    this.showDetails(index);
  }

  protected abstract showDetails(index: number): void;

  protected setRows(rows: readonly Element[]): void {
    this.rows = rows;
    for (const [i, row] of rows.entries()) {
      row.addEventListener('click', () => {
        this.select(i);
      });
    }
  }

  private select(index: number): void {
    this.show(index);
    this.onSelect(index);
  }
}
