import { type ReleaseFile, readReleases } from './release-files.js';

/** An AISBF release without its recorded responses. */
export type AisbfRelease = Pick<ReleaseFile, 'release' | 'supported' | 'default' | 'quirks'>;

/**
 * Every release, oldest first. Reading the files adds a few milliseconds to each start, so the build (`tools/build`) replaces this
 * module with its value in the bundled CLI.
 */
export const RELEASES: readonly AisbfRelease[] = readReleases().map(({ release, supported, default: isDefault, quirks }) => ({
  release,
  supported,
  default: isDefault,
  quirks,
}));
