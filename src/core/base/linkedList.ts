/**
 * A list whose items remove themselves in constant time. It replaces a `Set` where items come and go
 * with every message, because a `Set` keeps rehashing under that churn.
 */

/** An item's place in a {@link LinkedList}. */
export interface ListEntry {
  /** Does nothing if the item has been removed already. */
  remove(): void;
}

/** The nodes form a ring. A node outside the list is a ring of its own. */
class ListNode<T> implements ListEntry {
  readonly item: T | null;
  previous: ListNode<T> = this;
  next: ListNode<T> = this;

  constructor(item: T | null) {
    this.item = item;
  }

  remove(): void {
    this.previous.next = this.next;
    this.next.previous = this.previous;
    this.previous = this;
    this.next = this;
  }
}

export class LinkedList<T extends object> {
  readonly #head = new ListNode<T>(null);

  append(item: T): ListEntry {
    const node = new ListNode(item);
    node.previous = this.#head.previous;
    node.next = this.#head;
    node.previous.next = node;
    this.#head.previous = node;
    return node;
  }

  /** Returns the items in the order in which they were appended. */
  toArray(): T[] {
    const items: T[] = [];
    for (let node = this.#head.next; node.item !== null; node = node.next) items.push(node.item);
    return items;
  }
}
