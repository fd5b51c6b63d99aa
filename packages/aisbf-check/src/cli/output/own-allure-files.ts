import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';

// Other tests may write their results into the same folder, with names of the same form. So our files are recognised by their content.

export const ENVIRONMENT_FILE = 'environment.properties';

const attachments = z.array(z.object({ name: z.string(), source: z.string() })).default([]);

const resultSchema = z.object({
  labels: z.array(z.object({ name: z.string(), value: z.string() })),
  historyId: z.string(),
  fullName: z.string(),
  titlePath: z.array(z.string()).default([]),
  attachments,
});

const ownResultSchema = resultSchema.refine(({ labels, historyId, fullName, titlePath: [cluster = ''] }) => {
  const framework = labels.find(({ name }) => name === 'framework')?.value;
  // The result of a check that was not run names no framework.
  return framework === undefined ? fullName === `${encodeURIComponent(cluster)}/${historyId}` : framework === 'aisbf-check';
});

const ownGlobalsSchema = z
  .object({ errors: z.array(z.object({ trace: z.string().includes('aisbf-check explain ') })).default([]), attachments })
  .refine((globals) => globals.attachments.every(({ name }) => name === 'diagnosis' || name === 'document'))
  .refine((globals) => globals.errors.length + globals.attachments.length > 0);

/** Returns the name of a file and those of its attachments, if it is ours. */
async function ownFilesFrom(folder: string, name: string): Promise<readonly string[]> {
  const read = () => readFile(join(folder, name), 'utf8');
  if (name === ENVIRONMENT_FILE) return /^aisbf-check ?=/m.test(await read()) ? [name] : [];
  const kind = /-(result|globals)\.json$/.exec(name)?.[1];
  if (kind === undefined) return [];
  const { data } = (kind === 'result' ? ownResultSchema : ownGlobalsSchema).safeParse(JSON.parse(await read()));
  return data === undefined ? [] : [name, ...data.attachments.map(({ source }) => source)];
}

/** Returns the names of the files that an earlier run wrote into this folder. A file that cannot be read is not among them. */
export async function ownAllureFiles(folder: string): Promise<readonly string[]> {
  const names = await readdir(folder);
  const own = new Set<string>();
  for (const name of names) for (const file of await ownFilesFrom(folder, name).catch(() => [])) own.add(file);
  return names.filter((name) => own.has(name));
}
