import { dataStrings, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import type { Spec, SpecStep } from '../../model/spec.js';
import { expectedRejectionOf } from '../../specs/judge-rejection.js';
import { changesCluster } from '../../specs/permissions.js';
import { decisiveChat } from '../facts/chats.js';
import { specCases } from '../facts/spec-cases.js';

// A run may repeat a failed spec to find its cause. This file decides when that could harm the cluster.
// The main risk is a cooldown.

const failedProvidersOf = memoizePerObject(
  (view: RunView) => new Set(specCases(view).flatMap((test) => dataStrings(test, 'failedProviders'))),
);

const expectsRejection = (step: SpecStep): boolean => expectedRejectionOf(step) !== undefined;

const submitsForm = ({ action }: SpecStep): boolean => action.kind === 'request' && action.body?.kind === 'form';

/**
 * Decides whether a spec may be sent several times more. It must change nothing, and expect no rejection, because many rejected requests
 * may get this client banned. It must submit no form either, because that may be a login, and failed logins lock an account.
 *
 * @example A chat is safe. A spec with `DELETE /thing`, `expect: { status: 403 }` or `form: { name: a }` is not.
 */
export function isSafeToRepeat(spec: Spec): boolean {
  if (changesCluster(spec)) return false;
  return !spec.steps.some((step) => expectsRejection(step) || submitsForm(step));
}

/** True if the test may call a provider that has already failed for some spec, unless the user accepts that risk (`allow: [harm]`). */
export function risksFailedProvider(view: RunView, test: JudgedCase): boolean {
  if (view.ctx.cluster.allow.includes('harm')) return false;
  return providersOf(test).some((provider) => failedProvidersOf(view).has(provider));
}

/**
 * Decides whether repeating this test could start a cooldown of a provider that has already failed for some spec.
 * - On released nodes, a single failure starts one if the chat is streamed, or goes to a rotation.
 * - A plain chat to one provider must fail twice on the same node. The runner does not send the second, so this kind may be repeated.
 */
export function mayStartCooldown(view: RunView, test: JudgedCase): boolean {
  const chat = decisiveChat(view, test)?.request.chat;
  const isPlainChatToOneProvider = chat?.kind === 'direct' && chat.stream !== true;
  return !isPlainChatToOneProvider && risksFailedProvider(view, test);
}
