import { sortBy, uniqBy } from 'es-toolkit';
import type { Exchange } from '../../contracts/exchange.js';
import { type ProviderFailure, providerFailuresOf } from '../../diagnose/facts/provider-failures.js';
import { completedModelsOf } from '../../diagnose/facts/provider-models.js';
import { errorFieldsOf } from '../../diagnose/facts/stated-error.js';
import { isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { classifyError } from '../../model/error-classes.js';
import type { Finding } from '../../model/finding.js';
import { digest } from '../../model/key.js';
import { omitUndefined } from '../../model/omit-undefined.js';

/** A way in which a provider failed. In the facts of a finding, a missing model or node means any. */
export interface ProviderError {
  readonly provider: string;
  /** The provider's status and the class of its error, such as `529 server-error`. It has none of the error's words, which may be private. */
  readonly kind: string;
  readonly model?: string;
  readonly node?: string;
}

/** Request ids, counts and times differ between two occurrences of one error. */
const WORD_WITH_DIGIT = /\S*\d\S*/g;

function kindOf(chat: Exchange): string {
  if (chat.lost !== undefined) return chat.lost;
  const fields = errorFieldsOf(chat);
  const errorClass = classifyError(fields);
  // A provider has many reasons to call a request bad, and only its words tell them apart.
  const reason = errorClass === 'bad-request' ? digest(fields.text.replace(WORD_WITH_DIGIT, '')) : undefined;
  return [fields.status, errorClass ?? (fields.status ? undefined : 'error'), reason].filter(Boolean).join(' ');
}

/** The order is fixed, because the history stores equal facts only once. */
function distinct(errors: readonly ProviderError[]): readonly ProviderError[] {
  const keyOf = (error: ProviderError): string => JSON.stringify(error);
  return sortBy(uniqBy(errors, keyOf), [keyOf]);
}

export const providerErrorsOf = (view: RunView): readonly ProviderError[] =>
  distinct(
    providerFailuresOf(view).map(({ provider, model, node, chat }) => ({
      provider,
      kind: kindOf(chat),
      ...omitUndefined({ model, node }),
    })),
  );

/** These findings rest on their own tests alone, so other errors of their provider are another fault. */
const SHOWN_BY_OWN_TESTS = ['spec-fails-on-component', 'provider-slow', 'provider-too-expensive'];

/** Returns the errors for which a finding suspects its providers: those of its failed tests, or else those of no failed test. */
export function providerErrorsBehind({ id, culprits }: Finding, view: RunView, cases: readonly JudgedCase[]): readonly ProviderError[] {
  const suspects = (kind: 'provider' | 'node') => culprits.filter(({ factor }) => factor === kind).map(({ level }) => level);
  const [providers, nodes] = [suspects('provider'), suspects('node')];
  if (providers.length === 0) return [];
  const failures = providerFailuresOf(view).filter(
    ({ provider, node = '' }) => providers.includes(provider) && (nodes.length === 0 || nodes.includes(node)),
  );
  const citedBy = (among: readonly JudgedCase[]) => {
    const keys = new Set(among.filter(isFailedCase).flatMap(({ result }) => result.evidence));
    return ({ chat }: ProviderFailure): boolean => keys.has(chat.request.key);
  };
  const [own, isOfFailedTest] = [failures.filter(citedBy(cases)), citedBy(view.cases)];
  const behind = own.length > 0 || SHOWN_BY_OWN_TESTS.includes(id) ? own : failures.filter((failure) => !isOfFailedTest(failure));
  return distinct(
    behind.map(({ provider, model, node, chat }) => {
      // A model that also completes chats is not what is broken.
      const isOfModel = model !== undefined && !completedModelsOf(view, provider).includes(model);
      return {
        provider,
        kind: kindOf(chat),
        ...omitUndefined({ model: isOfModel ? model : undefined, node: nodes.length > 0 ? node : undefined }),
      };
    }),
  );
}

/**
 * Returns the providers that failed in a later run as they did for a finding.
 * @param laterIdOf returns the id that a node has in the later run
 */
export function providersFailingAgain(
  earlier: readonly ProviderError[],
  later: readonly ProviderError[],
  laterIdOf: (node: string) => string | undefined,
): readonly string[] {
  const isRepeatOf = ({ provider, kind, model, node }: ProviderError, error: ProviderError): boolean => {
    const mayBeSameModel = model === undefined || error.model === undefined || model === error.model;
    const isSameNode = node === undefined || (error.node !== undefined && error.node === laterIdOf(node));
    return provider === error.provider && kind === error.kind && mayBeSameModel && isSameNode;
  };
  return [...new Set(earlier.filter((known) => later.some((error) => isRepeatOf(known, error))).map(({ provider }) => provider))];
}
