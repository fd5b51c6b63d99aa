import { dirname } from 'node:path';
import type { z } from 'zod';
import { notifySchema } from './notify-schema.js';
import { ClusterFileError, describeProblems } from './problem.js';
import { locateProblems } from './problems-in.js';
import { withLongWebhook } from './short-forms.js';
import { type ExternalValueSchemas, externalValueSchemas } from './value-schemas.js';
import type { ValueSources } from './value-sources.js';
import { readYaml } from './yaml-source.js';
import { toValidationErrors } from './zod-problems.js';

/** The schemas of single values (leaves of the YAML tree) that are written alike in the cluster file and in other configuration files. */
export interface SharedLeaves extends Pick<ExternalValueSchemas, 'token' | 'httpUrl'> {
  readonly notify: ReturnType<typeof notifySchema>;
}

/** Describes a YAML file that is read like the cluster file. An example is the fleet file, which lists several clusters. */
export interface ConfigurationFile<T> extends Omit<ValueSources, 'folder'> {
  readonly path: string;
  /** The name of the file in messages, such as `fleet file`. */
  readonly name: string;
  /** The help page that describes the file's keys, as in `aisbf-check explain PAGE`. */
  readonly page: string;
  readonly schema: (shared: SharedLeaves) => z.ZodType<T>;
}

/** Returns the shared schemas, which resolve variables and files from `sources`. */
export function sharedLeaves(sources: ValueSources): SharedLeaves {
  const { token, tokenIfSet, httpUrl, httpUrlIfSet } = externalValueSchemas(sources);
  return { token, httpUrl, notify: notifySchema({ token: tokenIfSet, httpUrl: httpUrlIfSet }) };
}

/**
 * Parses and validates a configuration file, with the same error messages as for a cluster file.
 * @throws {ClusterFileError} with every problem, by line and column
 */
export function parseConfiguration<T>(text: string, { path, name, page, schema, ...sources }: ConfigurationFile<T>): T {
  const source = readYaml(text);
  const fileSchema = schema(sharedLeaves({ ...sources, folder: dirname(path) }));
  const value = withLongWebhook(source.value ?? {});
  // The schema is used once, so compiling it (Zod's JIT) would take longer than it saves.
  const parsed = source.broken ? undefined : fileSchema.safeParse(value, { jitless: true });
  const schemaErrors = parsed?.error === undefined ? [] : toValidationErrors(parsed.error.issues, fileSchema, value);
  const problems = locateProblems(source, schemaErrors);
  if (parsed?.success && problems.length === 0) return parsed.data;
  throw new ClusterFileError(path, problems, { summary: describeProblems({ file: path, name, page }, problems) });
}
