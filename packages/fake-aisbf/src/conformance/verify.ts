import type { Behaviour, CallerKind } from './behaviour.js';
import { hasCredentialsFor, type Node, responseOf } from './node-client.js';
import type { Release } from './releases.js';

/** The reason why a behaviour could not be observed. */
export type Gap =
  | 'needs-user'
  /** The node has nothing configured to test the behaviour with. */
  | 'none-here'
  /** The node responded with 429. */
  | 'limited'
  | 'no-answer'
  /** The request was skipped, because the node had stopped responding. */
  | 'given-up'
  /** Repeated requests got different responses. */
  | 'unsteady';

/** The observation of one behaviour. `seen` is the normalised response; if it is undefined, `gap` and `why` give the reason. */
export interface Sight {
  readonly id: string;
  readonly title: string;
  readonly citation: string;
  /** The kind of token that the request carried. */
  readonly as: CallerKind;
  readonly seen: string | undefined;
  readonly gap?: Gap;
  readonly why?: string;
}

/** A behaviour in which a node differs from a release. */
export interface Departure {
  readonly id: string;
  readonly title: string;
  readonly citation: string;
  readonly expected: string;
  readonly seen: string;
}

/** The comparison of a node with one release. */
export interface Likeness {
  readonly name: string;
  /** The number of matching behaviours. */
  readonly same: number;
  /** The number of compared behaviours. */
  readonly of: number;
  readonly departures: readonly Departure[];
  /** The number of independent differences. If the node does not know the user's token, all resulting rejections count as 1. */
  readonly facts: number;
}

/** The remaining behaviours are skipped after this many consecutive requests without a response. */
const MAX_CONSECUTIVE_FAILURES = 3;

/** Requests are sent one at a time, because the node may be in production. */
export async function look(
  node: Node,
  behaviours: readonly Behaviour[],
  onObserved: (observation: Sight) => void = () => undefined,
): Promise<readonly Sight[]> {
  const observations: Sight[] = [];
  let consecutiveFailures = 0;
  for (const behaviour of behaviours) {
    const observation =
      consecutiveFailures < MAX_CONSECUTIVE_FAILURES
        ? await observe(node, behaviour)
        : notObserved(behaviour, 'given-up', 'skipped: the node no longer responds');
    if (observation.gap === 'no-answer') consecutiveFailures += 1;
    else if (observation.seen !== undefined) consecutiveFailures = 0;
    observations.push(observation);
    onObserved(observation);
  }
  return observations;
}

const describeBehaviour = ({ id, title, citation, request: { as } }: Behaviour) => ({ id, title, citation, as });
const notObserved = (behaviour: Behaviour, gap: Gap, why: string): Sight => ({
  ...describeBehaviour(behaviour),
  seen: undefined,
  gap,
  why,
});

async function observe(node: Node, behaviour: Behaviour): Promise<Sight> {
  if (!hasCredentialsFor(node, behaviour)) return notObserved(behaviour, 'needs-user', 'needs a user: --user-token and --username');
  try {
    const reply = await responseOf(node, behaviour.request);
    // None of these requests reaches a provider, so a 429 means that we are being rate-limited.
    if (reply.status === 429) return notObserved(behaviour, 'limited', 'it rate-limits requests (429)');
    const normalised = behaviour.show(reply);
    return normalised === undefined
      ? notObserved(behaviour, 'none-here', 'the node has nothing configured to test it with')
      : { ...describeBehaviour(behaviour), seen: normalised };
  } catch (error) {
    return notObserved(behaviour, 'no-answer', error instanceof Error ? error.message : String(error));
  }
}

const unknownTokenResponse = (observations: readonly Sight[]): string | undefined =>
  observations.find(({ id }) => id === 'health-stranger')?.seen;

/** Returns whether the node responds to the user's token as it does to an unknown token. */
export function userUnknown(observations: readonly Sight[]): boolean {
  const userTokenResponse = observations.find(({ id }) => id === 'health-user')?.seen;
  return userTokenResponse !== undefined && userTokenResponse === unknownTokenResponse(observations);
}

/** Compares a node with a release. A behaviour counts only if it was observed on the node and recorded for the release. */
export function compareWith({ name, behaviours }: Release, observations: readonly Sight[]): Likeness {
  const compared = observations.flatMap(({ id, title, citation, as, seen }) => {
    const expected = behaviours[id];
    if (seen === undefined || expected === undefined) return [];
    return [{ caller: as, responses: { id, title, citation, expected, seen } }];
  });
  const differing = compared.filter(({ responses }) => responses.expected !== responses.seen);
  const rejection = unknownTokenResponse(observations);
  const userRejections = differing.filter(({ caller, responses }) => caller === 'user' && responses.seen === rejection).length;
  const otherDifferences = differing.length - userRejections;
  return {
    name,
    same: compared.length - differing.length,
    of: compared.length,
    departures: differing.map(({ responses }) => responses),
    facts: otherDifferences + Math.min(userRejections, 1),
  };
}

/** Ranks the releases by their similarity to the node, most similar first. Ties go to the newest release. */
export function likest(releases: readonly Release[], observations: readonly Sight[]): readonly Likeness[] {
  return [...releases]
    .reverse()
    .map((release) => compareWith(release, observations))
    .sort((left, right) => left.facts - right.facts || right.same - left.same);
}

/** Returns the ids of the behaviours in which two releases differ. */
export function tellingApart(left: Release, right: Release): readonly string[] {
  return Object.keys(left.behaviours).filter((id) => left.behaviours[id] !== right.behaviours[id]);
}
