import { countBy, minBy, partition, sortBy, uniq } from 'es-toolkit';
import { providersOf } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { HttpRequest } from '../model/probe-request.js';
import { describeGroup } from './describe-group.js';
import type { Difference } from './difference.js';
import { withoutVolatileParts } from './outline-response.js';
import { groupsWithDifferences, hasError, type RequestGroup, type Variant, withOnlySamples } from './request-groups.js';
import { type Sample, samplesOf } from './samples.js';

/** Tests that did not pass, and that a report shows together. */
export interface Failure {
  /** The fingerprint of the finding that explains them, or null. */
  readonly finding: string | null;
  readonly tests: readonly JudgedCase[];
  /** The providers whose direct chats the report shows under other findings. */
  readonly otherProviders?: readonly string[];
}

const MAX_PER_FAILURE = 3;
/** Each failure takes one pass over the groups, so this limit keeps the cost linear. */
const MAX_FAILURES = 20;

/** How a group bears on a failure, the closest first. */
const RELEVANCE = { specRequest: 0, control: 1, testRequest: 2, sideRequest: 3 } as const;

interface Candidate {
  readonly group: RequestGroup;
  /** The unexpected responses that bear on the failure. */
  readonly variants: readonly Variant[];
  readonly relevance: number;
}

const unexpectedIn = ({ variants }: RequestGroup): readonly Variant[] => variants.filter(({ isExpected }) => !isExpected);

const signaturesOf = (variants: readonly Variant[]): readonly string[] => variants.map(({ signature }) => signature);

const hasFailure = ({ samples }: Variant): boolean => samples.some(({ isFailure }) => isFailure);

const nodesAndTargetOf = ({ target, via }: Sample): readonly string[] => (via === undefined ? [target] : [target, via]);

const targetOf = ({ factors }: JudgedCase): string | undefined => (factors.entry === 'balancer' ? 'balancer' : factors.node);

function decidingChatOf({ responses }: RunView, { result }: JudgedCase): HttpRequest['chat'] {
  const request = responses.get(result.evidence[0] ?? '')?.question;
  return request?.kind === 'http' ? request.chat : undefined;
}

function candidatesFor({ tests, otherProviders = [] }: Failure, groups: readonly RequestGroup[], view: RunView): readonly Candidate[] {
  const ids = new Set(tests.map(({ id }) => id));
  const chats = tests.flatMap((judged) => decidingChatOf(view, judged) ?? []);
  const providers = new Set([...tests.flatMap(providersOf), ...chats.flatMap((chat) => chat.providers ?? [])]);
  const mayReachAnyProvider = chats.some((chat) => chat.providers === undefined);
  const isControl = ({ chat }: HttpRequest): boolean => {
    if (chat?.kind !== 'direct') return false;
    return mayReachAnyProvider || chat.providers?.some((name) => providers.has(name)) === true;
  };
  const targets = new Set(tests.map(targetOf));
  const isCited = ({ failedTests }: Sample): boolean => failedTests.some(({ id }) => ids.has(id));
  const [own, others] = partition(groups.flatMap(unexpectedIn), ({ samples }) => samples.some(isCited));
  const ownSignatures = new Set(signaturesOf(own));
  const failuresOfOthers = new Set(signaturesOf(others.filter(hasFailure)).filter((signature) => !ownSignatures.has(signature)));
  const relevanceOf = ({ first: { request, spec }, controls }: RequestGroup, variant: Variant): number | undefined => {
    const { signature, samples } = variant;
    const isOwn = samples.some(isCited);
    if (isOwn && spec !== undefined) return RELEVANCE.specRequest;
    if (!isOwn && (hasFailure(variant) || failuresOfOthers.has(signature))) return undefined;
    if (!isOwn && request.chat?.kind === 'direct' && otherProviders.includes(request.factors.provider ?? '')) return undefined;
    if (isControl(request)) return RELEVANCE.control;
    if (isOwn) return RELEVANCE.testRequest;
    const isOnFailingTarget = samples.flatMap(nodesAndTargetOf).some((name) => targets.has(name));
    return isOnFailingTarget && controls.length > 0 ? RELEVANCE.sideRequest : undefined;
  };
  return groups.flatMap((group) => {
    const relevant = unexpectedIn(group).flatMap((variant) => {
      const relevance = relevanceOf(group, variant);
      return relevance === undefined ? [] : { variant, relevance };
    });
    const closest = minBy(relevant, ({ relevance }) => relevance);
    return closest === undefined ? [] : { group, variants: relevant.map(({ variant }) => variant), relevance: closest.relevance };
  });
}

const sightingsOf = (variants: readonly Variant[]): readonly string[] =>
  uniq(variants.flatMap(({ signature, samples }) => samples.map(({ target }) => `${target} ${signature}`)));

/** Which node the balancer chose is chance, and must not decide what a report shows. */
const sightingsOnNodes = (variants: readonly Variant[]): readonly string[] =>
  sightingsOf(withOnlySamples(variants, ({ request }) => request.to.kind === 'node'));

/** Side requests are a fallback, because no test judged them. */
function ranked(candidates: readonly Candidate[]): readonly Candidate[] {
  const judged = candidates.filter(({ relevance }) => relevance < RELEVANCE.sideRequest);
  const hasJudgedError = judged.some(({ variants }) => variants.some(hasError));
  const ranks = (hasJudgedError ? judged : candidates).map((candidate) => {
    const { controls } = candidate.group;
    return {
      candidate,
      relevance: candidate.relevance,
      decidedNothing: Number(!candidate.variants.some(hasFailure)),
      lacksControl: Number(controls.length === 0),
      breadth: -sightingsOnNodes(candidate.variants).length,
      key: candidate.group.key,
      isInvalidRequest: Number(controls.some(hasError)),
    };
  });
  return sortBy(ranks, ['relevance', 'decidedNothing', 'lacksControl', 'breadth', 'isInvalidRequest', 'key']).map(
    ({ candidate }) => candidate,
  );
}

/** One error can come with several statuses, which must not take the places of other errors. */
const errorsOf = (variants: readonly Variant[]): readonly string[] =>
  variants.map(({ response: { error }, signature }) => (error === undefined ? signature : withoutVolatileParts(error)));

/** Chooses the fewest groups that show each unexpected response, and then those that show it on further nodes. */
function choose(candidates: readonly Candidate[]): readonly Candidate[] {
  const chosen = new Set<Candidate>();
  for (const newsOf of [errorsOf, signaturesOf, sightingsOnNodes]) {
    const shown = new Set([...chosen].flatMap(({ variants }) => newsOf(variants)));
    for (const candidate of candidates) {
      const news = newsOf(candidate.variants).filter((item) => !shown.has(item));
      if (news.length === 0 || chosen.size === MAX_PER_FAILURE) continue;
      for (const item of news) shown.add(item);
      chosen.add(candidate);
    }
  }
  return candidates.filter((candidate) => chosen.has(candidate));
}

/** Each group that is not shown counts once: for the first shown group that has all its unexpected responses. */
function countSimilar(chosen: readonly Candidate[], candidates: readonly Candidate[]): Readonly<Record<number, number>> {
  const shown = chosen.map(({ group }) => new Set(sightingsOf(unexpectedIn(group))));
  const isIn = (sightings: ReadonlySet<string>, { signature, samples }: Variant): boolean =>
    samples.every((sample) => nodesAndTargetOf(sample).some((name) => sightings.has(`${name} ${signature}`)));
  const showsAll = (sightings: ReadonlySet<string>, group: RequestGroup): boolean =>
    unexpectedIn(group).every((variant) => isIn(sightings, variant));
  const hidden = candidates.filter((candidate) => !chosen.includes(candidate));
  return countBy(hidden, ({ group }) => shown.findIndex((sightings) => showsAll(sightings, group)));
}

/**
 * Compares the responses to equal requests, and returns the few differences that bear on each failure. It knows no faults, so it also shows
 * causes that no rule of the diagnosis foresaw.
 */
export function findDifferences(view: RunView, failures: readonly Failure[]): readonly Difference[] {
  if (failures.length === 0) return [];
  const groups = groupsWithDifferences(samplesOf(view), Object.keys(view.ctx.cluster.entry?.headers ?? {}));
  const order = new Map(view.ctx.cluster.nodes.map(({ id }, index) => [id, index]));
  return failures.slice(0, MAX_FAILURES).flatMap((failure) => {
    const candidates = candidatesFor(failure, groups, view);
    const chosen = choose(ranked(candidates));
    const similarCounts = countSimilar(chosen, candidates);
    return chosen.map(({ group }, index) => ({
      finding: failure.finding,
      ...describeGroup(group, order),
      similarRequests: similarCounts[index] ?? 0,
    }));
  });
}
