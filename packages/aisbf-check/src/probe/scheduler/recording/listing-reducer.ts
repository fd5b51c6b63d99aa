import type { Judging } from '../../../checks/core/judging.js';
import { configListingAt } from '../../../contracts/config-listings.js';
import { httpResponseOf, responseView } from '../../../contracts/http-response.js';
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
 * Reduces configuration listings, such as a node's list of providers, to the fields that checks read before they go into the run record.
 * The other fields may hold secrets under any name. A listing is kept whole if a user-defined ("own") check or the cluster file reads it.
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
   * Returns the observation as it should be recorded. Returns undefined if a user-defined check may still request the same listing and need
   * all of it. {@link ListingReducer.takeDeferred} then returns it at the end of the run.
   */
  forRecord(observation: Observation): Observation | undefined {
    const { question: request } = observation;
    if (request.kind !== 'http' || request.method !== 'GET') return observation;
    const isStepOfUserSpec = request.step !== undefined;
    if (isStepOfUserSpec) return observation;
    const path = withoutQuery(request.path);
    if (configListingAt(path) === undefined) return observation;
    if (this.#isDeclared(request.path) || this.#isReadByOwnCheck(path)) return observation;
    if (!this.#hasOwnChecks) return reduced(observation, path);
    this.#deferred.push({ observation, path });
    return undefined;
  }

  takeDeferred(): readonly Observation[] {
    return this.#deferred
      .splice(0)
      .map(({ observation, path }) => (this.#isReadByOwnCheck(path) ? observation : reduced(observation, path)));
  }

  /** Wraps a test case of a user-defined check, a generator that yields its requests, and notes which paths it requests. */
  *watchOwnCheck<T>(work: Judging<T>): Judging<T> {
    let step = work.next();
    while (step.done !== true) {
      this.#noteRequests(step.value);
      step = work.next(yield step.value);
    }
    return step.value;
  }

  #noteRequests(requests: readonly ProbeRequest[]): void {
    // A check that waits for no probe (`afterAll`) is given the responses of all checks.
    if (requests.length === 0) this.#mayOwnChecksReadAll = true;
    for (const request of requests) {
      // A bracket contains HTTP requests (`stimuli`). A convergence is a longer sequence, and is assumed to read any listing.
      if (request.kind === 'http') this.#pathsOfOwnChecks.add(withoutQuery(request.path));
      else if (request.kind === 'bracket') for (const { path } of request.stimuli) this.#pathsOfOwnChecks.add(withoutQuery(path));
      else if (request.kind === 'convergence') this.#mayOwnChecksReadAll = true;
    }
  }

  #isReadByOwnCheck(path: string): boolean {
    return this.#mayOwnChecksReadAll || this.#pathsOfOwnChecks.has(path);
  }
}
