/** The selected node's table of members, with the time until it suspects and removes each. */

import { pluralize } from '../../common/pluralize';
import { nodeName } from '../../host/base/address';
import { element, findPart } from '../ui/dom';
import { shareOf } from '../ui/time-scale';
import type { MemberRow, MemberTable } from '../worker/member-timers';

/** A longer table scrolls, so the members in trouble come first. */
const ROWS_IN_VIEW = 7;
const ROWS_MAX = 100;

/** A cell's text and class, and the percentage of it that a bar fills. */
type Cell = readonly [text: string, style?: string, percent?: number];

export class MemberTableView {
  /** The cells as last drawn, as JSON. */
  private drawn = '';

  constructor(
    private readonly card: HTMLElement,
    private readonly tickMicros: number | undefined,
  ) {}

  draw(table: MemberTable | undefined, moment: number): void {
    const cells = table && this.cellsOf(table, moment);
    const drawn = JSON.stringify([table?.node, table?.note, cells]);
    if (drawn === this.drawn) return;
    this.drawn = drawn;
    this.card.hidden = table === undefined;
    if (table === undefined) return;
    const [head, ...body] = cells!.map((row, i) =>
      element('tr', '', ...row.map((cell) => drawCell(i === 0 ? 'th' : 'td', cell))),
    );
    const omitted = table.rows.length - body.length;
    const name = `${nodeName(table.node)}'s table`;
    findPart(this.card, 'member-title').textContent =
      omitted > 0 ? `${name}, without ${omitted} more members` : name;
    findPart(this.card, 'member-note').textContent = table.note;
    this.card.querySelector('thead')!.replaceChildren(head!);
    this.card.querySelector('tbody')!.replaceChildren(...body);
  }

  /** Returns the headings, and then the rows. */
  private cellsOf({ node, rows, isLowerBound }: MemberTable, moment: number): Cell[][] {
    const rankOf = ({ member, state, timers }: MemberRow) =>
      rows.length <= ROWS_IN_VIEW
        ? 0
        : 2 * Number(state === 'alive') + Number(!timers && member !== node);
    const shown = rows.toSorted((a, b) => rankOf(a) - rankOf(b) || a.member - b.member);
    // Incarnations matter to the heartbeat protocol only once a member has rejoined.
    const counters = (['heartbeat', 'incarnation'] as const).filter((name) =>
      rows.some((row) => (row[name] ?? 0) > 0 || (name === 'incarnation' && !('heartbeat' in row))),
    );
    const timerCells = ({ member, state, timers }: MemberRow): Cell[] => {
      if (member === node) return [['itself', 'muted'], ['']];
      if (state === 'removed') return [[''], ['removed', 'is-removed']];
      const countdown = (end: 'suspectAt' | 'removeAt'): Cell => {
        if (timers === undefined) return ['–', 'muted'];
        const left = this.format(Math.max(0, timers[end] - moment));
        const percent = Math.round(100 * shareOf(moment, timers.since, timers[end]));
        return [
          isLowerBound ? `≥ ${left}` : left,
          `timer ${end === 'removeAt' ? 'final' : ''}`,
          percent,
        ];
      };
      const suspicion =
        state === 'alive' ? countdown('suspectAt') : (['suspected', 'is-suspected'] as const);
      return [suspicion, countdown('removeAt')];
    };
    return [
      ['node', ...counters, 'suspect in', 'remove in'].map((text): Cell => [text]),
      ...shown
        .slice(0, ROWS_MAX)
        .map((row): Cell[] => [
          [nodeName(row.member)],
          ...counters.map((name): Cell => [String(row[name])]),
          ...timerCells(row),
        ]),
    ];
  }

  private format(ticks: number): string {
    if (this.tickMicros === undefined) return pluralize(Math.ceil(ticks), 'tick');
    return `${((ticks * this.tickMicros) / 1e6).toFixed(1)} s`;
  }
}

function drawCell(tag: 'th' | 'td', [text, style = '', percent]: Cell): HTMLElement {
  const cell = element(tag, style, text);
  if (percent !== undefined) cell.style.backgroundSize = `${percent}% 100%`;
  return cell;
}
