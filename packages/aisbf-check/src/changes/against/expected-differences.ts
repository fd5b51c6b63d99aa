import { intersection, isEqual } from 'es-toolkit';
import { isOlderVersion } from '../../contracts/supported-releases.js';
import type { ComparedClusters, ConfigurationSnapshot } from '../../model/configuration-snapshot.js';
import { isSameEndpoint } from '../endpoint-text.js';
import type { FoundDifference } from './differences.js';
import { loopbackEndpoint } from './provider-endpoint.js';

type Clusters = Pick<ComparedClusters, 'candidate' | 'reference'>;

export const releasesOf = ({ topics }: ConfigurationSnapshot): readonly string[] =>
  topics.release?.items.flatMap(({ values }) => Object.values(values)) ?? [];

const runsNewerRelease = (cluster: ConfigurationSnapshot, other: ConfigurationSnapshot): boolean =>
  releasesOf(cluster).some((release) => releasesOf(other).some((otherRelease) => isOlderVersion(otherRelease, release)));

/** True if only the cluster with the newer release has the column, as after a migration. In a rollback, the reference is the newer one. */
function isColumnOfNewerRelease({ from, to }: FoundDifference, { candidate, reference }: Clusters): boolean {
  if (from === undefined) return runsNewerRelease(candidate, reference);
  return to === undefined && runsNewerRelease(reference, candidate);
}

/** True if the reference has the provider but lists none of its models, and the candidate is newer. Older releases cannot load some providers. */
function isRepairedProvider({ name, field, from }: FoundDifference, { candidate, reference }: Clusters): boolean {
  const isConfigured = reference.names.providers?.items.some((provider) => provider.name === name) === true;
  const onlyCandidateListsModels = field === undefined && from === undefined;
  return onlyCandidateListsModels && isConfigured && runsNewerRelease(candidate, reference);
}

const loopbackProviders = ({ topics }: ConfigurationSnapshot) =>
  (topics.providers?.items ?? []).flatMap(({ name, values }) => {
    const port = loopbackEndpoint(values['endpoint'])?.port;
    return port === undefined ? [] : { name, port };
  });

/**
 * True if a local provider has only moved to another port. That is expected, because 2 clusters on one machine need separate ports.
 * The move is a real change if the clusters have any port in common, or if the provider now shares its port with different providers.
 */
function differsOnlyInLoopbackPort({ name, field, from, to }: FoundDifference, { candidate, reference }: Clusters): boolean {
  const [before, after] = [loopbackEndpoint(from), loopbackEndpoint(to)];
  if (field !== 'endpoint' || before === undefined || after === undefined) return false;
  if (!isSameEndpoint(before.withoutPort, after.withoutPort)) return false;
  const [inReference, inCandidate] = [loopbackProviders(reference), loopbackProviders(candidate)];
  const haveCommonPort = inReference.some(({ port }) => inCandidate.some((provider) => provider.port === port));
  if (haveCommonPort) return false;
  const namesInBothClusters = intersection(
    inReference.map((provider) => provider.name),
    inCandidate.map((provider) => provider.name),
  );
  const otherNames = namesInBothClusters.filter((other) => other !== name);
  const otherNamesOnPort = (providers: typeof inReference, port: string): readonly string[] =>
    otherNames.filter((other) => providers.some((provider) => provider.name === other && provider.port === port));
  return isEqual(otherNamesOnPort(inReference, before.port), otherNamesOnPort(inCandidate, after.port));
}

export function whyExpected(difference: FoundDifference, clusters: Clusters): string | undefined {
  const { topic, isInconsistent } = difference;
  if (topic === 'release') return 'a deployment may change the release';
  if (isInconsistent) return undefined;
  if (topic === 'schema' && isColumnOfNewerRelease(difference, clusters)) return 'a newer release may add columns';
  if (topic === 'models' && isRepairedProvider(difference, clusters)) return 'the older release lists no model of this provider';
  if (topic === 'providers' && differsOnlyInLoopbackPort(difference, clusters)) return 'each cluster has its own ports for local providers';
  return undefined;
}
