import type { CheckContext } from './check.js';
import { replay } from './check-driver.js';
import { afterAll, type Judging, type Responses } from './judging.js';
import { notSent } from './not-sent.js';
import { shared } from './shared.js';

/** The responses of all checks, with a copy of the context. Shared work is cached per context and must not mix with that of the live run. */
interface Snapshot {
  readonly responses: Responses;
  readonly ctx: CheckContext;
}

const sharedSnapshot = shared(
  () => '',
  function* (ctx, _: undefined): Judging<Snapshot> {
    return { responses: yield* afterAll(), ctx: { ...ctx } };
  },
);

/**
 * Waits until no test case waits for a probe, then runs a generator against the responses so far. It sends nothing: a probe that no check
 * has sent counts as skipped. Use it for information that helps but is not worth an extra request.
 */
export function* withoutSending<T>(ctx: CheckContext, work: (ctx: CheckContext) => Judging<T>): Judging<T> {
  const snapshot = yield* sharedSnapshot(ctx, undefined);
  return replay(work(snapshot.ctx), snapshot.responses, notSent).value;
}
