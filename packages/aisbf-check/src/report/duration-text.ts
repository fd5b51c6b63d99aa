import { plural } from './words.js';

/** Formats a count of the smaller unit as `1 hour 20 min`, or as `1 hour` if there is no remainder. */
function inTwoUnits(count: number, perLarger: number, larger: (count: number) => string, smaller: (count: number) => string): string {
  const remainder = count % perLarger;
  return `${larger(Math.floor(count / perLarger))}${remainder === 0 ? '' : ` ${smaller(remainder)}`}`;
}

const seconds = (count: number): string => `${count} s`;
const minutes = (count: number): string => `${count} min`;
const hours = (count: number): string => plural(count, 'hour');
const days = (count: number): string => plural(count, 'day');

/** Formats a duration in suitable units: `420 ms`, `4.2 s`, `12 min 34 s`, `1 hour 20 min` or `2 days 3 hours`. */
export function durationText(ms: number): string {
  // Each unit is chosen after rounding, so that 59.99 s reads `1 min` and not `60 s`.
  const countOf = (unitMs: number): number => Math.round(ms / unitMs);
  if (countOf(1) < 1_000) return `${countOf(1)} ms`;
  if (countOf(100) < 600) return seconds(countOf(100) / 10);
  if (countOf(1_000) < 3_600) return inTwoUnits(countOf(1_000), 60, minutes, seconds);
  if (countOf(60_000) < 24 * 60) return inTwoUnits(countOf(60_000), 60, hours, minutes);
  return inTwoUnits(countOf(3_600_000), 24, days, hours);
}
