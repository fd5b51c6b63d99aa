import { destinationName } from '../model/key.js';
import type { Observation, Outcome } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import { httpResponseOf, responseView } from './http-response.js';
import { classifyChatResponse } from './meaning.js';
import { quirksOf } from './quirks.js';
import { isReleasedPath } from './released-paths.js';
import { rootSchema, versionSchema } from './schemas.js';
import { releaseOf } from './supported-releases.js';

// A node passes on a provider's 404 as `Not found`, which is also its response for an unknown provider (docs/internals/aisbf E1).
// So only the node's other responses tell the two apart.

function jsonAt(earlier: readonly Observation[], target: string, path: string): unknown {
  const isPage = ({ question }: Observation): boolean =>
    question.kind === 'http' && question.path === path && destinationName(question.to) === target;
  const page = httpResponseOf(earlier.findLast((observation) => isPage(observation) && httpResponseOf(observation)?.status === 200));
  return page && responseView(page).json;
}

/** An older node never passes on a 404. It may still list a provider that it lacks, if its worker processes differ. */
function passesOn404Of(earlier: readonly Observation[], target: string, provider: string): boolean {
  const release = releaseOf(versionSchema.safeParse(jsonAt(earlier, target, '/version')).data?.version ?? '');
  if (release !== undefined && !quirksOf(release).has('provider-status-forwarded')) return false;
  return rootSchema.safeParse(jsonAt(earlier, target, '/')).data?.providers.includes(provider) === true;
}

/** A balancer may send a chat to a wrong path, so its 404 is the provider's only if a node has shown that 404 too. */
const hasReturned404 = (earlier: readonly Observation[], provider: string): boolean =>
  earlier.some((observation) => observation.question.factors.provider === provider && httpResponseOf(observation)?.isProviders404);

/** Marks the 404 of a direct chat as the provider's, if the node lists that provider. Every other outcome is returned as it is. */
export function withProviders404(request: ProbeRequest, outcome: Outcome, observations: Iterable<Observation>): Outcome {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'http' || outcome.answer.status !== 404) return outcome;
  const { provider } = request.factors;
  if (request.kind !== 'http' || request.chat?.kind !== 'direct' || provider === undefined) return outcome;
  const [path = ''] = request.path.split('?', 1);
  if (!isReleasedPath(path) || classifyChatResponse(responseView(outcome.answer)).code !== 'provider-unknown') return outcome;
  const earlier = [...observations];
  const isProviders =
    request.to.kind === 'balancer' ? hasReturned404(earlier, provider) : passesOn404Of(earlier, destinationName(request.to), provider);
  return isProviders ? { ...outcome, answer: { ...outcome.answer, isProviders404: true } } : outcome;
}
