import { mayBeStrayError, quotedStatusIn } from '../../contracts/quoted-status.js';
import { isFailedCase, isPassedCase, probedNodesOf, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { declaredSpecNameOf } from '../../specs/short-forms.js';
import { decisiveChat } from './chats.js';
import { providerControlsOf } from './controls.js';
import { commonPermanentCause, isCompleted } from './provider-calls.js';
import { type ProviderFailure, providerFailuresOf } from './provider-failures.js';
import { neverCompletes } from './responding-providers.js';
import { respondersOf } from './rotations.js';

const mayBeChance = ({ chat }: ProviderFailure): boolean =>
  mayBeStrayError(chat.reading.meaning) && commonPermanentCause([chat]) === undefined;

const isDeclared = ({ ctx }: RunView, { test }: JudgedCase): boolean => declaredSpecNameOf(ctx.cluster, test) !== undefined;

/** True if each declared test that may reach the provider through this node got a reply there, or has another member that works there. */
export function testsSurviveOn(view: RunView, node: string, provider: string): boolean {
  const worksThere = (other: string): boolean =>
    other !== provider &&
    providerControlsOf(view).some((control) => control.node === node && control.provider === other && control.outcome === 'ok');
  function survives(judged: JudgedCase): boolean {
    if (isPassedCase(judged)) return true;
    const chat = decisiveChat(view, judged);
    return isFailedCase(judged) ? chat !== undefined && isCompleted(chat) : respondersOf(judged).some(worksThere);
  }
  return view.cases
    .filter((judged) => (judged.test.node ?? node) === node && providersOf(judged).includes(provider))
    .filter((judged) => isDeclared(view, judged))
    .every(survives);
}

export interface StrayError extends ProviderFailure {
  readonly node: string;
}

/** On the only node, a 429 gets no second try. So the run cannot tell whether it lasts, and the tests that follow have no result. */
function isUnrepeatedRateLimit(view: RunView, { provider, chat }: ProviderFailure): boolean {
  const { code, detail } = chat.reading.meaning;
  if (probedNodesOf(view).length > 1 || (code !== 'upstream-rate-limited' && quotedStatusIn(detail) !== 429)) return false;
  const hasFailedTest = view.cases.some(
    (judged) => isFailedCase(judged) && decisiveChat(view, judged) === chat && isDeclared(view, judged),
  );
  return !hasFailedTest && !neverCompletes(view, provider);
}

/** Returns the errors that are a single sample: the only failure of their provider and of their node, with which no declared test fails. */
export const strayErrorsOf = memoizePerObject((view: RunView): readonly StrayError[] => {
  const failures = providerFailuresOf(view);
  return failures.filter(mayBeChance).flatMap((failure) => {
    const { node, provider } = failure;
    // A provider that fails on every node, such as a dead spare, says nothing about this one.
    const isUnrelated = (other: ProviderFailure): boolean =>
      other.provider !== provider && (other.node !== node || neverCompletes(view, other.provider));
    const isAlone = failures.every((other) => other === failure || isUnrelated(other));
    return node !== undefined && isAlone && (testsSurviveOn(view, node, provider) || isUnrepeatedRateLimit(view, failure))
      ? { ...failure, node }
      : [];
  });
});
