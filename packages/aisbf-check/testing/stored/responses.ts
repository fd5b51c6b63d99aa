import type { Observation } from '../../src/model/observation.js';
import { memoizePerObject } from '../../src/model/once.js';
import type { ProbeRequest } from '../../src/model/probe-request.js';
import type { RunRecord } from '../../src/record/events.js';

const modelOf = (body: unknown): unknown => (typeof body === 'object' && body !== null && 'model' in body ? body.model : undefined);

/** Returns the fields that a probe shares with its repetitions: all except its number, prompt and time. */
function likenessOf(request: ProbeRequest): unknown {
  switch (request.kind) {
    case 'http': {
      const { to, bearer, method, path, body, chat, jar } = request;
      return [to, bearer, method, path.replace(/\?.*$/, ''), modelOf(body), chat?.stream, jar];
    }
    case 'sql':
      return [request.account, request.sql];
    case 'redis':
      return ['redis', request.op.name];
    case 'tls':
      return ['tls', request.to];
    case 'bracket':
      return [request.setup.length, request.stimuli.map(likenessOf), request.after.map(({ read }) => likenessOf(read))];
    case 'convergence':
      return request.changes.map(({ name }) => name);
  }
}

/** Looks up the response to a probe in a stored run record. */
export interface StoredResponses {
  /** Finds exactly this probe. */
  same(request: ProbeRequest): Observation | undefined;
  /** Finds the last probe that this one repeats. Checks retry after a failure, and the record of a healthy run has no such retries. */
  alike(request: ProbeRequest): Observation | undefined;
}

export const responsesIn = memoizePerObject(({ observations }: RunRecord): StoredResponses => {
  const likeness = (request: ProbeRequest): string => JSON.stringify(likenessOf(request));
  const byKey = new Map(observations.map((one) => [one.question.key, one]));
  const byLikeness = new Map(observations.filter(({ outcome }) => outcome.kind !== 'withheld').map((one) => [likeness(one.question), one]));
  return { same: ({ key }) => byKey.get(key), alike: (request) => byLikeness.get(likeness(request)) };
});
