import type { Observation, RunView } from 'aisbf-check';
import { classifyError } from 'aisbf-check/runs';
import { uniq } from 'es-toolkit';
import { omitUndefined } from '../../support/omit-undefined.js';
import { providerStatusOf, readingOf } from './recorded-response.js';
import { isFailedChat } from './spec-failures.js';

/** What a run knows about a chat for which several members of a rotation failed. It has no names, because `--anonymise` changes them. */
export interface MemberErrors {
  readonly count: number;
  /** The kind of error of the member that failed last. */
  readonly last: string;
  /** The kinds of error of all members. It is undefined unless each of them also failed a chat of its own. */
  readonly all: readonly string[] | undefined;
}

/** Each provider has its own words for an error, so the status decides where the words are not known. */
export function errorKindOf(observation: Observation): string | undefined {
  const { meaning, words } = readingOf(observation);
  if (meaning.code === 'completed') return undefined;
  const status = providerStatusOf(observation);
  return [status, classifyError({ text: meaning.lastError ?? words, ...omitUndefined({ status }) })].join(' ');
}

function errorsOfProvider({ record }: RunView, provider: string): readonly string[] {
  return record.observations
    .filter((one) => one.question.factors.provider === provider && isFailedChat(one) && readingOf(one).meaning.reachedProvider)
    .flatMap((one) => errorKindOf(one) ?? []);
}

/** Returns undefined unless the response says that several members of a rotation were tried and failed. */
export function memberErrorsOf(view: RunView, observation: Observation): MemberErrors | undefined {
  const { code, failedProviders = [] } = readingOf(observation).meaning;
  const last = errorKindOf(observation);
  if (code !== 'all-providers-failed' || failedProviders.length < 2 || last === undefined) return undefined;
  const errors = failedProviders.map((provider) => errorsOfProvider(view, provider));
  return {
    count: failedProviders.length,
    last,
    all: errors.every(({ length }) => length > 0) ? uniq([last, ...errors.flat()]) : undefined,
  };
}

/** Which member fails last is a race. So two rotations fail differently only if one quotes an error that no member of the other has. */
export const mayBeSameErrors = (left: MemberErrors, right: MemberErrors): boolean =>
  left.count === right.count && (left.all?.includes(right.last) ?? true) && (right.all?.includes(left.last) ?? true);
