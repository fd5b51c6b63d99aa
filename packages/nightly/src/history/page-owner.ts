import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { isEqual, noop } from 'es-toolkit';
import { z } from 'zod';

const ownerSchema = z.object({ name: z.string(), addresses: z.array(z.string()).readonly() });

export type PageOwner = Readonly<z.infer<typeof ownerSchema>>;

/** The owner is noted beside the page, because runs with `--record` share the folder of pages, but not the history. */
const ownerFileOf = (page: string): string => join(dirname(page), '.pages', `${basename(page)}.json`);

const isSameOwner = (a: PageOwner, b: PageOwner): boolean =>
  a.name === b.name && (a.addresses.length === 0 || b.addresses.length === 0 || a.addresses.some((one) => b.addresses.includes(one)));

/**
 * Makes a cluster the owner of a page. Returns false if the page belongs to another cluster.
 * A note that cannot be read or written is ignored, because the run must still get its page.
 */
export async function claimPage(page: string, { name, addresses }: PageOwner, mayReplace: (owner: PageOwner) => boolean): Promise<boolean> {
  const file = ownerFileOf(page);
  const note = JSON.stringify({ name, addresses });
  await mkdir(dirname(file), { recursive: true }).catch(noop);
  // Of two first runs at the same time, only one creates the note.
  await writeFile(file, note, { flag: 'wx' }).catch(noop);
  const owner = await readFile(file, 'utf8')
    .then((text) => ownerSchema.parse(JSON.parse(text)))
    .catch(() => undefined);
  if (owner !== undefined && !isSameOwner(owner, { name, addresses }) && !mayReplace(owner)) return false;
  // Nodes move, so the next run is compared with today's addresses.
  const isOutdated = owner === undefined || (addresses.length > 0 && !isEqual(owner, { name, addresses }));
  if (isOutdated) await writeFile(file, note).catch(noop);
  return true;
}
