interface Link<Item> {
  readonly item: Item;
  next: Link<Item> | undefined;
}

/** A linked-list FIFO queue. `Array.shift` would take linear time on long queues. */
export class Queue<Item> {
  length = 0;
  private first: Link<Item> | undefined;
  private last: Link<Item> | undefined;

  peek(): Item | undefined {
    return this.first?.item;
  }

  push(item: Item): void {
    const link = { item, next: undefined };
    if (this.last === undefined) this.first = link;
    else this.last.next = link;
    this.last = link;
    this.length++;
  }

  clear(): void {
    this.first = undefined;
    this.last = undefined;
    this.length = 0;
  }

  shift(): Item | undefined {
    const link = this.first;
    if (link === undefined) return undefined;
    this.first = link.next;
    // A dead link in the old generation would keep all later ones alive until a full collection.
    link.next = undefined;
    if (this.first === undefined) this.last = undefined;
    this.length--;
    return link.item;
  }
}
