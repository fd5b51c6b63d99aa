import { sortBy, uniq, uniqBy } from 'es-toolkit';
import type { Scope } from '../../../components/replay/replay.js';
import { isInScope } from '../../../components/replay/request-kind.js';
import { readingOf } from '../recorded-response.js';
import { errorOf, hasFailed, type SentRequest } from './sent-request.js';

/** Every request of the scope failed, so a request that the run withheld, or never had, is taken to fail too. */
export interface FailedScope {
  readonly scope: Scope;
  /** The control whose response such a request gets. */
  readonly control: SentRequest;
}

const CODES_ABOUT_ROUTE = [
  'route-unknown',
  'provider-unknown',
  'model-malformed',
  'in-cooldown',
  'manually-disabled',
  'all-providers-failed',
];

/** Returns the scopes for which a failed control may stand. What its error is about must stay the same. */
function scopesAround({ kind, observation }: SentRequest): readonly Scope[] {
  const { node, method, token, model, stream } = kind;
  const { author, meaning, refusal } = readingOf(observation);
  const isAboutCaller = refusal !== undefined || ['refused', 'tier-blocked'].includes(meaning.code);
  const place = { ...(node !== undefined && { node }), method, ...(stream && { stream }) };
  const forCallers = (scope: Scope): readonly Scope[] => [{ ...scope, token }, ...(isAboutCaller ? [] : [scope])];
  if (model === undefined) return forCallers(place);
  const isAboutRoute = author === 'provider' || CODES_ABOUT_ROUTE.includes(meaning.code);
  return [...forCallers({ ...place, model }), ...(isAboutRoute ? [] : forCallers({ ...place, isChat: true }))];
}

/** Returns the narrowest scopes first. A spec shows only that its own request fails, so a scope needs a control. */
export function failedScopes(sent: readonly SentRequest[]): readonly FailedScope[] {
  const controls = sent.filter((request) => hasFailed(request) && request.isControl && errorOf(request.observation) !== undefined);
  const candidates = uniqBy(
    controls.flatMap((control) => scopesAround(control).map((scope): FailedScope => ({ scope, control }))),
    ({ scope }) => JSON.stringify(scope),
  );
  const hasOnlyFailures = ({ scope, control }: FailedScope): boolean => {
    const members = sent.filter(({ kind }) => isInScope(kind, scope));
    // One path that fails says nothing about the others.
    return members.every(hasFailed) && (control.kind.model !== undefined || uniq(members.map(({ kind }) => kind.path)).length > 1);
  };
  return sortBy(candidates.filter(hasOnlyFailures), [
    ({ scope }) => Number(scope.model === undefined),
    ({ scope }) => Number(scope.isChat === undefined),
    ({ scope }) => Number(scope.token === undefined),
  ]);
}
