import type { Random } from '../../host/host';

/** Puts the items in a uniformly random order (Fisher-Yates). */
export function shuffle(items: number[], draw: Random): void {
  for (let i = items.length - 1; i > 0; i--) {
    const other = draw.below(i + 1);
    [items[i], items[other]] = [items[other]!, items[i]!];
  }
}
