import { z } from 'zod';
import type { ErrorFields } from '../model/error-classes.js';

const errorObject = z.looseObject({
  message: z.string(),
  code: z.union([z.string(), z.number()]).nullish(),
  type: z.string().nullish(),
  param: z.string().nullish(),
});
const bodyWithError = z.looseObject({ error: errorObject });

/** Reads the error object that some providers send with status 200, and that a node passes on. A node's own has status 424. */
export function providerErrorIn(json: unknown): ErrorFields | undefined {
  const error = bodyWithError.safeParse(json).data?.error;
  if (error === undefined) return undefined;
  const { message, code, type, param } = error;
  const codes = [code, type].filter((value) => typeof value === 'string');
  return { text: message, status: Number(code) || undefined, codes, param: param ?? undefined };
}
