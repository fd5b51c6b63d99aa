import { isEqual, omit, uniqWith } from 'es-toolkit';
import { groupedBy, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { FactorName } from '../../model/finding.js';
import { suspectsName } from '../../model/fingerprint.js';
import { decisiveChat, errorKeyOf, modelOfChat } from '../facts/chats.js';
import { errorResponsesOf } from '../facts/error-responses.js';
import { majorityErrorClass } from '../facts/stated-error.js';
import { isAttributed } from '../locate/cases/attributed-claim.js';
import type { ChosenWording, Claim } from '../rule.js';
import { failuresOf, highestSeverity, type PassFunction, replacing, suspectsOf } from './claim-helpers.js';

/** These values of a wording name the suspect itself. */
export const OWN_VALUES = ['node', 'username', 'name', 'answerers'] as const;

/** Returns what the chats of all failures asked for and got, if each got a server error. */
function serverErrorsOf(view: RunView, claim: Claim): readonly string[] | undefined {
  const chats = failuresOf(view, claim).map((failure) => decisiveChat(view, failure));
  const errors = chats.flatMap((chat) => (chat && (chat.reading.status ?? 0) >= 500 ? `${modelOfChat(chat)} ${errorKeyOf(chat)}` : []));
  return errors.length === chats.length ? unique(errors).toSorted() : undefined;
}

/** Specs fail for reasons of their own, unless a limit of the release or one server error explains them. */
const isMergeable = (view: RunView, claim: Claim, kind: FactorName): boolean =>
  claim.wording !== undefined &&
  (kind !== 'spec' || claim.wording.variants.includes('dropped-field') || serverErrorsOf(view, claim) !== undefined);

export const wordingIn = ({ wording, finding }: Claim): ChosenWording => wording ?? { id: finding.id, variants: [], values: {} };

/** Returns a key that is the same for claims which differ only in their suspects of one kind, and in measured numbers. */
function keyOf(view: RunView, claim: Claim, kind: FactorName): string | undefined {
  if (suspectsOf(claim, kind).length === 0 || !isMergeable(view, claim, kind)) return undefined;
  const { finding } = claim;
  const wording = wordingIn(claim);
  const words = Object.values(omit(wording.values, OWN_VALUES)).flatMap((value) => String(value).split(' '));
  const values = words.filter((word) => !suspectsOf(claim, kind).includes(word)).map((word) => word.replaceAll(/\d+/g, ''));
  const otherSuspects = suspectsName(finding.culprits.filter(({ factor }) => factor !== kind));
  const errorClass = majorityErrorClass(errorResponsesOf(view, failuresOf(view, claim)))?.id;
  // Nodes that differ from the others in different ways have different causes.
  const settings = unique(
    failuresOf(view, claim).flatMap(({ verdict: { data } }) => (data['value'] === undefined ? [] : JSON.stringify(data['value']))),
  );
  // A correlation has no wording that would say what fails.
  const results =
    isAttributed(claim) && unique(failuresOf(view, claim).map(({ cell, verdict }) => `${cell.check} ${verdict.code}`)).toSorted();
  const differences = claim.rule === 'inventory' && settings;
  const errors = kind === 'spec' && serverErrorsOf(view, claim);
  return JSON.stringify([finding.id, wording.variants.filter(Boolean), values, otherSuspects, errorClass, results, differences, errors]);
}

function merged(first: Claim, equal: readonly Claim[], kind: FactorName): Claim {
  const culprits = uniqWith(
    equal.flatMap(({ finding }) => finding.culprits),
    isEqual,
  ).toSorted((a, b) => Number(b.factor === kind) - Number(a.factor === kind));
  return {
    ...first,
    merged: { kind, parts: equal },
    finding: {
      ...first.finding,
      culprits,
      severity: highestSeverity(equal),
      rivals: uniqWith(
        equal.flatMap(({ finding }) => finding.rivals),
        isEqual,
      ),
    },
    explains: unique(equal.flatMap(({ explains }) => explains)),
    restsOn: unique(equal.flatMap(({ restsOn, explains }) => restsOn ?? explains)),
  };
}

function mergeAlong(view: RunView, claims: readonly Claim[], kind: FactorName): readonly Claim[] {
  return [...groupedBy(claims, (claim) => keyOf(view, claim, kind)).values()].reduce((all, equal) => {
    const [first, second] = equal;
    return first === undefined || second === undefined ? all : replacing(all, equal, merged(first, equal, kind));
  }, claims);
}

const MERGED_KINDS: readonly FactorName[] = ['node', 'identity', 'spec', 'everything'];

/** Equal claims against several nodes or identities are one. */
export const mergeEqualClaims: PassFunction = (view, claims) =>
  claims.length < 2 ? claims : MERGED_KINDS.reduce((all, kind) => mergeAlong(view, all, kind), claims);
