import type { Observation, RunView } from 'aisbf-check/runs';
import { failureOfResponse } from 'aisbf-check/runs';
import { groupBy, uniq } from 'es-toolkit';
import { httpResponseOf, readingOf } from '../recorded-response.js';
import { decisiveObservation, failsOnWords, type JudgedCase, needsRun, specFailureOf } from '../spec-failures.js';
import { keyOfKind } from './node-failures.js';
import { callOf, hasFailed, nodeOf, type RandomFailure, type SentRequest } from './sent-request.js';

const isReplyToSpec = ({ kind, observation }: SentRequest): boolean =>
  kind.contains !== undefined && readingOf(observation).meaning.code === 'completed';

const keyOnAnyNode = ({ kind }: SentRequest): string => keyOfKind(kind, '');

/** A result names only one of its wrong replies, also with `passes`. This adds the others, which fail the same expectation. */
export function withOtherWrongReplies(
  view: RunView,
  failed: readonly JudgedCase[],
  sent: readonly SentRequest[],
  failureOf: (observation: Observation) => SentRequest['failure'],
): readonly SentRequest[] {
  const replies = sent.filter(isReplyToSpec);
  const keyOf = (request: SentRequest): string => `${callOf(request.observation)} ${keyOnAnyNode(request)}`;
  const missed = new Map(
    failed.flatMap((judged) => {
      const failure = specFailureOf(view, judged);
      const decisive = decisiveObservation(view, judged);
      const example = replies.find(({ observation }) => observation === decisive);
      if (example === undefined || failure?.assertion === undefined || !failsOnWords(failure) || needsRun(failure.assertion)) return [];
      return [[keyOf(example), failure.assertion] as const];
    }),
  );
  // Redaction may have changed the text of a reply that passed.
  const results = view.cases.flatMap(({ result, repeats = [] }) => [result, ...repeats]);
  const passedKeys = new Set(results.flatMap(({ status, evidence }) => (status === 'pass' ? evidence : [])));
  function isWrong(request: SentRequest): boolean {
    const { observation, kind } = request;
    const [assertion, response] = [missed.get(keyOf(request)), httpResponseOf(observation)];
    if (assertion === undefined || response === undefined || !isReplyToSpec(request)) return false;
    if (passedKeys.has(observation.question.key) || observation.beforeRedaction !== undefined) return false;
    const expected = { chat: kind.stream ? 'stream' : 'plain', expect: [assertion] } as const;
    return failureOfResponse(expected, { ...response, durationMs: observation.durationMs }) !== undefined;
  }
  return sent.map((request) =>
    !hasFailed(request) && isWrong(request) ? { ...request, failure: failureOf(request.observation) } : request,
  );
}

/**
 * Marks the chats whose replies were wrong or late now and then, on several nodes. A few chats on each node say little about that node,
 * so all nodes share one rate.
 */
export function withVaryingReplies(sent: readonly SentRequest[], nodes: readonly string[]): readonly SentRequest[] {
  const replies = sent.filter((request) => isReplyToSpec(request) && request.random === undefined);
  const failures = new Map<SentRequest, RandomFailure>();
  for (const alike of Object.values(groupBy(replies, keyOnAnyNode))) {
    const failed = alike.filter(hasFailed);
    const [example] = failed;
    const failingNodes = uniq(failed.flatMap((request) => nodeOf(request) ?? []));
    const varies = failed.some(
      ({ kind }) => kind.node !== undefined && alike.some((one) => one.kind.node === kind.node && !hasFailed(one)),
    );
    if (example === undefined || failingNodes.length < 2 || !varies) continue;
    const random = { nodes, models: [], rate: failed.length / alike.length, example };
    for (const request of alike) failures.set(request, random);
  }
  return sent.map((request) => {
    const random = failures.get(request);
    return random === undefined ? request : { ...request, random };
  });
}
