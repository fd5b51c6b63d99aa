import type { Cluster, Route } from '../../cluster-file/cluster.js';
import { httpResponseOf } from '../../contracts/http-response.js';
import { routesOfCalls, specRoutesOf } from '../../engine/declared-routes.js';
import { callsOf } from '../../engine/spec-calls.js';
import type { Observation } from '../../model/observation.js';
import type { Spec } from '../../model/spec.js';
import { modelIn, requestOf } from './relay-call.js';

/** Returns the routes that only the command has called. A suite may name a wrong model on purpose, so a chat must have got status 200. */
export function commandRoutesOf(cluster: Cluster, observations: readonly Observation[]): readonly Route[] {
  const requests = observations.flatMap(({ outcome }) =>
    outcome.kind === 'answered' && outcome.answer.kind === 'command' && outcome.answer.did === 'request' ? outcome.answer.spec : [],
  );
  const served = new Set(
    observations
      .filter((observation) => httpResponseOf(observation)?.status === 200)
      .flatMap(({ question }) => (question.kind === 'http' && question.step ? `${question.factors.identity} ${modelIn(question)}` : [])),
  );
  const wasServed = (spec: Spec): boolean => served.has(`${spec.identities[0]} ${requestOf(spec).fields['model']}`);
  const calls = requests.filter(wasServed).flatMap((spec) => callsOf(spec));
  return routesOfCalls(cluster, calls, specRoutesOf(cluster));
}
