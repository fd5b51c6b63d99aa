import { dataStrings, isPassedCase, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { casesBySpec, isResponseWrittenByNode, specOfCase } from '../facts/spec-cases.js';
import { ageText } from '../phrases/cache-text.js';
import { joinNamesShort } from '../phrases/suspect-names.js';
import { cachedResponseOf } from './cached-responses.js';
import { answersTo, areOfOneEach, hasWrongReply, possibleServingProviders } from './equal-requests.js';
import { rateOfRepeats } from './repeat-counts.js';

/** Returns `alpha, beta`. A choice such as `beta or gamma` is named only if no response of either is known. */
function providerList(choices: readonly (readonly string[])[]): string {
  const known = unique(choices.filter(({ length }) => length === 1).flat());
  const open = choices.filter((providers) => !providers.some((provider) => known.includes(provider)));
  return [...known, ...unique(open.map((providers) => providers.join(' or ')))].join(', ');
}

function passingSiblings(view: RunView, failure: JudgedCase): readonly string[] {
  const spec = specOfCase(view, failure);
  return [...casesBySpec(view).values()].flatMap((tests) => {
    const other = tests[0] && specOfCase(view, tests[0]);
    return spec && other && areOfOneEach(spec, other) && tests.every(isPassedCase) ? `"${other.name}"` : [];
  });
}

/** Says who gave the wrong answers, and which controls passed. */
export function answerFacts(view: RunView, failures: readonly JudgedCase[]): readonly string[] {
  const wrong = failures.filter((failure) => hasWrongReply(view, failure) && !isResponseWrittenByNode(view, failure));
  const passes = unique(wrong.map((failure) => answersTo(view, failure))).flatMap((answers) => answers.passes);
  const control = passes.length === 0 ? '' : `; the same request passes with ${providerList(passes)}`;
  const siblings = passes.length === 0 && failures[0] !== undefined ? passingSiblings(view, failures[0]) : [];
  const failingMembers = unique(wrong.flatMap((failure) => dataStrings(failure, 'failingMembers')));
  return [
    ...(wrong.length === 0
      ? []
      : [`answered by ${providerList(wrong.map((failure) => possibleServingProviders(view, failure)))}${control}`]),
    ...(failingMembers.length === 0 ? [] : [`sent to each member by itself, it fails with ${failingMembers.join(', ')}`]),
    ...(siblings.length === 0 ? [] : [`passed in the same each: ${joinNamesShort(siblings)}`]),
  ];
}

export function cacheFacts(view: RunView, failures: readonly JudgedCase[]): readonly string[] {
  const { id, ageMs } = (failures[0] && cachedResponseOf(view, failures[0])) ?? {};
  const nodes = unique(failures.flatMap((failure) => dataStrings(failure, 'failedOn'))).filter((target) => target !== 'balancer');
  const where = nodes.length === 0 ? 'seen only through the balancer' : `also without the balancer, on ${joinNamesShort(nodes)}`;
  if (ageMs !== undefined) return [`the answer is ${ageText(ageMs)} old, so it came from a cache and not from the provider, ${where}`];
  return [`the response repeats the id (${id}) and the answer of another request's response, ${where}`];
}

export function repeatFacts(view: RunView, failures: readonly JudgedCase[]): readonly string[] {
  const name = failures.find(({ repeats }) => repeats !== undefined)?.cell.part ?? '';
  const repeated = (casesBySpec(view).get(name) ?? []).filter(({ repeats }) => repeats !== undefined);
  const hasOneIdentity = unique(repeated.map(({ cell }) => cell.identity)).length === 1;
  const counts = repeated.map((test) => {
    const { failed, of } = rateOfRepeats([test]);
    return `${failed} of ${of} on ${test.cell.node ?? 'the balancer'}${hasOneIdentity ? '' : ` as ${test.cell.identity}`}`;
  });
  return counts.length === 0 ? [] : [`failed repeats: ${counts.join(', ')}`];
}
