import { z } from 'zod';
import { parseModel } from '../contracts/model-grammar.js';
import type { Secret } from '../model/secret.js';
import { sqlCodeOf } from '../model/sql-text.js';
import type { ProxySetting } from './cluster.js';
import { resolveProxy } from './proxy-setting.js';
import {
  emptySecretIfUnset,
  type Resolved,
  resolveFromClusterFolder,
  resolveHttpUrl,
  resolveStoreUrl,
  resolveToken,
  unsetReferences,
  type ValueSources,
} from './value-sources.js';

export const idSchema = z.string().regex(/^\S(.*\S)?$/, 'must not be empty, or begin or end with a space');
export const nonEmptyString = z.string().min(1, 'must not be empty');

export const isoDateSchema = z.iso.date('not a valid date; write YYYY-MM-DD');

export const modelNameSchema = z
  .string()
  .refine(
    (value) => parseModel(value) !== undefined,
    'not a model name; write autoselect/ID, rotation/ID, user-provider/ID, user-rotation/ID, user-autoselect/ID or PROVIDER/MODEL; your application must send the same name',
  );

export const getRequestSchema = z.string().regex(/^GET \/\S*$/, 'not a valid request; write GET /path');

export const regularExpression = z.string().refine(
  canCompile((value) => new RegExp(value)),
  'invalid regular expression',
);

/**
 * Zod's `regex` is avoided, because its pattern would be copied into the JSON Schema without the `i` flag. Editors would then reject an
 * upper-case `SELECT`.
 */
export const sqlSelectSchema = z
  .string()
  .refine((value) => /^\s*(select|with)\b[^;]*(;\s*)?$/i.test(sqlCodeOf(value)), 'must be one SELECT statement');

export const headerName = z.string().regex(/^[A-Za-z0-9!#$%&'*+.^_`|~-]+$/, 'not a valid header name');

export const positiveInteger = z.int('must be a whole number').positive('must be greater than 0');
export const nonNegativeInteger = z.int('must be a whole number').nonnegative('must not be negative');

export const moneyAmount = z.number('must be a number').nonnegative('must not be negative');

function canCompile(build: (value: string) => unknown): (value: string) => boolean {
  return (value) => {
    try {
      build(value);
      return true;
    } catch {
      return false;
    }
  };
}

export function externalValueSchemas(sources: ValueSources) {
  const valueOrIssues = <T>(resolved: Resolved<T>, context: z.RefinementCtx): T => {
    if (resolved.ok) return resolved.value;
    for (const message of resolved.problems) context.addIssue({ code: 'custom', message });
    return z.NEVER;
  };
  const fromFile = z.strictObject({ file: z.string().min(1).describe('The path of the file, relative to this one.') });
  const secret = (kind: 'token' | 'password') =>
    z
      .union([z.string(), fromFile])
      .describe(`\${NAME}, an environment variable as the whole value, or { file: PATH }, whose first line is the ${kind}.`)
      .transform((value, context): Secret => valueOrIssues(resolveToken(value, sources, kind), context));
  return {
    token: secret('token'),
    /** A token that most commands do not need. An unset variable gives an empty secret, which only a command that needs the token rejects. */
    tokenIfSet: z
      .union([z.string(), fromFile])
      .describe(`\${NAME}, an environment variable as the whole value, or { file: PATH }, whose first line is the token.`)
      .transform((value, context): Secret => emptySecretIfUnset(value, sources) ?? valueOrIssues(resolveToken(value, sources), context)),
    password: secret('password'),
    httpUrl: z.string().transform((value, context) => valueOrIssues(resolveHttpUrl(value, sources), context)),
    /** A URL that most commands do not need. If it uses unset variables, the result is not a URL but their references: `${HOST}${PORT}`. */
    httpUrlIfSet: z.string().transform((value, context) => {
      const unset = unsetReferences(value, sources);
      return unset.length > 0 ? unset.join('') : valueOrIssues(resolveHttpUrl(value, sources), context);
    }),
    storeUrl: (protocols: readonly string[], key: string) =>
      z.string().transform((value, context): Secret => valueOrIssues(resolveStoreUrl(value, protocols, key, sources), context)),
    proxy: z
      .union([
        z.string(),
        z.strictObject({
          url: z.string().describe('The address of the proxy.'),
          noProxy: z.array(nonEmptyString).default([]).describe('Hosts, addresses and ranges that are reached directly.'),
        }),
      ])
      .describe(
        `The HTTP proxy for probes: its address (http://USER:\${NAME}@HOST:PORT), env (use HTTP_PROXY, HTTPS_PROXY and NO_PROXY), or { url, noProxy }.`,
      )
      .transform((value, context): ProxySetting => valueOrIssues(resolveProxy(value, 'file', sources), context)),
    path: z
      .string()
      .min(1)
      .transform((value) => resolveFromClusterFolder(value, sources)),
  };
}

export type ExternalValueSchemas = ReturnType<typeof externalValueSchemas>;
