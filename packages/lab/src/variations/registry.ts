import { closest } from 'fastest-levenshtein';
import { LabUsageError } from '../support/errors.js';
import { balancers } from './catalogue/balancers.js';
import { caches } from './catalogue/caches.js';
import { closedPaths } from './catalogue/closed-paths.js';
import { databases } from './catalogue/databases.js';
import { documentedExamples } from './catalogue/documented.js';
import { guards } from './catalogue/guards.js';
import { providers } from './catalogue/providers.js';
import { redisServers } from './catalogue/redis-servers.js';
import { releases } from './catalogue/releases.js';
import { sidecars } from './catalogue/sidecars.js';
import { sizes } from './catalogue/sizes.js';
import { slowModels } from './catalogue/slow-models.js';
import { strictProviders } from './catalogue/strict-providers.js';
import { surroundings } from './catalogue/surroundings.js';
import { switchedOff } from './catalogue/switched-off.js';
import { traffic } from './catalogue/traffic.js';
import { workers } from './catalogue/workers.js';
import type { Variation, VariationGroup } from './variation.js';

/** All variations, in the order of docs/reference/variations.md. */
export const variationGroups: readonly VariationGroup[] = [
  balancers,
  documentedExamples,
  closedPaths,
  guards,
  traffic,
  caches,
  providers,
  strictProviders,
  slowModels,
  switchedOff,
  sidecars,
  workers,
  sizes,
  releases,
  databases,
  redisServers,
  surroundings,
];

export const allVariations: readonly Variation[] = variationGroups.flatMap(({ variations }) => variations);

export function findVariation(id: string): Variation {
  const found = allVariations.find((variation) => variation.id === id);
  if (found !== undefined) return found;
  const validIds = allVariations.map((variation) => variation.id);
  throw new LabUsageError(
    `Failed to find the variation ${id}: there is none of that name. Did you mean ${closest(id, validIds)}? Please choose one of ${validIds.join(', ')}.`,
  );
}
