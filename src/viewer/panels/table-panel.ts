/** Shows what happened to a failure's key or member on every node, beside the code of the selected row. */

import { pluralize } from '../../common/pluralize';
import { quoteValue } from '../../common/quote-value';
import type { Source } from '../../explain/model/story';
import { element, link, reveal } from '../ui/dom';
import type { ViewerRun } from '../worker/protocol';
import type { SubjectRow, SubjectTable } from '../worker/subject-table';
import { nameOfSite, showSource } from './source';
import { StepPanel } from './step-panel';

export class TablePanel extends StepPanel {
  private readonly links = element('p', 'cited-lines');
  private readonly code = element('div', 'step-source');
  private readonly heads: readonly HTMLElement[];

  /** @param onRow called with the index of the last event of a row that the user selects */
  constructor(
    private readonly table: SubjectTable,
    private readonly run: ViewerRun,
    onRow: (event: number) => void,
    onNode: (name: string) => void,
  ) {
    const { nodes, rows } = table;
    super(rows, (i) => {
      onRow(rows[i]!.lastEvent - 1);
    });
    this.heads = nodes.map((node) => {
      const choose = () => {
        onNode(node);
      };
      return element('th', '', link(node, choose));
    });
    const head = element(
      'tr',
      '',
      element('th', '', 'time'),
      ...this.heads,
      element('th', '', 'what happened'),
    );
    this.setRows(rows.map((row, i) => drawRow(row, rows[i - 1])));
    const parts = [element('thead', '', head), element('tbody', '', ...this.rows)];
    this.steps.append(element('table', 'subject-table', ...parts));
    this.source.append(this.links, this.code);
    this.root.classList.add('tabled');
  }

  /** The table's title and legend. */
  get caption(): HTMLElement {
    const { subject, rows, omitted, omittedNodes } = this.table;
    const title =
      subject.kind === 'key' ? `Key ${quoteValue(subject.name)}` : `${subject.name} in each view`;
    const notes = [
      rows.some(({ cells }) => cells.some(({ isReplica }) => isReplica)) &&
        "* marks a replica in the acting node's view.",
      omittedNodes > 0 && `Left out ${pluralize(omittedNodes, 'node')}.`,
    ].filter(Boolean);
    const distant = rows.filter(({ isNear }) => !isNear).length;
    const more = link(`Show ${pluralize(distant, 'less direct row')}`, () => {
      for (const row of this.rows) row.removeAttribute('hidden');
      more.replaceWith(omitted > 0 ? `Left out ${pluralize(omitted, 'row')}.` : '');
      reveal(this.rows[this.selected]!, this.steps);
    });
    const legend = element('span', 'muted', ` ${notes.join(' ')} `, distant > 0 ? more : '');
    return element('p', 'table-title', element('b', '', title), legend);
  }

  markNode(name: string | undefined): void {
    for (const head of this.heads) head.classList.toggle('selected', head.textContent === name);
  }

  protected showDetails(index: number): void {
    const { rows } = this.table;
    const { sources } = rows[index]!;
    const show = (site: Source | undefined) => {
      showSource(this.code, this.run, site);
    };
    const named = new Map(sources.map((site) => [nameOfSite(site), site]));
    const links = [...named].flatMap(([name, site]) => [
      link(name, show.bind(undefined, site)),
      ' ',
    ]);
    this.links.replaceChildren(...(named.size > 1 ? links : []));
    // A fault has no line, but the code around it should stay in view.
    const [near] = rows.findLast((row, i) => i < index && row.sources.length > 0)?.sources ?? [];
    show(sources[0] ?? (near && { ...near, line: 0 }));
    reveal(this.rows[index]!, this.steps);
  }
}

function drawRow(
  { time, cells, text, isCited, isNear }: SubjectRow,
  before?: SubjectRow,
): HTMLElement {
  const drawn = cells.map(({ text, state, isReplica }, i) => {
    const cell = element(
      'td',
      `cell ${state === 'value' ? '' : 'muted'}`,
      text + (isReplica ? '*' : ''),
    );
    cell.classList.toggle('changed', before !== undefined && before.cells[i]!.text !== text);
    cell.title = text;
    return cell;
  });
  const row = element(
    'tr',
    isCited ? 'cited' : '',
    element('td', 'when', time),
    ...drawn,
    element('td', '', text),
  );
  row.hidden = !isNear;
  return row;
}
