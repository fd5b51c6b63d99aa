import { without } from 'es-toolkit';
import { casesWithIds } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { failuresAt, soleModelOf } from '../facts/provider-failures.js';
import { completedModelsOf } from '../facts/provider-models.js';
import { joinNamesShort } from '../phrases/suspect-names.js';
import { suspectsOf } from '../resolve/claim-helpers.js';
import type { Claim } from '../rule.js';
import { isSpecClaim } from '../specs/spec-claims.js';

/** Returns a sentence for the first check, if all failed chats of the suspected provider had one model that the advice does not name. */
export function failedModelHint(view: RunView, claim: Claim, firstCheck: string): string | undefined {
  const [provider, ...otherProviders] = suspectsOf(claim, 'provider');
  if (provider === undefined || otherProviders.length > 0) return undefined;
  const failures = failuresAt(view, provider);
  const model = soleModelOf(failures);
  if (model === undefined) return undefined;
  // A spec may suspect the provider of a wrong reply, which its errors in other chats do not explain.
  const citedKeys = new Set(casesWithIds(view, claim.explains).flatMap(({ result }) => result.evidence));
  if (isSpecClaim(claim) && !failures.some(({ chat }) => citedKeys.has(chat.request.key))) return undefined;
  const completed = completedModelsOf(view, provider);
  const others = without(completed, model);
  // The model tells nothing if it is the only one that was called, and it has completed chats too.
  if (others.length === 0 && completed.length > 0) return undefined;
  if (others.length > 0) return `Only chats with the model ${model} failed; those with ${joinNamesShort(others)} completed.`;
  return firstCheck.includes(model) ? undefined : `All failed chats had the model ${model}.`;
}
