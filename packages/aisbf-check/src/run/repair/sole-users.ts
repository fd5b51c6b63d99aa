import { compact, uniq } from 'es-toolkit';
import { observationsOf } from '../../judge/observer/timing-failures.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { ErrorClass, Observation } from '../../model/observation.js';

/** These end a request before its token is sent. */
const CONNECTION_ERRORS: readonly ErrorClass[] = ['refused', 'connect-timeout', 'dns', 'tls', 'unreachable'];

const hasFailed = ({ outcome }: Observation): boolean =>
  outcome.kind === 'unanswered' || (outcome.kind === 'answered' && outcome.answer.kind === 'http' && outcome.answer.status >= 400);

/** Successful requests in the evidence are controls. If none failed, as with a slow response, the first one decided the result. */
function decisiveRequestsOf(judged: JudgedCase, { responses }: RunView): readonly Observation[] {
  const evidence = observationsOf(judged, responses);
  return evidence.some(hasFailed) ? evidence.filter(hasFailed) : evidence.slice(0, 1);
}

function userOf({ question, outcome }: Observation, { ctx }: RunView): string | undefined {
  if (question.kind !== 'http' || (outcome.kind === 'unanswered' && CONNECTION_ERRORS.includes(outcome.class))) return undefined;
  const { bearer } = question;
  return ctx.cluster.identities.find(({ id, kind }) => kind === 'user' && bearer.kind === 'identity' && bearer.id === id)?.id;
}

/**
 * Returns the users whose tokens the decisive requests of these test cases carried, or none if any such request had no user's token.
 * It reads the requests, because a check such as `node-health` sends those of a user from test cases that name no identity.
 */
export function soleUsersOf(cases: readonly JudgedCase[], view: RunView): readonly string[] {
  const users = cases.flatMap((judged) => decisiveRequestsOf(judged, view)).map((observation) => userOf(observation, view));
  return users.includes(undefined) ? [] : uniq(compact(users));
}
