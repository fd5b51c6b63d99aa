import { type Capture, type Expected, type ExpectedCall, type Matcher, selectionName } from '../../model/spec.js';
import { testMatcher } from './matchers.js';

const wordingOf = (matcher: Matcher): string => testMatcher(matcher, { value: '', exists: true }).wording;

function callText({ name, arguments: matchers = {} }: ExpectedCall): string {
  const conditions = Object.entries(matchers).map(
    ([expression, matcher]) => `${selectionName(expression, 'the arguments')} ${wordingOf(matcher)}`,
  );
  return `call of ${name}${conditions.length === 0 ? '' : `, with ${conditions.join(' and ')}`}`;
}

/** Completes "expected ..." from the spec alone. Variables stay unfilled, because a response may have set them. */
export function conditionText(expected: Expected | Capture): string {
  if (!('kind' in expected)) return `a value to capture as ${expected.name}`;
  switch (expected.kind) {
    case 'status':
      return `status ${expected.accepted.join(' or ')}`;
    case 'refused':
      return 'a refusal';
    case 'header':
      return `header ${expected.name} ${wordingOf(expected.matcher)}`;
    case 'json':
      return `${selectionName(expected.expression)} ${wordingOf(expected.matcher)}`;
    case 'contentJson':
      return `${selectionName(expected.expression, 'the JSON')} of the content ${wordingOf(expected.matcher)}`;
    case 'finishReason':
      return `the finish reason ${wordingOf(expected.matcher)}`;
    case 'body':
    case 'content':
    case 'rows':
    case 'keys':
    case 'ttl':
      return `the ${expected.kind} ${wordingOf(expected.matcher)}`;
    case 'shippedSchema':
      return `a body that fits the schema ${expected.name}`;
    case 'schema':
      return 'a body that fits the schema';
    case 'contentSchema':
      return 'content that fits the schema';
    case 'sameOnAllNodes':
      return `${selectionName(expected.expression)} to be the same on all nodes`;
    case 'sameAsRows':
      return 'the rows of the query';
    case 'toolCall':
      return `a ${callText(expected)}`;
    case 'forbiddenToolCall':
      return `no ${callText(expected)}`;
    case 'noOtherToolCall':
      return `no call other than ${expected.names.join(', ')}`;
    case 'noToolCall':
      return 'no tool call';
    case 'answerableCalls':
      return expected.names.length === 0
        ? 'no tool call, because the next turn has no toolResults'
        : `a call of ${expected.names.join(' or ')} and of no other tool, because toolResults has no other result`;
    case 'servedBy':
      return `a route and a response of only ${expected.providers.join(' or ')}`;
    case 'answeredBy':
      return `a response from ${expected.providers.join(' or ')}`;
    case 'maxLatencyMs':
      return `a response within ${expected.limit} ms`;
    case 'maxFirstTokenMs':
      return `the first token within ${expected.limit} ms`;
    case 'maxTokens':
      return `at most ${expected.limit} tokens`;
  }
}
