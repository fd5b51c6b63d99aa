import { configListingAt } from '../../../contracts/config-listings.js';
import { httpResponseOf, responseView } from '../../../contracts/http-response.js';
import type { Judging } from '../../../engine/judging.js';
import type { Observation } from '../../../model/observation.js';
import type { ProbeRequest } from '../../../model/probe-request.js';

const withoutQuery = (path: string): string => path.split('?', 1)[0] ?? path;

/** Returns the observation with only the fields that built-in checks read. A malformed listing is kept, so that checks can report it. */
function reduced(observation: Observation, path: string): Observation {
  const response = httpResponseOf(observation);
  if (response?.status !== 200) return observation;
  const listing = configListingAt(path)?.safeParse(responseView(response).json);
  if (listing?.success !== true) return observation;
  return { ...observation, outcome: { kind: 'answered', answer: { ...response, body: JSON.stringify(listing.data) } } };
}

/**
 * Keeps only the fields of a configuration listing that built-in checks read, because any other field may hold a secret. A listing is kept
 * whole if the cluster file or an own check reads it.
 */
export class ListingReducer {
  readonly #isDeclared: (path: string) => boolean;
  readonly #hasOwnChecks: boolean;
  readonly #pathsOfOwnChecks = new Set<string>();
  #mayOwnChecksReadAll = false;
  readonly #deferred: { readonly observation: Observation; readonly path: string }[] = [];

  /** @param isDeclared whether a `consistency` item of the cluster file reads this path */
  constructor(isDeclared: (path: string) => boolean, hasOwnChecks: boolean) {
    this.#isDeclared = isDeclared;
    this.#hasOwnChecks = hasOwnChecks;
  }

  /**
   * Returns the observation as it should be recorded. Returns undefined if the decision must wait, because an own check may still request
   * the whole listing. {@link ListingReducer.takeDeferred} returns such observations at the end of the run.
   */
  forRecord(observation: Observation): Observation | undefined {
    const { question } = observation;
    if (question.kind !== 'http' || question.method !== 'GET') return observation;
    const isStepOfUserSpec = question.step !== undefined;
    if (isStepOfUserSpec) return observation;
    const path = withoutQuery(question.path);
    if (configListingAt(path) === undefined) return observation;
    if (this.#isDeclared(question.path) || this.#isReadByOwnCheck(path)) return observation;
    if (!this.#hasOwnChecks) return reduced(observation, path);
    this.#deferred.push({ observation, path });
    return undefined;
  }

  takeDeferred(): readonly Observation[] {
    return this.#deferred
      .splice(0)
      .map(({ observation, path }) => (this.#isReadByOwnCheck(path) ? observation : reduced(observation, path)));
  }

  *watchOwnCheck<T>(testCase: Judging<T>): Judging<T> {
    let step = testCase.next();
    while (step.done !== true) {
      this.#noteRequests(step.value);
      step = testCase.next(yield step.value);
    }
    return step.value;
  }

  #noteRequests(requests: readonly ProbeRequest[]): void {
    // A check that yields an empty list (`afterAll`) later receives the responses of all checks.
    if (requests.length === 0) this.#mayOwnChecksReadAll = true;
    for (const request of requests) {
      if (request.kind === 'http') this.#pathsOfOwnChecks.add(withoutQuery(request.path));
      else if (request.kind === 'bracket') {
        for (const { path } of request.stimuli) this.#pathsOfOwnChecks.add(withoutQuery(path));
      } else if (request.kind === 'convergence') {
        // Its polls may read any listing.
        this.#mayOwnChecksReadAll = true;
      }
    }
  }

  #isReadByOwnCheck(path: string): boolean {
    return this.#mayOwnChecksReadAll || this.#pathsOfOwnChecks.has(path);
  }
}
