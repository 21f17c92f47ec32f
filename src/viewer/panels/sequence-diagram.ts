/** Draws the sequence diagram of a failure, with its legend. */

import { element } from '../ui/dom';
import type { Sequence, SequenceArrow, SequenceRow } from '../worker/protocol';

/** The legend's entries, by the class of the sample that illustrates each. */
const LEGEND: Readonly<Record<string, string>> = {
  arrived: 'message',
  pending: 'still in flight',
  lost: 'never arrives',
  failure: 'the failure',
  custom: 'store event',
  fault: 'fault active',
  down: 'node down',
  paused: 'node paused',
};

const APP_LEGEND = {
  arrived: 'call, with its reply',
  fault: 'fault',
  down: 'process down',
  paused: 'process paused',
};

/** @param choose called with the index of the event of a clicked row */
export function drawSequence(sequence: Sequence, choose: (event: number) => void): HTMLElement[] {
  const { lanes, titles, rows, bands, omitted } = sequence;
  const lifelines = lanes.map((name, lane) => {
    const title = titles?.[lane] ?? (name.startsWith('c') ? `client ${name}` : name);
    return place(element('div', 'lifeline', element('b', '', title)), { lane });
  });
  const shaded = bands.map(({ kind, node, from, to }) => {
    const lane = node === undefined ? {} : { lane: lanes.indexOf(node) };
    return place(element('div', `band ${kind}`), { from, to, ...lane });
  });
  const steps = rows.map((row, i) => {
    const step = drawRow(row, lanes, row.time !== rows[i - 1]?.time);
    step.addEventListener('click', () => {
      choose(row.notes[0]?.event ?? row.event);
    });
    return step;
  });
  const chart = element('div', 'chart', ...shaded, ...lifelines, ...steps);
  const used = [
    ...rows.flatMap(({ arrow, notes, banner }) => [
      arrow?.fate,
      banner?.tone,
      ...notes.map(({ tone }) => tone),
    ]),
    ...bands.map(({ kind }) => kind),
  ];
  const entries = Object.entries({ ...LEGEND, ...(titles && APP_LEGEND) })
    .filter(([name]) => used.some((each) => each === name))
    .map(([name, text]) => element('li', '', element('i', `sample ${name}`), text));
  const rest =
    omitted === 0
      ? ''
      : ` ${omitted} less relevant step${omitted === 1 ? ' is' : 's are'} omitted.`;
  return [
    place(element('div', 'sequence', chart), { lanes: lanes.length, rows: rows.length }),
    element('ul', 'legend', ...entries),
    element(
      'p',
      'muted',
      `Steps run downward, not to scale. Click one to see it on the timeline.${rest}`,
    ),
  ];
}

function drawRow(row: SequenceRow, lanes: readonly string[], hasTime: boolean): HTMLElement {
  const { time, arrow, notes, banner, text } = row;
  const step = element('button', 'step', element('time', '', hasTime ? time : ''));
  step.type = 'button';
  step.title = [...new Set([text, ...notes.map((note) => note.text)])].join('\n');
  if (banner !== undefined) step.append(element('span', `banner ${banner.tone}`, banner.text));
  if (arrow !== undefined) step.append(drawArrow(arrow, lanes, notes.length > 0));
  for (const { node, label, tone } of notes) {
    const note = element('span', `note ${tone}`, label);
    step.append(place(note, { lane: lanes.indexOf(node) }));
  }
  return place(step, { characters: Math.max(0, ...notes.map(({ label }) => label.length)) });
}

function drawArrow(arrow: SequenceArrow, lanes: readonly string[], hasNote: boolean): HTMLElement {
  const [from, to] = [lanes.indexOf(arrow.from), lanes.indexOf(arrow.to)];
  const classes = `arrow ${arrow.fate} ${from < to ? 'rightward' : 'leftward'}`;
  const drawn = element('span', classes, element('span', 'label', arrow.label));
  drawn.classList.toggle('to-note', hasNote);
  return place(drawn, { lane: Math.min(from, to), span: Math.abs(to - from) });
}

/** Sets the custom properties from which the style sheet computes positions. */
function place<T extends HTMLElement>(target: T, numbers: Readonly<Record<string, number>>): T {
  for (const [name, value] of Object.entries(numbers))
    target.style.setProperty(`--${name}`, String(value));
  return target;
}
