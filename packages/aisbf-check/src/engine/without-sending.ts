import type { CheckContext } from './check.js';
import { replay } from './check-driver.js';
import { afterAll, type Judging, type Responses } from './judging.js';
import { notSentPlaceholder } from './not-sent.js';
import { sharedAcrossCases } from './shared.js';

interface Snapshot {
  readonly responses: Responses;
  /** A copy of the run's context. Results are cached for each context object, so the copy keeps them out of the caches of the live run. */
  readonly ctx: CheckContext;
}

const SNAPSHOT_KEY = '';

const sharedSnapshot = sharedAcrossCases(
  () => SNAPSHOT_KEY,
  function* (ctx, _: undefined): Judging<Snapshot> {
    return { responses: yield* afterAll(), ctx: { ...ctx } };
  },
);

/**
 * Runs a generator without sending the requests that it yields. The generator gets the responses that other checks have already received.
 * Any other request counts as skipped. Use this for information that helps but is not worth an extra request.
 */
export function* fromExistingResponses<T>(ctx: CheckContext, createGenerator: (ctx: CheckContext) => Judging<T>): Judging<T> {
  const snapshot = yield* sharedSnapshot(ctx, undefined);
  return replay(createGenerator(snapshot.ctx), snapshot.responses, notSentPlaceholder).value;
}
