/** Faults of every kind, for any scenario file. */

import type { Document } from '../../support/random-scenarios';
import type { Choices } from '../choices';

/** A scenario file in which every fault step has an ID. */
export type File = Document & { readonly faults: readonly Step[] };
export type Step = Document & { readonly id: string };

/**
 * Returns a fault that affects a node of another step, at about the same time. The scenario may not
 * allow it.
 */
export function faultNear(step: Document, file: Document, random: Choices): Document {
  const count = (file['cluster'] as { readonly nodes: number }).nodes;
  const all = Array.from({ length: count }, (_, i) => `n${i + 1}`);
  const nodes = [random.pick(JSON.stringify(step).match(/\bn\d+\b/g) ?? all)];
  const others = all.filter((node) => !nodes.includes(node));
  const at = Math.max(10, millisecondsOf(step['at']) + random.pick([-500, -10, 0, 10, 300, 1500]));
  const length = random.pick(['50ms', '400ms', '2s', '6s']);
  const delay = random.pick(['10ms', '100ms', '900ms']);
  const ending = random.maybe(70, { for: length });
  const link = (change: Document) => ({
    link: { [random.pick(['from', 'to'])]: nodes, ...change, ...ending },
  });
  const fault = random.pick<Document>([
    { crash: { nodes, restartAfter: length, ...random.maybe(25, { wipe: true }) } },
    { pause: { nodes, for: length } },
    { partition: { groups: [nodes, random.pick([others, others.slice(-1)])], for: length } },
    link({ latency: delay }),
    link(random.pick([{ loss: '5%' }, { loss: '70%' }, { duplicate: '50%' }])),
    link({ hold: true }),
    link({ bandwidth: random.pick(['500B', '1MB']) }),
    link({ cut: true, messages: [random.pick(['ping', 'copy', 'replicaRequest'])] }),
    { disk: { nodes, [random.pick(['slow', 'slowSync'])]: delay } },
    { disk: { nodes, full: true } },
    { slow: { nodes, by: random.pick([2, 50, 500]), ...ending } },
    {
      clock: { nodes, ...random.pick([{ step: '-3s' }, { step: '50ms' }, { drift: '200000ppm' }]) },
    },
  ]);
  return { at: `${at}ms`, ...fault };
}

function millisecondsOf(time: unknown): number {
  return parseFloat(String(time)) * (String(time).endsWith('ms') ? 1 : 1000);
}

/** Whether a step is a fault, unlike one that starts a node or repairs a disk or a clock. */
export function isFault(step: Step): boolean {
  return !/"start":|"0s"\}|"0ppm"|"full":false/.test(JSON.stringify(step));
}

/** Returns the file without the faults that `kept` does not name. */
export function keeping(kept: readonly string[], file: File): File {
  const faults = file.faults.flatMap((step) => {
    if (kept.includes(step.id) || !isFault(step)) return step;
    // Ring changes wait forever instead. A production node would add itself if no step named it,
    // and a file cannot add an owner that no step removes.
    const { at: _, ...action } = step;
    const isRingChange = ['addOwner', 'removeOwner', 'forceRemove'].some((key) => key in step);
    return isRingChange ? { ...action, when: 'crashed', after: '60min' } : [];
  });
  return { ...file, faults };
}
