import { isBlockedPrompt } from '../../contracts/error-texts.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import type { RunView } from '../../judge/run-view.js';
import { decisiveExchange } from '../facts/exchanges.js';
import { errorTextOf } from '../facts/stated-error.js';
import { CLUE_ADVICE } from '../findings/clue-advice.js';
import { joinAllNames } from '../phrases/suspect-names.js';
import { failuresOf, suspectsOf } from '../resolve/claim-helpers.js';
import type { Claim } from '../rule.js';
import { isSpecClaim } from '../specs/spec-claims.js';

const isRefusedPreflight = ({ request, http }: ExchangeWithResponse): boolean =>
  request.method === 'OPTIONS' && http.status === 401 && request.bearer.kind === 'none' && request.headers?.['authorization'] === undefined;

/** A token would turn the spec green, while browsers stay blocked. */
function preflightAdvice(refusals: readonly ExchangeWithResponse[]): string {
  const advice =
    'Have the balancer answer OPTIONS requests itself, with the CORS headers and before any login. A browser sends its preflight without a token, and nodes demand one while auth.enabled is true.';
  return refusals.some(({ request }) => request.to.kind === 'node')
    ? `${advice} If browsers call only the balancer, give this spec \`on: balancer\`.`
    : advice;
}

/** Returns the first check if all requests of a claim are refused preflights or blocked prompts, which have advice of their own. */
export function requestAdvice(view: RunView, claim: Claim): string | undefined {
  const failures = failuresOf(view, claim);
  const responses = failures.flatMap((failure) => decisiveExchange(view, failure) ?? []);
  if (failures.length === 0 || responses.length < failures.length) return undefined;
  if (isSpecClaim(claim) && responses.every(isRefusedPreflight)) return preflightAdvice(responses);
  if (!responses.every((response) => isBlockedPrompt(errorTextOf(response)))) return undefined;
  const nodes = joinAllNames(suspectsOf(claim, 'node'));
  return `${nodes === '' ? '' : `Compare ${nodes} with the other nodes. `}${CLUE_ADVICE['prompt-blocked'].firstCheck}`;
}
