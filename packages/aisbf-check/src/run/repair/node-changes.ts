import { differenceBy } from 'es-toolkit';
import type { DeclaredNode } from './components.js';

/** Finds the nodes of an earlier run in a later one. Addresses decide, because a node without an id is numbered by its position. */
export class NodeChanges {
  readonly #earlier: ReadonlyMap<string, DeclaredNode>;
  /** The nodes and DNS names with a new address. */
  readonly added: readonly DeclaredNode[];

  constructor(
    earlier: readonly DeclaredNode[],
    private readonly later: readonly DeclaredNode[],
  ) {
    this.#earlier = new Map(earlier.map((node) => [node.id, node]));
    this.added = differenceBy(later, earlier, ({ address }) => address);
  }

  atSameAddress(id: string): DeclaredNode | undefined {
    const found = this.later.filter(({ address }) => address === this.#earlier.get(id)?.address);
    return found.find((node) => node.id === id) ?? found[0];
  }

  /** Returns the node at the same address, or else the one that has kept the id at a new address. */
  counterpart(id: string): DeclaredNode | undefined {
    return this.atSameAddress(id) ?? this.added.find((node) => node.id === id);
  }

  /** A node of a DNS name is gone only with that name. */
  isGone(id: string): boolean {
    const node = this.#earlier.get(id);
    return node !== undefined && (this.atSameAddress(id) ?? this.atSameAddress(node.dns ?? id)) === undefined;
  }

  /** A pod also leaves DNS while it is not ready. Only a new pod, or a `count` that was set to the remaining ones, rules that out. */
  mayBeUnready(id: string): boolean {
    const { dns = id } = this.#earlier.get(id) ?? {};
    const name = this.atSameAddress(dns);
    if (name === undefined || this.atSameAddress(id) !== undefined) return false;
    const pods = this.later.filter((node) => node.dns === name.id);
    const isScaledDown = name.count === pods.length && name.count !== this.#earlier.get(dns)?.count;
    return !isScaledDown && !pods.some((pod) => this.added.includes(pod));
  }

  /** Returns the nodes that repeat the tests of an earlier one. Any new node may have the fault of a node that is gone. */
  successors(id: string): readonly DeclaredNode[] {
    const dns = this.#earlier.get(id)?.dns;
    const same = this.atSameAddress(id) ?? this.counterpart(dns ?? id);
    if (same === undefined) return this.added.filter((node) => !this.later.some((pod) => pod.dns === node.id));
    const pods = this.later.filter((node) => node.dns === same.id);
    const newPods = pods.filter((pod) => this.added.includes(pod));
    return [newPods, pods].find(({ length }) => length > 0) ?? [same];
  }
}
