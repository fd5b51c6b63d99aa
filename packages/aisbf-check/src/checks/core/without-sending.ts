import type { CheckContext } from './check.js';
import { replay } from './check-driver.js';
import { afterAll, type Judging, type Responses } from './judging.js';
import { notSentPlaceholder } from './not-sent.js';
import { sharedAcrossCases } from './shared.js';

/** The responses of all checks so far. The context is a copy: work is cached per context object, and must not mix with that of the live run. */
interface Snapshot {
  readonly responses: Responses;
  readonly ctx: CheckContext;
}

/** There is only one snapshot, so its cache key is constant. */
const SNAPSHOT_KEY = '';

/** Waits until all test cases are idle, then takes one snapshot that all of them share. */
const sharedSnapshot = sharedAcrossCases(
  () => SNAPSHOT_KEY,
  function* (ctx, _: undefined): Judging<Snapshot> {
    return { responses: yield* afterAll(), ctx: { ...ctx } };
  },
);

/**
 * Evaluates `work` with only the responses that other checks have already received. `work` is a generator that yields requests; a request
 * that no check has sent counts as skipped. Use this for information that helps but is not worth an extra request.
 */
export function* fromExistingResponses<T>(ctx: CheckContext, work: (ctx: CheckContext) => Judging<T>): Judging<T> {
  const snapshot = yield* sharedSnapshot(ctx, undefined);
  return replay(work(snapshot.ctx), snapshot.responses, notSentPlaceholder).value;
}
