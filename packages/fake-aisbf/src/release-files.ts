import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findUpSync } from 'find-up-simple';
import compare from 'semver/functions/compare.js';
import { z } from 'zod';

const seenSchema = z.strictObject({
  /** Behaviour id -> what a node of the release responds. */
  behaviours: z.record(z.string(), z.string()),
  /** Topic -> test of the contract suite -> its result in a word; for the table of `docs/internals/contracts.md`. */
  suite: z.record(z.string(), z.record(z.string(), z.string())),
});

const releaseSchema = z.strictObject({
  release: z.string().regex(/^\d+\.\d+\.\d+$/),
  /** Whether the lab can install and start it. */
  supported: z.boolean(),
  /** The release that a lab starts, and that a contract assumes, where none is named. */
  default: z.boolean(),
  /** What it does otherwise than designed. The contract and the fake node each say what an id means. */
  quirks: z.array(z.string()),
  /** Written by `npm run update -- contracts`; absent until the contract suite has run on its nodes. */
  seen: seenSchema.optional(),
  /** The same of a release that cannot open MySQL, with that repaired in memory. */
  seenRepaired: seenSchema.optional(),
});

/** Everything that is known of a release of AISBF: a file of `releases/`. */
export type ReleaseFile = Readonly<z.infer<typeof releaseSchema>>;

/** Beside the packages in the repository, in the package where it is installed. */
export function releasesFolder(): string {
  const folder = findUpSync('releases', { cwd: import.meta.dirname, type: 'directory' });
  if (folder === undefined)
    throw new Error(
      `Failed to find the releases of AISBF: no folder above ${import.meta.dirname} has them. Please install the package again.`,
    );
  return folder;
}

function readRelease(folder: string, file: string): ReleaseFile {
  try {
    return releaseSchema.parse(JSON.parse(readFileSync(join(folder, file), 'utf8')));
  } catch (cause) {
    const why = cause instanceof z.ZodError ? z.prettifyError(cause) : String(cause);
    throw new Error(`Failed to read the release ${file}: ${why}. Please correct the file.`, { cause });
  }
}

/** Every release, oldest first. */
export const readReleases = (folder: string = releasesFolder()): readonly ReleaseFile[] =>
  readdirSync(folder)
    .filter((file) => file.endsWith('.json'))
    .map((file) => readRelease(folder, file))
    .sort((left, right) => compare(left.release, right.release));
