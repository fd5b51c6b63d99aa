import { uniq } from 'es-toolkit';
import { authorOfFailure } from '../../contracts/author.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { ErrorFields } from '../../model/error-classes.js';
import type { Observation } from '../../model/observation.js';
import { watchIn } from '../../patterns/store-samples.js';
import { isRefusedOnPurpose, stepsOf } from '../../patterns/store-steps.js';

/** A reply of Redis begins with a prefix in capitals, and a message of our driver does not. */
const REDIS_PREFIX = /^[A-Z]{3,}\b/;

const redisReply = (text: string): readonly ErrorFields[] => (REDIS_PREFIX.test(text) ? [{ store: 'redis', text }] : []);

function repliesIn(observation: Observation): readonly ErrorFields[] {
  const watch = watchIn(observation);
  if (watch !== undefined) return [...watch.writes.words, ...watch.lost.words].flatMap(redisReply);
  return stepsOf(observation).flatMap(({ request, outcome }): readonly ErrorFields[] => {
    if (outcome.kind !== 'unanswered' || authorOfFailure(outcome) !== 'store') return [];
    if (request?.kind === 'redis') return redisReply(outcome.message);
    if (request?.kind !== 'sql' || isRefusedOnPurpose(request, outcome)) return [];
    return [{ store: 'mysql', text: outcome.message, errorNumber: outcome.errorNumber, sqlState: outcome.sqlState }];
  });
}

export const storeRepliesOf = (view: RunView, cases: readonly JudgedCase[]): readonly ErrorFields[] =>
  uniq(cases.flatMap(({ result }) => result.evidence))
    .flatMap((key) => view.responses.get(key) ?? [])
    .flatMap(repliesIn);
