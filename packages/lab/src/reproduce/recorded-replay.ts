import type { Observation, RunView } from 'aisbf-check';
import { groupBy, sortBy, uniq } from 'es-toolkit';
import { readCompletion } from 'fake-aisbf/upstreams';
import type { Replay, ReplayedResponse, RequestKind } from '../replay/replay.js';
import type { AnsweredCall } from '../replay/replayer.js';
import { requestKindOf } from '../replay/request-kind.js';
import { promptOf } from '../user-files/expected-responses.js';
import { modelCallsInSpecs, type Spec } from '../user-files/spec-calls.js';
import { createAddressRemover, httpResponseOf, readingOf, responseOfProvider, responseToClient } from './recorded-response.js';
import { decisiveObservation, failsOnTime, type JudgedCase } from './spec-failures.js';

/** Who returns a response that a provider made: the provider, or the node that passed it on. */
export type ReplayDepth = 'provider' | 'node';

export const specPrompts = (specs: readonly Spec[]): readonly string[] =>
  uniq(modelCallsInSpecs(specs).flatMap(({ messages }) => promptOf(messages) || []));

/** Leaves out the calls for the checker's own control chats. */
export function callsOfSpecs({ ctx }: RunView, calls: readonly AnsweredCall[]): readonly AnsweredCall[] {
  const prompts = modelCallsInSpecs(ctx.cluster.specs ?? []).flatMap(({ messages }) => (messages.length > 0 ? promptOf(messages) : []));
  return calls.filter(({ sent }) => prompts.length === 0 || prompts.some((prompt) => readCompletion(sent).text.includes(prompt)));
}

export function kindOf({ question, outcome }: Observation, prompts: readonly string[]): RequestKind | undefined {
  if (question.kind !== 'http' || question.to.kind === 'neighbour' || outcome.kind === 'withheld') return undefined;
  const { to, method, path, bearer, body, bodyBytes = Buffer.byteLength(JSON.stringify(body ?? '')) } = question;
  const token = bearer.kind === 'identity' ? bearer.id : bearer.kind !== 'none';
  return requestKindOf({ node: to.kind === 'node' ? to.id : undefined, method, url: path, token, json: body, bytes: bodyBytes }, prompts);
}

/** Returns a text that equal errors share, or undefined for a well-formed success. */
function errorOf(observation: Observation): string | undefined {
  const { question, outcome } = observation;
  if (outcome.kind === 'unanswered') return outcome.class;
  const http = httpResponseOf(observation);
  if (http === undefined || question.kind !== 'http') return undefined;
  const { isFromGateway, meaning, words } = readingOf(observation);
  const isError = http.status >= 400 || http.incomplete || isFromGateway || (question.chat !== undefined && meaning.code !== 'completed');
  return isError ? `${http.status} ${words}` : undefined;
}

/** Returns the observations with the errors on which the test cases failed, also where another test case met the same error. */
function wrongResponses(view: RunView, failed: readonly JudgedCase[]): ReadonlySet<Observation> {
  // A success is wrong only if it alone decided the result, as a model's text or a listing does.
  const decisive = failed.flatMap((testCase) => decisiveObservation(view, testCase) ?? []);
  const evidence = failed.flatMap(({ verdict }) => verdict.evidence).flatMap((key) => view.seen.get(key) ?? []);
  const errors = [...decisive, ...evidence].filter((observation) => errorOf(observation) !== undefined);
  const texts = new Set(errors.map(errorOf));
  // On a healthy node, the same error is the right response, such as 403 to an invalid token. The balancer passes on any node's errors.
  const nodes = new Set([undefined, ...errors.map(({ question }) => question.factors.node)]);
  const keys = new Set(decisive.map(({ question }) => question.key));
  const hasSameError = (observation: Observation): boolean =>
    nodes.has(observation.question.factors.node) && texts.has(errorOf(observation));
  return new Set(view.record.observations.filter((one) => keys.has(one.question.key) || hasSameError(one)));
}

/** Returns how long the responses took that were late for these test cases, with the repeats that confirmed them. */
function delays(view: RunView, late: readonly JudgedCase[]): ReadonlyMap<Observation, number> {
  const keys = new Set(late.flatMap(({ verdict }) => verdict.evidence));
  const isLate = ({ question }: Observation): boolean =>
    keys.has(question.key) || (question.kind === 'http' && keys.has(question.chat?.confirms ?? ''));
  return new Map(view.record.observations.filter(isLate).map((one) => [one, Math.round(one.durationMs)]));
}

/**
 * Builds the replay of some failed test cases. Each kind of request keeps its recorded order of right and wrong responses, and so their rate.
 * @param specs those that run in the lab
 */
export function recordedReplay(view: RunView, failed: readonly JudgedCase[], specs: readonly Spec[], depth: ReplayDepth): Replay {
  const late = failed.filter((testCase) => failsOnTime(view, testCase));
  const delayOf = delays(view, late);
  const wrong = wrongResponses(
    view,
    failed.filter((testCase) => !late.includes(testCase)),
  );
  const removeAddresses = createAddressRemover(view);
  function responseOf(observation: Observation): ReplayedResponse | undefined {
    if (!wrong.has(observation)) return delayOf.has(observation) ? { delayMs: delayOf.get(observation) } : undefined;
    const ofProvider = depth === 'provider' ? responseOfProvider(observation) : undefined;
    return ofProvider === undefined ? responseToClient(observation) : { ...ofProvider, isFromProvider: true };
  }

  const responses: ReplayedResponse[] = [];
  const indexes = new Map<string, number>();
  function indexOf(response: ReplayedResponse): number {
    const index = indexes.get(JSON.stringify(response)) ?? responses.push(removeAddresses(response)) - 1;
    indexes.set(JSON.stringify(response), index);
    return index;
  }

  const allPrompts = specPrompts(view.ctx.cluster.specs ?? []);
  const labPrompts = specPrompts(specs);
  const sent = sortBy(view.record.observations, ['atMs']).flatMap((observation) => {
    const kind = kindOf(observation, allPrompts);
    if (kind === undefined || (kind.contains !== undefined && !labPrompts.includes(kind.contains))) return [];
    const response = responseOf(observation);
    return [{ kind, turn: response === undefined ? null : indexOf(response) }];
  });
  const requests = Object.values(groupBy(sent, ({ kind }) => JSON.stringify(kind))).flatMap((alike) => {
    const turns = alike.map(({ turn }) => turn);
    return alike.slice(0, 1).map(({ kind }) => ({ kind, turns: uniq(turns).length === 1 ? turns.slice(0, 1) : turns }));
  });
  const replayed = requests.filter(({ turns }) => turns.some((turn) => turn !== null));
  // Without a rule that names its prompt, a spec that passed would take the turns of other chats.
  const passing = labPrompts
    .filter((prompt) => !replayed.some(({ kind }) => kind.contains === prompt))
    .flatMap((prompt) => requests.find(({ kind }) => kind.contains === prompt) ?? []);
  return { responses, requests: [...replayed, ...passing] };
}
