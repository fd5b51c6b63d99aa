import { maxBy, uniq, upperFirst } from 'es-toolkit';
import { dataNumber, failsWith, isFailedCase, mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { makeClaim } from '../claims/make-claim.js';
import { mayPrecedeCall } from '../claims/unproven-call.js';
import { isOutsideTokenScope } from '../facts/denials.js';
import { decisiveExchange } from '../facts/exchanges.js';
import { differsOnlyInTime, hasValidResponses, isOfCommand, specOfCase } from '../facts/spec-cases.js';
import { wrongMemberFacts } from '../facts/tested-members.js';
import { responsePrefixText } from '../phrases/cache-text.js';
import { suspectsLocationPhrase } from '../phrases/counts-sentence.js';
import { joinAllNames } from '../phrases/suspect-names.js';
import type { Claim } from '../rule.js';
import { cachedResponseOf } from './cached-responses.js';
import type { Clue } from './clue.js';
import { cacheFacts, expectationFacts, providerFacts, repeatFacts } from './failure-facts.js';
import type { FailureScope } from './failure-scope.js';
import { forcedCallDefectIn } from './forced-calls.js';
import { nextCommand } from './next-command.js';
import { attemptsOf, failsSometimes } from './repeat-counts.js';
import { cluesInResponse, cluesInResponseOrRequest } from './response-clues.js';
import { sameTextClue, sameTextOf } from './same-text.js';
import { hasWrongReply, possibleServingProviders } from './wrong-replies.js';

// This file builds the two kinds of claim about specs:
// - with a scope, which is the component that the failures depend on: `Spec "a" fails on aisbf-2`. Its `kind` is, for example, `node`,
//   `provider` (the request passes with other providers) or `provider-error` (every failure is an error of a provider).
// - without a scope, so that the spec itself is the suspect: `Spec "a" fails`
// A suspect has a type (`factor`) and a name (`level`), as in `{ factor: 'node', level: 'aisbf-2' }`.
// A claim gets its title and advice from a list of variants, in which a later variant overrides an earlier one.

const RULE = 'specs';

export const isSpecClaim = ({ rule }: Claim): boolean => rule === RULE;

const specNameOf = ({ test }: JudgedCase): string | undefined => test.part;

const specNamesOf = (failures: readonly JudgedCase[]): readonly string[] => uniq(failures.flatMap((judged) => specNameOf(judged) ?? []));

const MAX_NAME_LENGTH_IN_TITLE = 80;

export function nameInTitle(name: string): string {
  const characters = [...name];
  return characters.length <= MAX_NAME_LENGTH_IN_TITLE ? name : `${characters.slice(0, MAX_NAME_LENGTH_IN_TITLE - 1).join('')}…`;
}

/** Returns the start of a title: `Spec "a" fails`, or for the command after `--`, `Your tests (pytest) fail`. */
const failsPhrase = (name: string, failures: readonly JudgedCase[]): string =>
  failures.every(isOfCommand) ? `${upperFirst(nameInTitle(name))} fail` : `Spec "${nameInTitle(name)}" fails`;

/** The advice for a spec speaks of its lines and keys, which a command does not have. */
function defaultVariantOf(failures: readonly JudgedCase[]): string | undefined {
  const varies = failures.some(failsSometimes);
  if (!failures.every(isOfCommand)) return varies ? 'varies' : undefined;
  if (varies) return 'command-varies';
  return failures.every(hasValidResponses) ? 'valid-responses' : 'command';
}

/** The strongest clue is first, and its variant must come last to win. */
const variantsOfClues = (clues: readonly Clue[]) => clues.map(({ variant }) => variant).toReversed();

const valuesOfClues = (clues: readonly Clue[]) => Object.fromEntries(clues.flatMap(({ values = {} }) => Object.entries(values)));

const tokenVariantsOf = (view: RunView, failures: readonly JudgedCase[]): readonly string[] =>
  failures.every((failure) => isOutsideTokenScope(view, failure)) ? ['token-scope'] : [];

/** Returns the value of the placeholder `answerers`: the providers that may have served these tests. */
function servingProvidersText(view: RunView, failures: readonly JudgedCase[]): string {
  const providers = failures.flatMap((failure) => possibleServingProviders(view, failure));
  return joinAllNames(uniq(providers));
}

/** Returns what both kinds of claim have. `facts` are lines of evidence, and `sourceFacts` name the provider or cache that responded. */
function commonParts(view: RunView, failures: readonly JudgedCase[], clues: readonly Clue[], sourceFacts: readonly string[]) {
  const clueFacts = clues.flatMap(({ facts }) => facts);
  return {
    facts: [...clueFacts, ...wrongMemberFacts(failures), ...repeatFacts(view, failures), ...sourceFacts, ...expectationFacts(failures)],
    next: nextCommand(view, failures),
    explains: failures,
    // The finding is only a warning if the user gave all its specs `severity: warning`.
    isHarmless: failures.every((judged) => specOfCase(view, judged)?.severity === 'warning'),
  };
}

/** A variant of the finding `spec-fails` that the caller chooses, with the values for its placeholders. */
interface Wording {
  readonly variant: string;
  readonly values: Readonly<Record<string, string>>;
}

function claimAgainstSpec(view: RunView, failures: readonly JudgedCase[], wording: Wording | undefined): Claim {
  const [name = ''] = specNamesOf(failures);
  const clues = cluesInResponseOrRequest(view, failures);
  const defaultVariant = defaultVariantOf(failures);
  const timeVariants = failures.every(differsOnlyInTime) ? ['timestamp'] : [];
  return makeClaim(RULE, {
    ...commonParts(view, failures, clues, providerFacts(view, failures)),
    finding: {
      id: 'spec-fails',
      variants: [wording?.variant ?? defaultVariant, ...tokenVariantsOf(view, failures), ...variantsOfClues(clues), ...timeVariants],
      values: {
        specFails: failsPhrase(name, failures),
        answerers: servingProvidersText(view, failures),
        ...wording?.values,
        ...valuesOfClues(clues),
      },
    },
    suspects: [{ factor: 'spec', level: name }],
  });
}

/**
 * Returns one claim for each spec among the failures. It names the spec, and blames no component.
 *
 * @example `Spec "a" fails`, `Spec "a" fails intermittently`, or with a clue `Spec "a" fails with a cut-off reply`
 */
export function claimsWithoutScope(view: RunView, failures: readonly JudgedCase[], wording?: Wording): readonly Claim[] {
  const failuresBySpec = mapByKnownKey(failures, specNameOf);
  return [...failuresBySpec.values()].map((ofSpec) => claimAgainstSpec(view, ofSpec, wording));
}

/** Each `kind` of scope has a variant of the same name. For some of them, this returns a more specific one if all failures fit it. */
function specificVariantOf(view: RunView, failures: readonly JudgedCase[], { kind }: FailureScope) {
  const hasEmptyReply = (failure: JudgedCase): boolean => decisiveExchange(view, failure)?.reading.meaning.isEmpty === true;
  if (kind === 'provider-error' && failures.every(hasEmptyReply)) return 'empty-answer';
  const errors = failures.flatMap((failure) => decisiveExchange(view, failure) ?? []);
  if (kind === 'provider-error' && mayPrecedeCall(errors)) return 'no-response-quoted';
  const isOnlyLate = attemptsOf(failures).filter(isFailedCase).every(failsWith('too-slow'));
  if ((kind === 'node' || kind === 'may-vary') && isOnlyLate) return 'late-on-node';
  // If a node gets wrong replies and no errors, the advice points to its route and providers, and not to its database.
  if (kind === 'node' && failures.every((failure) => hasWrongReply(view, failure))) return 'wrong-replies';
  if (kind === 'provider' && failures.every(failsWith('too-slow'))) return 'late';
  if (kind === 'provider' && failures.every((failure) => forcedCallDefectIn(view, failure))) return 'forced-call';
  if (kind === 'identity') return tokenVariantsOf(view, failures)[0];
  if (kind !== 'cache') return undefined;
  const responses = failures.map((failure) => cachedResponseOf(view, failure));
  // AISBF leaves images and files out of its cache key, so it mixes up requests that differ only in those.
  if (responses.every((cached) => cached?.differsOnlyInAttachments)) return 'cache-key';
  return responses.every((cached) => cached?.ageMs !== undefined) ? 'old-answer' : undefined;
}

/** Returns the phrases from which each variant builds its title, such as "2 specs fail" and "2 specs fail on aisbf-2". */
function titlePhrases(failures: readonly JudgedCase[], { suspects }: FailureScope) {
  const [name = '', ...otherNames] = specNamesOf(failures);
  const specsFail = otherNames.length === 0 ? failsPhrase(name, failures) : `${otherNames.length + 1} specs fail`;
  // `specsFailWhere` adds a place only for nodes and the balancer (`entry`), and not for a provider or an identity.
  const arePlaces = suspects.every(({ factor }) => factor === 'node' || factor === 'entry');
  return { specsFail, specsFailWhere: arePlaces ? `${specsFail} ${suspectsLocationPhrase(suspects)}` : specsFail };
}

/** Returns the time and the limit of the slowest test, if one was late. */
function lateness(failures: readonly JudgedCase[]): Readonly<Record<string, number>> {
  const slowest = maxBy(failures.filter(failsWith('too-slow')), (judged) => dataNumber(judged, 'ms'));
  return slowest === undefined ? {} : { ms: Math.round(dataNumber(slowest, 'ms')), maxMs: dataNumber(slowest, 'max') };
}

/** Returns the clues for a scope, and the facts about where the responses came from. */
function evidenceOfScope(view: RunView, failures: readonly JudgedCase[], { kind }: FailureScope) {
  // A response from the cache of the nodes or of the balancer was written for another request, so it holds no clue about this one.
  if (kind === 'cache' || kind === 'balancer-cache') return { clues: [], sourceFacts: cacheFacts(view, failures) };
  // A text that does not depend on the prompt has no cause in the request.
  const sameText = kind === 'provider' ? cluesInResponse(view, failures, [sameTextClue]) : [];
  if (sameText.some(({ variant }) => variant === 'same-text')) return { clues: sameText, sourceFacts: [] };
  // Whether AISBF drops a part of a request, such as its tools, can depend on the provider, but not on a node or a token.
  if (kind === 'provider') return { clues: cluesInResponseOrRequest(view, failures), sourceFacts: providerFacts(view, failures) };
  // The advice for an overlong reply points to the provider, but these failures follow another component.
  return { clues: cluesInResponse(view, failures).filter(({ variant }) => variant !== 'overlong'), sourceFacts: [] };
}

/**
 * Returns one claim that blames the scope's component for all these failures.
 *
 * @example `Spec "a" fails on aisbf-2`, `2 specs fail with provider beta`, `Spec "a" fails with the balancer's cache`
 */
export function claimWithScope(view: RunView, failures: readonly JudgedCase[], scope: FailureScope): Claim {
  const { kind, suspects, rivals = [] } = scope;
  const { clues, sourceFacts } = evidenceOfScope(view, failures, scope);
  const claim = makeClaim(RULE, {
    ...commonParts(view, failures, clues, sourceFacts),
    finding: {
      id: 'spec-fails-on-component',
      variants: [kind, specificVariantOf(view, failures, scope), ...variantsOfClues(clues)],
      values: {
        ...valuesOfClues(clues),
        ...titlePhrases(failures, scope),
        answerers: servingProvidersText(view, failures),
        ...lateness(failures),
        prefix: responsePrefixText(view),
        anySuspect: suspects.map(({ level: name }) => `"${name}"`).join(' or '),
      },
    },
    suspects,
    rivals,
    // Rivals are other components that fit the failures equally well. `aliased` says that the run cannot tell them from the suspects.
    attribution: rivals.length > 0 ? 'aliased' : 'attributed',
  });
  // If it took repeats to single out the node, or several prompts or a forced call to name the provider, a run without them may have reported
  // only `Spec "a" fails`. The user may have waived that finding. Listing it under `replaced` makes the waiver apply here too.
  const wasRepeated = failures.some(({ repeats }) => repeats !== undefined);
  const needsNoControl = (failure: JudgedCase): boolean => (sameTextOf(view, failure) ?? forcedCallDefectIn(view, failure)) !== undefined;
  return (kind === 'node' && wasRepeated) || (kind === 'provider' && failures.some(needsNoControl))
    ? { ...claim, replaced: claimsWithoutScope(view, failures) }
    : claim;
}
