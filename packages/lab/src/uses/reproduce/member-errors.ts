import type { Observation, RunView } from 'aisbf-check/runs';
import { classifyError } from 'aisbf-check/runs';
import { compact, uniq } from 'es-toolkit';
import { omitUndefined } from '../../support/omit-undefined.js';
import { providerStatusOf, readingOf } from './recorded-response.js';
import { isFailedChat } from './spec-failures.js';

/** Describes a chat for which several members of a rotation failed. Names are not stored, because `--anonymise` changes them. */
export interface MemberErrors {
  readonly count: number;
  /** The kind of error of the member that failed last. It is undefined if the node skipped all members, which were in cooldown. */
  readonly last: string | undefined;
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

/** Returns undefined unless several members of a rotation failed, in this chat or so shortly before it that they were in cooldown. */
export function memberErrorsOf(view: RunView, observation: Observation): MemberErrors | undefined {
  const { code, failedProviders, skippedProviders = [] } = readingOf(observation).meaning;
  const members = failedProviders ?? skippedProviders;
  if (code !== 'all-providers-failed' || members.length < 2) return undefined;
  const last = failedProviders && errorKindOf(observation);
  const errors = members.map((provider) => errorsOfProvider(view, provider));
  const all = errors.every(({ length }) => length > 0) ? uniq(compact([last, ...errors.flat()])) : undefined;
  // A cooldown alone does not say why the members failed.
  return (last ?? all) === undefined ? undefined : { count: members.length, last, all };
}

const allowsLastError = ({ all }: MemberErrors, { last }: MemberErrors): boolean =>
  last === undefined || all === undefined || all.includes(last);

/** Any member may be the last to fail. So two rotations fail differently only if one quotes an error that no member of the other has. */
export const mayBeSameErrors = (left: MemberErrors, right: MemberErrors): boolean =>
  left.count === right.count && allowsLastError(left, right) && allowsLastError(right, left);
