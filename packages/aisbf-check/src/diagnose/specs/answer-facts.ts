import { droppedFields, droppedForOllama } from '../../contracts/release-limits.js';
import { dataStrings, isPassedCase, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Expected } from '../../model/spec.js';
import { decisiveExchange } from '../facts/gateway-responses.js';
import { casesBySpec, specOfCase } from '../facts/spec-cases.js';
import { joinNamesShort } from '../phrases/suspect-names.js';
import { cachedResponseOf } from './cached-responses.js';
import { answersTo, areOfOneEach, failedAssertionOf, hasWrongAnswer, possibleAnswerers } from './equal-requests.js';
import { rateOfRepeats } from './repeat-counts.js';

/** Returns what the nodes dropped from all these chats, if that fits what the tests missed. */
export function droppedPartOf(view: RunView, failures: readonly JudgedCase[]): 'tools' | 'images' | undefined {
  const parts = failures.map((failure) => {
    const exchange = failure.verdict.code === 'unmet-expectation' && hasWrongAnswer(view, failure) && decisiveExchange(view, failure);
    if (!exchange) return undefined;
    const dropped = droppedForOllama(view.ctx.contract, exchange.request.body, exchange.reading.meaning);
    const kind = failedAssertionOf(view, failure)?.kind;
    const isAboutText = kind === 'content' || kind === 'contentSchema' || kind === 'contentJson';
    return dropped.find((part) => (part === 'images' ? isAboutText : kind === 'toolCall' || kind === 'finishReason' || kind === 'json'));
  });
  return unique(parts).length === 1 ? parts[0] : undefined;
}

const TEXT: readonly Expected['kind'][] = ['content', 'contentSchema', 'contentJson', 'json', 'body', 'schema'];
const LENGTH: readonly Expected['kind'][] = [...TEXT, 'finishReason', 'maxTokens'];
const CALLS: readonly Expected['kind'][] = ['toolCall', 'noToolCall', 'noOtherToolCall', 'finishReason', 'json'];

/** The expectations that a field of a chat decides. Other fields, such as `user` and `top_p`, explain no failure. */
const DECIDED_BY_FIELD: Readonly<Record<string, readonly Expected['kind'][]>> = {
  response_format: TEXT,
  logit_bias: TEXT,
  stop: LENGTH,
  max_completion_tokens: ['finishReason', 'maxTokens', 'json'],
  seed: ['sameOnAllNodes'],
  n: ['json', 'schema'],
  logprobs: ['json', 'schema'],
  top_logprobs: ['json', 'schema'],
  parallel_tool_calls: CALLS,
  functions: CALLS,
  function_call: CALLS,
};

/** Returns the fields that nodes dropped from all these chats, and that decide what the tests missed. */
export function droppedFieldsOf(view: RunView, failures: readonly JudgedCase[]): readonly string[] {
  const fields = failures.map((failure) => {
    const kind = failedAssertionOf(view, failure)?.kind;
    const exchange = decisiveExchange(view, failure);
    if (kind === undefined || exchange?.reading.meaning.code !== 'completed') return [];
    return droppedFields(view.ctx.contract, exchange.request.body).filter((field) => DECIDED_BY_FIELD[field]?.includes(kind));
  });
  return fields.every(({ length }) => length > 0) ? unique(fields.flat()) : [];
}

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
  const wrong = failures.filter((failure) => hasWrongAnswer(view, failure));
  const passes = unique(wrong.map((failure) => answersTo(view, failure))).flatMap((answers) => answers.passes);
  const control = passes.length === 0 ? '' : `; the same request passes with ${providerList(passes)}`;
  const siblings = passes.length === 0 && failures[0] !== undefined ? passingSiblings(view, failures[0]) : [];
  const failingMembers = unique(wrong.flatMap((failure) => dataStrings(failure, 'failingMembers')));
  return [
    ...(wrong.length === 0 ? [] : [`answered by ${providerList(wrong.map((failure) => possibleAnswerers(view, failure)))}${control}`]),
    ...(failingMembers.length === 0 ? [] : [`sent to each member by itself, it fails with ${failingMembers.join(', ')}`]),
    ...(siblings.length === 0 ? [] : [`passed in the same each: ${joinNamesShort(siblings)}`]),
  ];
}

export function cacheFacts(view: RunView, failures: readonly JudgedCase[]): readonly string[] {
  const id = failures[0] && cachedResponseOf(view, failures[0])?.id;
  const nodes = unique(failures.flatMap((failure) => dataStrings(failure, 'failedOn'))).filter((target) => target !== 'balancer');
  const where = nodes.length === 0 ? 'seen only through the balancer' : `also without the balancer, on ${joinNamesShort(nodes)}`;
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
