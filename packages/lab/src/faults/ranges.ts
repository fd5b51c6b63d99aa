/** The inclusive minimum and maximum of a fault's parameter. The maximum is at least 4 times the minimum. */
export type Range = readonly [number, number];

export type Ranges = Readonly<Record<string, Range>>;

/** The value that was chosen from each range, by the range's name. */
export type Drawn = Readonly<Record<string, number>>;

/**
 * Chooses a value from each range, uniformly on a logarithmic scale, so half of the values lie below the geometric mean.
 * @param random returns numbers in [0, 1). Without it, each value is the geometric mean of its range.
 */
export function drawFromRanges(ranges: Ranges, random: () => number = () => 0.5): Drawn {
  return Object.fromEntries(Object.entries(ranges).map(([name, [from, to]]) => [name, from * (to / from) ** random()]));
}

/** Returns the value that was chosen from the range with that name. */
export function drawnValue(drawn: Drawn, name: string): number {
  const value = drawn[name];
  if (value === undefined) throw new Error(`Failed to inject a fault: it has no range '${name}'. Please add it to its ranges.`);
  return value;
}
