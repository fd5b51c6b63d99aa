import { DEFAULT_RELEASE, RELEASES } from 'fake-aisbf/releases';
import coerce from 'semver/functions/coerce.js';
import lt from 'semver/functions/lt.js';
import type { ResponseView } from './response-view.js';
import { errorDetailSchema } from './schemas.js';

const supported = RELEASES.filter((one) => one.supported).map(({ release }) => release);

/** The recorded releases and all releases between them are supported. */
export const OLDEST_RELEASE: string = supported[0] ?? DEFAULT_RELEASE;
export const NEWEST_RELEASE: string = supported.at(-1) ?? DEFAULT_RELEASE;

/** Replaces the version of a node that has no `/version` endpoint, which is every release before 0.99.74. */
export const WITHOUT_VERSION = 'without /version';

/** Normalises a Python package version: `0.99.92.post1` becomes `0.99.92`, and `1.0rc1` becomes `1.0.0`. Returns undefined for any other text. */
export const releaseOf = (version: string): string | undefined => (/^v?\d+\.\d+/.test(version) ? coerce(version)?.version : undefined);

export function isBefore(version: string, other: string): boolean {
  const [release, otherRelease] = [releaseOf(version), releaseOf(other)];
  return release !== undefined && otherRelease !== undefined && lt(release, otherRelease);
}

/** Whether this response to `GET /version` is a node's own "not found". */
export const lacksVersion = ({ status, json }: ResponseView): boolean => status === 404 && errorDetailSchema.safeParse(json).success;
