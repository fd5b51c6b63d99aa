import { uniq } from 'es-toolkit';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { responseView } from '../../contracts/http-response.js';
import { providerErrorIn } from '../../contracts/provider-error.js';
import { quotedStatusIn } from '../../contracts/quoted-status.js';
import { casesWithIds, isFailedCase } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { errorTextOf, majorityErrorClass } from '../facts/stated-error.js';
import type { Claim } from '../rule.js';
import { makeClaim } from './make-claim.js';

/** True if only specs got these errors, and neither a quoted response nor a known wording shows that a provider was called. */
export function mayPrecedeCall(errors: readonly ExchangeWithResponse[]): boolean {
  const errorClass = majorityErrorClass(errors)?.id;
  if (errorClass !== 'software' && errorClass !== 'unknown') return false;
  const quotesProvider = (error: ExchangeWithResponse): boolean =>
    quotedStatusIn(errorTextOf(error)) > 0 || providerErrorIn(responseView(error.http).json) !== undefined;
  return errors.every((error) => error.request.step !== undefined && error.reading.author === 'provider' && !quotesProvider(error));
}

/**
 * A node reports its own exception like a failure of the provider that it was about to call, and the request of a spec may cause one.
 * So a claim against a provider becomes ambiguous if only specs got its errors, and those quote no response.
 */
export function ambiguousUnlessCalled(view: RunView, claim: Claim, errors: readonly ExchangeWithResponse[]): Claim {
  if (!mayPrecedeCall(errors)) return claim;
  const { culprits, rivals, severity } = claim.finding;
  const explains = casesWithIds(view, claim.explains);
  const routes = uniq(explains.filter(isFailedCase).flatMap(({ test }) => test.route ?? []));
  const ambiguous = makeClaim(claim.rule, {
    finding: { id: 'provider-down', variant: 'no-response-quoted' },
    isHarmless: severity === 'warning',
    suspects: culprits,
    facts: ['only specs got this error, and it quotes no provider response'],
    explains,
    attribution: 'ambiguous',
    rivals: [...routes.map((level): readonly Suspect[] => [{ factor: 'route', level }]), ...rivals],
  });
  return { ...ambiguous, replaced: [claim] };
}
