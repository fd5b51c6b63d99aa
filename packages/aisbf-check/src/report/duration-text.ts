import { plural } from '../model/plural.js';

type UnitFormat = (count: number) => string;

/** Formats a count of a small unit in two units. For example, 80 minutes become `1 hour 20 min`, and 60 minutes become `1 hour`. */
function inTwoUnits(smallUnits: number, smallPerLarge: number, formatLarge: UnitFormat, formatSmall: UnitFormat): string {
  const largeText = formatLarge(Math.floor(smallUnits / smallPerLarge));
  const remainder = smallUnits % smallPerLarge;
  return remainder === 0 ? largeText : `${largeText} ${formatSmall(remainder)}`;
}

const seconds = (count: number): string => `${count} s`;
const minutes = (count: number): string => `${count} min`;
const hours = (count: number): string => plural(count, 'hour');
const days = (count: number): string => plural(count, 'day');

/** Formats a duration in suitable units: `420 ms`, `4.2 s`, `12 min 34 s`, `1 hour 20 min` or `2 days 3 hours`. */
export function durationText(ms: number): string {
  // Each unit is chosen after rounding, so that 59.99 s reads `1 min` and not `60 s`.
  const wholeMs = Math.round(ms);
  if (wholeMs < 1_000) return `${wholeMs} ms`;
  const secondsToOneDecimal = Math.round(ms / 100) / 10;
  if (secondsToOneDecimal < 60) return seconds(secondsToOneDecimal);
  const wholeSeconds = Math.round(ms / 1_000);
  if (wholeSeconds < 60 * 60) return inTwoUnits(wholeSeconds, 60, minutes, seconds);
  const wholeMinutes = Math.round(ms / 60_000);
  if (wholeMinutes < 24 * 60) return inTwoUnits(wholeMinutes, 60, hours, minutes);
  const wholeHours = Math.round(ms / 3_600_000);
  return inTwoUnits(wholeHours, 24, days, hours);
}
