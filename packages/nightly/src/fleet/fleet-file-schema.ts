import type { SharedLeaves } from 'aisbf-check/runs';
import { z } from 'zod';

const text = z.string().min(1, 'must not be empty');
const optional = z.exactOptional;

export type FindFiles = (pattern: string) => readonly string[];

const labels = z
  .record(text, z.union([z.string(), z.number(), z.boolean()]).transform(String))
  .describe('Any names, such as region, stage or customer. The report shows which labels a cause correlates with.');

const allowance = z.enum(['spends', 'mutates', 'harm']);

/** Glob patterns are expanded during parsing, so that a pattern without matches is reported with its line number. */
export function fleetFileSchema({ notify }: SharedLeaves, findFiles: FindFiles) {
  const files = text
    .describe('A cluster file, or a pattern such as clusters/eu/*.yaml, relative to the folder of this file.')
    .transform((pattern, context): readonly string[] => {
      const found = findFiles(pattern);
      if (found.length === 0) context.addIssue({ code: 'custom', message: 'there is no such file' });
      return found;
    });
  const entry = z
    .strictObject({
      file: optional(files),
      name: optional(text).describe(
        'What the cluster is called here and in its records; default: the name in its file. Without a file it is known by its records only (--from).',
      ),
      labels: labels.default({}),
      allow: optional(z.array(allowance)).describe('Permissions for this cluster. They replace those of its file and of --allow.'),
    })
    .refine(({ name, file }) => name === undefined || file === undefined || file.length < 2, {
      path: ['name'],
      message: 'name needs a single file, but this pattern matches several',
    })
    .refine(({ name, file }) => name !== undefined || file !== undefined, 'add file, or name if its records come from elsewhere');
  const shortEntry = files.transform((file): z.output<typeof entry> => ({ file, labels: {} }));
  return z.strictObject({
    name: text.default('fleet').describe('The name of the fleet in messages.'),
    clusters: z.array(z.union([entry, shortEntry])).min(1, 'list at least one cluster'),
    notify: optional(notify.describe('Who is notified of new and resolved causes: once for each cause, not for each cluster.')),
  });
}

export type FleetFile = z.output<ReturnType<typeof fleetFileSchema>>;
