/** Builds the sequence diagram of users' programs. The whole cluster has a single lane. */

import { type TickLength, timeOf } from '../../analysis/explain/times';
import type { AppCalls, StoryStep } from '../../analysis/explain/types';
import type { Sequence, SequenceBand, SequenceRow } from './protocol';

const CLUSTER = 'cluster';

export function buildStorySequence(calls: AppCalls): Sequence {
  const { steps, programs, outages } = calls;
  const apps = Object.keys(programs).filter((name) => steps.some(({ host }) => host === name));
  const rowOf = (id = Infinity, tick = Infinity) => {
    // An outage starts in the row of the interrupt that caused it, just before its own event.
    const row = steps.findIndex(
      (step) => step.id >= id || (step.time === tick && step.role === 'fault'),
    );
    return row < 0 ? steps.length : row;
  };
  const bands = outages.flatMap(({ start, end }): SequenceBand[] => {
    const [from, to] = [rowOf(start.id, start.time), rowOf(end?.id)];
    const kind = start.kind === 'paused' ? 'paused' : 'down';
    return apps.includes(start.node!) && from < to ? [{ kind, node: start.node!, from, to }] : [];
  });
  // With the cluster in the middle, few arrows cross another program's lane.
  const lanes = apps.toSpliced(Math.ceil(apps.length / 2), 0, CLUSTER);
  return {
    lanes,
    titles: lanes.map((name) => (name === CLUSTER ? name : `${name}: ${programs[name]!}`)),
    rows: steps.map((step) => toRow(step, apps.includes(step.host), calls)),
    bands,
    omitted: steps.reduce((sum, { omitted = 0 }) => sum + omitted, 0),
  };
}

function toRow(step: StoryStep, isInApp: boolean, ticks: TickLength): SequenceRow {
  const { id, host, source, role, result = '' } = step;
  const label = `${step.text}${source === '' ? '' : ` (${source})`}`;
  const text = `${host} ${label}`.trim();
  const event = id - 1;
  const row = { event, time: timeOf(step.time, ticks), text, arrow: undefined, banner: undefined };
  if (role === 'call') {
    return {
      ...row,
      arrow: { from: host, to: CLUSTER, label, fate: 'arrived' },
      notes: [{ event, node: CLUSTER, label: result, tone: 'operation', text: result }],
    };
  }
  // A fault or a failure has too much text for one lane.
  if (role === 'fault' || role === 'failure' || !isInApp)
    return { ...row, notes: [], banner: { text, tone: role === 'failure' ? role : 'fault' } };
  return { ...row, notes: [{ event, node: host, label, tone: 'plain', text }] };
}
