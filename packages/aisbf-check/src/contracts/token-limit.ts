import { z } from 'zod';

function isAccepted(value: unknown): boolean {
  if (typeof value === 'string') return /^\s*[+-]?\d+(\.0+)?\s*$/.test(value);
  return typeof value === 'boolean' || Number.isInteger(value);
}

/** Nodes accept any whole number as `max_tokens`, also as a text or a boolean. Applications send -1 or 0 for "no limit". */
export const acceptedTokenLimit = z.json().refine(isAccepted, 'must be a whole number');

const requestSchema = z.object({ max_tokens: acceptedTokenLimit.transform(Number).refine((limit) => limit > 0) });

/** Returns the `max_tokens` of a request's body, if that limits the reply. */
export const tokenLimitIn = (body: unknown): number | undefined => requestSchema.safeParse(body).data?.max_tokens;
