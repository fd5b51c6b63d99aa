import { uniq } from 'es-toolkit';
import { dataNumber, dataString, dataStrings, failedWith, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { providerOfMember } from '../../model/member-result.js';
import type { Assertion, Expected, Spec } from '../../model/spec.js';
import { ROUTE_EXPECTATIONS } from '../../specs/run-on-members.js';
import { decisiveChat } from '../facts/chats.js';
import { possibleRespondersOf } from '../facts/responding-providers.js';
import { specOfCase } from '../facts/spec-cases.js';
import { wrongMembersOf } from '../facts/tested-members.js';
import { TEXT_EXPECTATIONS, TOOL_EXPECTATIONS } from './clue.js';

export const assertionsOf = ({ steps }: Spec): readonly Assertion[] => steps.flatMap(({ expect }) => expect);

/** Returns the entry of `expect` that a test missed. The test's result holds the position of that entry in the spec file. */
export function failedAssertionOf(view: RunView, judged: JudgedCase): Assertion | undefined {
  const spec = specOfCase(view, judged);
  if (spec === undefined) return undefined;
  const line = dataNumber(judged, 'line');
  const column = dataNumber(judged, 'column');
  return assertionsOf(spec).find(({ at }) => at.line === line && at.column === column);
}

/** These expectations test what the node did with a chat: which provider it chose, and whether it accepted the request. */
const EXPECTATIONS_OF_NODE: readonly Expected['kind'][] = [...ROUTE_EXPECTATIONS, 'status', 'refused'];

/**
 * Decides whether a test failed because of a provider's reply: the chat succeeded, but the reply was wrong or late.
 *
 * @example A spec expects `content: heron`, and beta replies "no idea": true. It expects `servedBy: [alpha]`, and beta replies: false.
 */
export function hasWrongReply(view: RunView, judged: JudgedCase): boolean {
  const missedExpectation = failedWith(judged, 'unmet-expectation', 'too-slow');
  if (!missedExpectation) return false;
  const gotErrorStatus = dataNumber(judged, 'status') >= 300;
  if (gotErrorStatus) return false;
  const missed = failedAssertionOf(view, judged);
  if (missed !== undefined && EXPECTATIONS_OF_NODE.includes(missed.kind)) return false;
  // A test without any provider, such as `GET /health`, got no provider's reply.
  return possibleServingProviders(view, judged).length > 0;
}

const EXPECTATIONS_OF_CONTENT: readonly Expected['kind'][] = [...TEXT_EXPECTATIONS, ...TOOL_EXPECTATIONS, 'maxTokens'];

/** Like {@link hasWrongReply}, but only for what the model wrote. A reply that was late, or lacked a header, does not count. */
export function hasWrongContent(view: RunView, judged: JudgedCase): boolean {
  if (!failedWith(judged, 'unmet-expectation') || !hasWrongReply(view, judged)) return false;
  // An export has no expectations.
  const missed = failedAssertionOf(view, judged);
  return missed === undefined || EXPECTATIONS_OF_CONTENT.includes(missed.kind);
}

/**
 * Returns the provider that served a test's chat. If the response does not name it, all providers that may have served it are returned.
 *
 * @example A chat to `beta/m` gives `['beta']`. A chat to a rotation over alpha and beta gives both, if nothing rules one of them out.
 */
export function possibleServingProviders(view: RunView, judged: JudgedCase): readonly string[] {
  const wrongMembers = wrongMembersOf([judged]);
  if (wrongMembers.length > 0) return uniq(wrongMembers.map(providerOfMember));
  const knownProvider = dataString(judged, 'servedProvider') ?? judged.factors.provider;
  if (knownProvider !== undefined) return [knownProvider];
  // An autoselect route also calls a provider that only chooses the model. For such a route, `responders` lists those that can reply.
  const responders = dataStrings(judged, 'responders');
  const candidates = responders.length > 0 ? responders : providersOf(judged);
  const chat = decisiveChat(view, judged);
  // The other chats of the run may rule out some candidates, such as a provider that never completes a chat.
  return chat === undefined ? candidates : possibleRespondersOf(view, chat, candidates);
}
