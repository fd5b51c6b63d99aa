import { readReleases } from '../release-files.js';

/** The recorded responses of an AISBF release. A release that cannot open MySQL is recorded twice: as shipped, and with that bug repaired. */
export interface Release {
  /** `0.99.92`, or `0.99.92-repaired`. */
  readonly name: string;
  readonly release: string;
  readonly repaired: boolean;
  /** The normalised response of each behaviour, by its id. */
  readonly behaviours: Readonly<Record<string, string>>;
  /** The results of the larger test suite that describes a release's API, by topic and then by test. */
  readonly suite: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

/** `0.99.92`, or `0.99.92-repaired`. */
export const releaseName = ({ release, repaired }: Pick<Release, 'release' | 'repaired'>): string =>
  repaired ? `${release}-repaired` : release;

/** Returns every recorded release, oldest first. */
export const knownReleases = (): readonly Release[] =>
  readReleases().flatMap(({ release, seen, seenRepaired }) => {
    const variants: Release[] = [];
    const asShipped = { release, repaired: false };
    const afterRepair = { release, repaired: true };
    if (seen !== undefined) variants.push({ name: releaseName(asShipped), ...asShipped, ...seen });
    if (seenRepaired !== undefined) variants.push({ name: releaseName(afterRepair), ...afterRepair, ...seenRepaired });
    return variants;
  });
