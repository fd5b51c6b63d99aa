export interface Allowance {
  /** The faults (`ID` or `ID:TARGET`) and variations that may be judged wrongly. */
  readonly knownMiss: readonly string[];
  /** How many other cases may be judged wrongly. */
  readonly allowMisses: number;
}

/** A case that was judged wrongly. A healthy lab has neither a fault nor a variation. */
export interface Miss {
  readonly fault?: { readonly id: string; readonly place: string } | undefined;
  readonly variation?: string;
}

export function isAllowed(misses: readonly Miss[], { knownMiss, allowMisses }: Allowance): boolean {
  const isKnown = ({ fault, variation }: Miss): boolean =>
    knownMiss.some((name) => name === variation || (fault !== undefined && [fault.id, `${fault.id}:${fault.place}`].includes(name)));
  return misses.filter((miss) => !isKnown(miss)).length <= allowMisses;
}
