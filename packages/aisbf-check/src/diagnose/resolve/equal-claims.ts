import { isEqual, omit, partition, uniq, uniqWith } from 'es-toolkit';
import { dataString, mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { FactorName } from '../../model/finding.js';
import { suspectsName } from '../../model/fingerprint.js';
import { decisiveChat, errorKeyOf, modelOfChat } from '../facts/chats.js';
import { errorResponsesOf } from '../facts/error-responses.js';
import { errorTextOf, majorityErrorClass } from '../facts/stated-error.js';
import { isStatistical } from '../locate/cases/attributed-claim.js';
import type { Claim } from '../rule.js';
import { isSpecClaim } from '../specs/spec-claims.js';
import {
  evidenceIdsOf,
  explainedBy,
  failuresOf,
  hasSuspect,
  highestSeverity,
  type ReviseClaims,
  replacing,
  suspectsOf,
} from './claim-helpers.js';

/** The kinds of suspect in which claims may differ and still be merged. `everything` stands for the whole cluster. */
const MERGED_KINDS: readonly FactorName[] = ['node', 'identity', 'spec', 'everything'];

/**
 * Merges the claims that say the same about different nodes, tokens (identities) or specs.
 * @example One claim says that the token of `alice` lacks the API scope, and another says so of `bob`.
 * They become one finding: `The tokens of "alice" and "bob" lack the API scope`.
 */
export const mergeEqualClaims: ReviseClaims = (view, proposed) => {
  if (proposed.length < 2) return proposed;
  let claims = proposed;
  for (const kind of MERGED_KINDS) {
    const groups = mapByKnownKey(claims, (claim) => (isMergeable(view, claim, kind) ? comparisonKeyOf(view, claim, kind) : undefined));
    for (const [first, ...others] of groups.values()) {
      if (first !== undefined && others.length > 0) claims = replacing(claims, [first, ...others], mergeClaims(first, others, kind));
    }
  }
  return claims;
};

const DROPPED_FIELD_VARIANTS = ['dropped-field', 'choice-dropped', 'named-choice-dropped'];

function isMergeable(view: RunView, claim: Claim, kind: FactorName): boolean {
  if (!hasSuspect(claim, kind)) return false;
  if (kind !== 'spec') return true;
  // Specs usually fail for reasons of their own. They can share only two: AISBF drops a field of their requests, or has a server error.
  const hasOnlyServerErrors = serverErrorsOf(view, claim) !== undefined;
  return DROPPED_FIELD_VARIANTS.some((variant) => claim.wording.variants.includes(variant)) || hasOnlyServerErrors;
}

/** Returns the model and the error of each failed chat, or undefined unless every failure is a chat with a status of 500 or more. */
function serverErrorsOf(view: RunView, claim: Claim): readonly string[] | undefined {
  const failures = failuresOf(view, claim);
  const chats = failures.flatMap((failure) => decisiveChat(view, failure) ?? []);
  const serverErrors = chats.filter(({ reading }) => (reading.status ?? 0) >= 500);
  if (serverErrors.length < failures.length) return undefined;
  return uniq(serverErrors.map((chat) => `${modelOfChat(chat)} ${errorKeyOf(chat)}`)).toSorted();
}

/** Returns a key that is the same for claims which differ only in their suspects of this kind, and in measured numbers. */
function comparisonKeyOf(view: RunView, claim: Claim, kind: FactorName): string {
  const failures = failuresOf(view, claim);
  return JSON.stringify({
    finding: claim.finding.id,
    variants: claim.wording.variants.filter(Boolean),
    words: wordsWithoutSuspectsAndNumbers(claim, kind),
    otherSuspects: suspectsName(claim.finding.culprits.filter(({ factor }) => factor !== kind)),
    errorClass: majorityErrorClass(errorResponsesOf(view, failures))?.id,
    // The wording of a statistical claim does not say what fails, so the results are compared.
    results: isStatistical(claim) ? resultCodesOf(failures) : undefined,
    // The rule `inventory` reports nodes that differ from the others. Two such nodes are merged only if they have the same value.
    settings: claim.rule === 'inventory' ? settingValuesOf(failures) : undefined,
    // A title such as `2 specs fail` does not say how, and another response on another node may have another cause.
    responses: kind === 'node' && isSpecClaim(claim) ? responsesOf(view, failures) : undefined,
    serverErrors: kind === 'spec' ? serverErrorsOf(view, claim) : undefined,
  });
}

/** These placeholders of a wording name the suspect or, for `answerers`, the providers that served it. They may differ in equal claims. */
export const OWN_VALUES = ['node', 'username', 'name', 'specFails', 'answerers'] as const;

const DIGITS = /\d+/g;

/** Returns the words that a claim fills into its texts. For the suspect `aisbf-3`, the value `aisbf-3 waits 12s` gives `waits` and `s`. */
function wordsWithoutSuspectsAndNumbers(claim: Claim, kind: FactorName): readonly string[] {
  const values = Object.values(omit(claim.wording.values, OWN_VALUES));
  return values
    .flatMap((value) => String(value).split(' '))
    .filter((word) => !suspectsOf(claim, kind).includes(word))
    .map((word) => word.replaceAll(DIGITS, ''));
}

/** Request ids, addresses and times differ between the nodes that have one error. */
const withoutIds = (text: string): string => text.replace(/[\w.:-]+/g, (word) => (/\d/.test(word) ? '' : word));

function responsesOf(view: RunView, failures: readonly JudgedCase[]): readonly string[] {
  const responses = failures.map((failure) => {
    const [error] = errorResponsesOf(view, [failure]);
    if (error !== undefined) return `${error.http.status} ${withoutIds(errorTextOf(error))}`;
    return withoutIds(dataString(failure, 'received') ?? failure.result.code);
  });
  return uniq(responses).toSorted();
}

const resultCodesOf = (failures: readonly JudgedCase[]): readonly string[] =>
  uniq(failures.map(({ test, result }) => `${test.check} ${result.code}`)).toSorted();

function settingValuesOf(failures: readonly JudgedCase[]): readonly string[] {
  const values = failures.map(({ result }) => result.data['value']).filter((value) => value !== undefined);
  return uniq(values.map((value) => JSON.stringify(value)));
}

/**
 * The merged claim has the wording of the first, and the suspects, alternative suspects (rivals) and test cases of all.
 * That holds both for the test cases that it `explains`, and for those among them that show the cause itself (`restsOn`).
 */
function mergeClaims(first: Claim, others: readonly Claim[], kind: FactorName): Claim {
  const parts = [first, ...others];
  const suspects = parts.flatMap(({ finding }) => finding.culprits);
  const rivals = parts.flatMap(({ finding }) => finding.rivals);
  const [mergedSuspects, sharedSuspects] = partition(uniqWith(suspects, isEqual), ({ factor }) => factor === kind);
  return {
    ...first,
    merged: { kind, parts },
    finding: {
      ...first.finding,
      culprits: [...mergedSuspects, ...sharedSuspects],
      severity: highestSeverity(parts),
      rivals: uniqWith(rivals, isEqual),
    },
    explains: [...explainedBy(parts)],
    restsOn: uniq(parts.flatMap(evidenceIdsOf)),
  };
}
