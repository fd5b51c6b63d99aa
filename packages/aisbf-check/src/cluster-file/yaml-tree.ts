import {
  type Alias,
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  type Scalar,
  visit,
} from 'yaml';

export type Path = readonly (string | number)[];

/**
 * Finds positions and sizes in a parsed YAML document. It resolves all aliases (`*name`) once, because the library would search the
 * whole document for each of them.
 */
export class YamlTree {
  private readonly targetByAlias = new Map<Alias, Node | undefined>();
  private readonly sizeByCollection = new Map<Node, number>();

  constructor(private readonly document: Document.Parsed) {
    const anchors = new Map<string, Node>();
    visit(document, {
      Node: (_key, node) => {
        if (isAlias(node)) this.targetByAlias.set(node, anchors.get(node.source));
        else if (node.anchor !== undefined) anchors.set(node.anchor, node);
      },
    });
  }

  get aliasesWithoutAnchor(): readonly Alias[] {
    return [...this.targetByAlias].filter(([, target]) => target === undefined).map(([alias]) => alias);
  }

  /** The count is infinite for a node that contains itself. */
  expandedSize(nodeOrAlias: unknown = this.document.contents): number {
    const node = this.resolve(nodeOrAlias);
    if (isPair(node)) return (isScalar(node.key) ? 0 : this.expandedSize(node.key)) + this.expandedSize(node.value);
    if (!isCollection(node)) return 1;
    const cachedSize = this.sizeByCollection.get(node);
    if (cachedSize !== undefined) return cachedSize;
    // If the node contains itself, the recursion reads this Infinity from the cache and stops.
    this.sizeByCollection.set(node, Infinity);
    const size = node.items.reduce<number>((sum, item) => sum + this.expandedSize(item), 1);
    this.sizeByCollection.set(node, size);
    return size;
  }

  /** If the path does not exist, returns those of its closest existing parent. */
  offsetsAt(path: Path): { readonly key: number; readonly value: number } {
    let node: unknown = this.document.contents;
    let offsets = { key: 0, value: startOf(node) ?? 0 };
    for (const step of path) {
      const parent = this.resolve(node);
      const pair = this.pairIn(parent, String(step));
      node = isSeq(parent) ? parent.items[Number(step)] : pair?.value;
      const key = startOf(pair?.key ?? node);
      if (key === undefined) break;
      offsets = { key, value: startOf(node) ?? key };
    }
    return offsets;
  }

  /** Returns the scalar at a path, if it is written without quotes. */
  plainScalarAt(path: Path): Scalar | undefined {
    const node = path.reduce<unknown>(
      (parent, step) => this.resolve(isSeq(parent) ? parent.items[Number(step)] : this.pairIn(parent, String(step))?.value),
      this.document.contents,
    );
    return isScalar(node) && node.type === 'PLAIN' ? node : undefined;
  }

  private resolve(node: unknown): unknown {
    return isAlias(node) ? this.targetByAlias.get(node) : node;
  }

  private pairIn(map: unknown, key: string): Pair | undefined {
    if (!isMap(map)) return undefined;
    const direct = map.items.findLast((pair) => isScalar(pair.key) && String(pair.key.value) === key);
    if (direct !== undefined) return direct;
    const mergeValues = map.items.filter((pair) => isScalar(pair.key) && pair.key.source === '<<').map(({ value }) => this.resolve(value));
    const includedMaps = mergeValues.flatMap((value) => (isSeq(value) ? value.items : [value]));
    return includedMaps.map((source) => this.pairIn(this.resolve(source), key)).find((pair) => pair !== undefined);
  }
}

const startOf = (node: unknown): number | undefined => (isNode(node) ? node.range?.[0] : undefined);
