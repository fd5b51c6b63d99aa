import lt from 'semver/functions/lt.js';
import lte from 'semver/functions/lte.js';
import valid from 'semver/functions/valid.js';
import { type AisbfRelease, RELEASES } from './release-list.js';

export * from './provider-types.js';
export { releasesFolder } from './release-files.js';
export { type AisbfRelease, RELEASES } from './release-list.js';

export function defaultOf(releases: readonly AisbfRelease[]): string {
  const [marked, ...otherDefaults] = releases.filter((one) => one.default);
  if (marked === undefined || otherDefaults.length > 0)
    throw new Error(
      `Failed to choose a release: ${otherDefaults.length === 0 ? 'no' : 'more than one'} file of releases/ is the default. Please mark one.`,
    );
  return marked.release;
}

export const DEFAULT_RELEASE: string = defaultOf(RELEASES);

/** Returns the releases that have a quirk, oldest first. */
export const releasesWith = (quirk: string): readonly string[] =>
  RELEASES.filter(({ quirks }) => quirks.includes(quirk)).map(({ release }) => release);

/**
 * Returns the newest supported release that is older than `version`.
 * @throws if there is none
 */
export function releaseBefore(version: string, releases: readonly AisbfRelease[] = RELEASES): string {
  const before = releases.findLast(({ release, supported }) => supported && lt(release, version));
  if (before === undefined) throw new Error(`Failed to find a release before ${version}: releases/ has none. Please add one.`);
  return before.release;
}

/**
 * Returns the known release that a version is assumed to behave like: the newest one up to that version, or else the oldest.
 * @returns undefined if `version` is not a version number
 */
export function releaseLike<R extends Pick<AisbfRelease, 'release'>>(version: string, releases: readonly R[]): R | undefined {
  if (valid(version) === null) return undefined;
  return releases.findLast(({ release }) => lte(release, version)) ?? releases[0];
}
