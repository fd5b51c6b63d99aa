/** The inclusive minimum and maximum of a fault's parameter. The maximum is at least 4 times the minimum. */
export type Range = readonly [min: number, max: number];

export type FaultParameterRanges = Readonly<Record<string, Range>>;

/** The value that was drawn from each range, by parameter name. */
export type DrawnParameters = Readonly<Record<string, number>>;

/**
 * Draws a value from each range, uniformly on a logarithmic scale, so half of the values lie below the geometric mean.
 * @param random returns numbers in [0, 1). Without it, each value is the geometric mean of its range.
 */
export function drawFromRanges(ranges: FaultParameterRanges, random: () => number = () => 0.5): DrawnParameters {
  const drawValue = ([min, max]: Range): number => min * (max / min) ** random();
  return Object.fromEntries(Object.entries(ranges).map(([name, range]) => [name, drawValue(range)]));
}

export function drawnValue(drawn: DrawnParameters, name: string): number {
  const value = drawn[name];
  if (value === undefined) throw new Error(`Failed to inject a fault: it has no range '${name}'. Please add it to its randomParameters.`);
  return value;
}
