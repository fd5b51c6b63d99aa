import { uniqBy } from 'es-toolkit';
import { dataNumber, dataString, groupedBy, isFailedCase, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import { suspectsName } from '../../model/fingerprint.js';
import { makeClaim } from '../claims/make-claim.js';
import { itemFailuresWithoutControl, itemsAsSpecs } from '../facts/consistency-items.js';
import { decisiveExchange } from '../facts/exchanges.js';
import { casesBySpec, specOfCase } from '../facts/spec-cases.js';
import { suspectsLocationPhrase } from '../phrases/counts-sentence.js';
import { repeatRequestCommand } from '../phrases/failed-request.js';
import { rerunDiagnoseCommand } from '../phrases/follow-up.js';
import { joinAllNames } from '../phrases/suspect-names.js';
import type { Claim } from '../rule.js';
import { cachedResponseOf } from './cached-responses.js';
import { hasWrongReply, possibleServingProviders } from './equal-requests.js';
import { answerFacts, cacheFacts, repeatFacts } from './failure-facts.js';
import type { FailureScope, ScopedFailures } from './failure-scope.js';
import { failsSometimes } from './repeat-counts.js';
import { cluesOf } from './response-clues.js';
import { scopesAcrossSpecs } from './scope-across-specs.js';

const RULE = 'specs';
const MAX_FACTS = 4;
/** A longer curl command, as for a long prompt, would fill the screen. */
export const MAX_COMMAND_LENGTH = 800;
/** A title shortens the name of a spec only beyond this length. */
const MAX_NAME_LENGTH = 80;

function answerVariantOf(view: RunView, failures: readonly JudgedCase[], kind: FailureScope['kind']) {
  const isEmptyAnswer = (failure: JudgedCase): boolean => decisiveExchange(view, failure)?.reading.meaning.isEmpty === true;
  if (kind === 'cache' && failures.every((failure) => cachedResponseOf(view, failure)?.isKnownLimit)) return 'cache-key';
  if (kind === 'cache' && failures.every((failure) => cachedResponseOf(view, failure)?.ageMs !== undefined)) return 'old-answer';
  if (kind === 'provider-error' && failures.every(isEmptyAnswer)) return 'empty-answer';
  return kind === 'node' && failures.every((failure) => hasWrongReply(view, failure)) ? 'completions' : undefined;
}

function shortened(name: string): string {
  const characters = [...name];
  return characters.length <= MAX_NAME_LENGTH ? name : `${characters.slice(0, MAX_NAME_LENGTH - 1).join('')}…`;
}

export const isSpecClaim = ({ rule }: Claim): boolean => rule === RULE;

const specNamesOf = (failures: readonly JudgedCase[]): readonly string[] => unique(failures.flatMap(({ cell }) => cell.part ?? []));

const locationOf = (testCase: JudgedCase): string => `${dataString(testCase, 'file')}:${dataNumber(testCase, 'line')}`;

export const failureFact = (testCase: JudgedCase): string =>
  dataString(testCase, 'file') === '' ? testCase.verdict.reason : `${locationOf(testCase)}: ${testCase.verdict.reason}`;

/** Each failed line of a spec file gets one fact, with the first response as its example. */
function factsOf(failures: readonly JudgedCase[]): readonly string[] {
  const examples = uniqBy(failures, (testCase) => `${testCase.cell.part} ${locationOf(testCase)} ${testCase.verdict.code}`);
  const facts = unique(examples.map(failureFact));
  return facts.length <= MAX_FACTS ? facts : [...facts.slice(0, MAX_FACTS), `${facts.length} expectations fail in total`];
}

function nextCommand(view: RunView, failures: readonly JudgedCase[]): string {
  const testCase = failures.find(({ cell }) => cell.entry === 'direct') ?? failures[0];
  const decisiveKey = testCase?.verdict.evidence[0];
  const request = decisiveKey === undefined ? undefined : view.seen.get(decisiveKey)?.question;
  const steps = testCase === undefined ? [] : (specOfCase(view, testCase)?.steps ?? []);
  // A request cannot be repeated by itself if it needs an earlier step, a cleanup or the cookies of a session (`jar`).
  const isRepeatable = request?.kind === 'http' && steps.length === 1 && request.effect !== 'mutates' && request.jar === undefined;
  const ranOnOneMachine = view.vantages === undefined;
  const command = isRepeatable && ranOnOneMachine ? repeatRequestCommand(view, request) : undefined;
  return command !== undefined && command.length <= MAX_COMMAND_LENGTH
    ? command
    : rerunDiagnoseCommand(view, { spec: testCase?.cell.part ?? '' });
}

const isCache = (scope: FailureScope | undefined): boolean => scope?.kind === 'cache' || scope?.kind === 'balancer-cache';

function factsOfScope(view: RunView, failures: readonly JudgedCase[], scope: FailureScope | undefined): readonly string[] {
  if (isCache(scope)) return cacheFacts(view, failures);
  return scope === undefined || scope.kind === 'provider' ? answerFacts(view, failures) : [];
}

/** A variant of the finding `spec-fails`, with the values of its texts. */
interface Wording {
  readonly variant: string;
  readonly values: Readonly<Record<string, string>>;
}

function claimFor(view: RunView, failures: readonly JudgedCase[], scope: FailureScope | undefined, wording?: Wording): Claim {
  const [name = '', ...otherNames] = specNamesOf(failures);
  const clues = isCache(scope) ? [] : cluesOf(view, failures, scope === undefined || scope.kind === 'provider');
  // A later variant overrides an earlier one, so the strongest clue comes last.
  const clueVariants = clues.map(({ variant }) => variant).toReversed();
  const clueValues = Object.fromEntries(clues.flatMap(({ values = {} }) => Object.entries(values)));
  const answerers = joinAllNames(unique(failures.flatMap((failure) => possibleServingProviders(view, failure))));
  const commonFields = {
    facts: [
      ...clues.flatMap(({ facts }) => facts),
      ...repeatFacts(view, failures),
      ...factsOfScope(view, failures, scope),
      ...factsOf(failures),
    ],
    next: nextCommand(view, failures),
    explains: failures,
    isHarmless: failures.every((testCase) => specOfCase(view, testCase)?.severity === 'warning'),
  };
  if (scope === undefined) {
    const variants = [wording?.variant ?? (failures.some(failsSometimes) ? 'varies' : undefined), ...clueVariants];
    const finding = {
      id: 'spec-fails',
      variants,
      values: { name: shortened(name), answerers, ...wording?.values, ...clueValues },
    } as const;
    return makeClaim(RULE, { ...commonFields, finding, suspects: [{ factor: 'spec', level: name }] });
  }
  const titleStart = otherNames.length === 0 ? `Spec "${shortened(name)}" fails` : `${otherNames.length + 1} specs fail`;
  const { kind, suspects, rivals = [] } = scope;
  const where = suspects.every(({ factor }) => factor === 'node' || factor === 'entry') ? ` ${suspectsLocationPhrase(suspects)}` : '';
  const finding = {
    id: 'spec-fails-on-component',
    variants: [kind, answerVariantOf(view, failures, kind), ...clueVariants],
    values: {
      ...clueValues,
      specsFail: titleStart,
      specsFailWhere: titleStart + where,
      answerers,
      anySuspect: suspects.map(({ level }) => `"${level}"`).join(' or '),
    },
  } as const;
  const claim = makeClaim(RULE, { ...commonFields, finding, suspects, rivals, attribution: rivals.length > 0 ? 'aliased' : 'attributed' });
  // Without its repeats, the finding would have named the spec.
  const restsOnRepeats = kind === 'node' && failures.some(({ repeats }) => repeats !== undefined);
  return restsOnRepeats ? { ...claim, replaced: claimsWithoutScope(view, failures) } : claim;
}

/** Returns one claim for each spec, which blames no component. */
export const claimsWithoutScope = (view: RunView, failures: readonly JudgedCase[], wording?: Wording): readonly Claim[] =>
  [...groupedBy(failures, ({ cell }) => cell.part).values()].map((ofSpec) => claimFor(view, ofSpec, undefined, wording));

const groupKeyOf = ({ failures, scope }: ScopedFailures): string =>
  scope === undefined ? `spec ${failures[0]?.cell.part}` : `${isCache(scope)} ${suspectsName(scope.suspects)}`;

/** There is one claim for each component with which failures correlate, and one for each spec whose failures correlate with none. */
export function claimsForFailedTests(view: RunView, isOpen: (testCase: JudgedCase) => boolean): readonly Claim[] {
  const scoped = [...casesBySpec(view).values()].flatMap((tests) => {
    const failures = tests.filter((testCase) => isFailedCase(testCase) && isOpen(testCase));
    return failures.length === 0 ? [] : scopesAcrossSpecs(view, failures, tests);
  });
  return [...groupedBy(scoped, groupKeyOf).values()].flatMap((group) => {
    const scopes = group.flatMap(({ scope }) => scope ?? []);
    // The scope `may-vary` rests only on a model's output or on timing, so any other scope is preferred.
    const scope = scopes.find(({ kind }) => kind !== 'may-vary') ?? scopes[0];
    const failures = group.flatMap((scoped) => scoped.failures);
    const claim = claimFor(view, failures, scope);
    // A provider is not charged with a response that the node composed. Waivers and baselines may still name it.
    const isOfNodes =
      scope?.suspects.some(({ factor }) => factor === 'provider') && cluesOf(view, failures, true).some(({ isOfNode }) => isOfNode);
    return isOfNodes ? claimsWithoutScope(view, failures).map((unscoped) => ({ ...unscoped, replaced: [claim] })) : claim;
  });
}

export const claimsForSpecs = (view: RunView, explained: ReadonlySet<CaseId>): readonly Claim[] => [
  ...claimsForFailedTests(view, ({ id }) => !explained.has(id)),
  ...claimsForFailedTests(itemsAsSpecs(view), ({ id }) => !explained.has(id) && itemFailuresWithoutControl(view).has(id)),
];
