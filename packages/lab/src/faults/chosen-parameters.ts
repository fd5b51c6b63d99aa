import { inspect } from 'node:util';
import { LabUsageError } from '../support/errors.js';
import type { ParameterRange, ParameterRanges } from './fault-definition.js';
import type { DrawnParameters } from './ranges.js';

function isInRange(value: unknown, { min, max, integer }: ParameterRange): value is number {
  return typeof value === 'number' && value >= min && value <= max && (integer !== true || Number.isInteger(value));
}

const describeRange = (name: string, { min, max, integer }: ParameterRange): string =>
  `${name} to a ${integer === true ? 'whole number' : 'number'} from ${min} to ${max}`;

/**
 * Validates the `parameters` of a test. Outside its range, a fault could silently use another value, or its proof could miss it.
 * @throws LabUsageError
 */
export function parseChosenParameters(id: string, chosen: Readonly<Record<string, unknown>>, ranges: ParameterRanges): DrawnParameters {
  const rangeByName = new Map(Object.entries(ranges));
  const values: Record<string, number> = {};
  for (const [name, value] of Object.entries(chosen)) {
    const range = rangeByName.get(name);
    if (range === undefined) {
      const choices = [...rangeByName].map((entry) => describeRange(...entry)).join(', or ');
      const advice = choices === '' ? 'omit parameters, because this fault has none' : `set ${choices}`;
      throw new LabUsageError(`Failed to inject ${id}: it has no parameter ${name}. Please ${advice}.`);
    }
    if (!isInRange(value, range)) {
      throw new LabUsageError(`Failed to inject ${id}: ${name} cannot be ${inspect(value)}. Please set ${describeRange(name, range)}.`);
    }
    values[name] = value;
  }
  return values;
}
