import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findUpSync } from 'find-up-simple';
import compare from 'semver/functions/compare.js';
import { z } from 'zod';

/** What the tests observed on real nodes of a release. */
const observationsSchema = z.strictObject({
  /** Maps the id of each conformance test to the release's response. */
  behaviours: z.record(z.string(), z.string()),
  /** The results of the larger test suite that describes a release's API, by topic and test (see `docs/internals/contracts.md`). */
  suite: z.record(z.string(), z.record(z.string(), z.string())),
});

const releaseSchema = z.strictObject({
  release: z.string().regex(/^\d+\.\d+\.\d+$/),
  /** Whether the lab can install it from PyPI. Real nodes of any other release need the option `python`. */
  supported: z.boolean(),
  /** True for the release that is used unless another is named. */
  default: z.boolean(),
  /** The ids of the release's known bugs, and of the behaviours that earlier releases lack. */
  quirks: z.array(z.string()),
  /** The observed results, which `npm run update -- contracts` writes. They are absent until the tests have run on this release. */
  seen: observationsSchema.optional(),
  /** For a release that cannot open MySQL: the same results with that bug patched in memory. */
  seenRepaired: observationsSchema.optional(),
});

/** Everything that is known of a release of AISBF: a file of `releases/`. */
export type ReleaseFile = Readonly<z.infer<typeof releaseSchema>>;

/** Finds `releases/`, which is at the root of the repository, or inside the installed package. */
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
