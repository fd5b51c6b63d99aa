import { z } from 'zod';
import type { Check } from '../../engine/check.js';

const callable = z.custom<(...args: never[]) => unknown>((value) => typeof value === 'function', 'must be a function');

/** The fields that a user's custom check needs in order to run. What its functions return is not validated here. */
const checkSchema = z.looseObject({
  id: z.string().regex(/^[a-z0-9][a-z0-9-]*$/, 'must consist of lower-case letters, digits and hyphens'),
  title: z.string().min(1, 'must not be empty'),
  layer: z.enum(['balancer', 'node', 'database', 'cache', 'auth', 'provider', 'route', 'network']),
  severity: z.enum(['critical', 'error', 'warning']),
  version: z.int().positive('must be above 0'),
  notApplicable: callable,
  needs: callable,
  cells: callable,
  worstCase: callable,
  sharesCost: callable.exactOptional(),
  untested: callable.exactOptional(),
  isBeyondTitle: callable.exactOptional(),
  judge: callable,
  asks: z.never('is no longer supported: yield each probe in *judge').exactOptional(),
});

/** True if an exported value is meant to be a check, even if it lacks a field. Other exported objects, such as shared settings, do not count. */
export function looksLikeCheck(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false;
  const listsCases = 'cells' in value && typeof value.cells === 'function';
  const hasJudge = 'judge' in value;
  if ('id' in value) return hasJudge || listsCases;
  // An object without an id must have a title and both functions, so that other data is not mistaken for a check.
  return 'title' in value && hasJudge && listsCases;
}

export const isCheck = (value: unknown): value is Check => checkSchema.safeParse(value).success;

export function describeInvalidFields(value: object): string {
  const { error } = checkSchema.safeParse(value);
  const descriptions = (error?.issues ?? []).map(({ path, message }) => {
    const isPresent = String(path[0]) in value;
    return `"${path.join('.')}" ${isPresent ? `is invalid, ${message.replace(/^Invalid \w+: /, '')}` : 'is missing'}`;
  });
  return descriptions.join('; ');
}
