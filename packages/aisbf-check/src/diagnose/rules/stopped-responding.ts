import { uniq } from 'es-toolkit';
import { failedWith, hasCode, isFailedCase, probedNodesOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Observation } from '../../model/observation.js';
import { plural } from '../../model/plural.js';
import { makeClaim } from '../claims/make-claim.js';
import { casesWithoutPeerNodes, isBlockedByOtherFailure } from '../facts/consequences.js';
import { wholeClusterSuspect } from '../facts/suspects.js';
import type { Rule } from '../rule.js';

/** Fewer unanswered requests may all belong to one short outage that had not ended yet. */
const MIN_UNANSWERED_REQUESTS = 20;
/** Requests run concurrently, so the last responses and the first lost requests may overlap by this much. */
const OVERLAP_MS = 1000;

interface Silence {
  readonly unanswered: readonly Observation[];
  /** When the last request that got a response was sent, in milliseconds since the run began. */
  readonly sinceMs: number;
  readonly responseCount: number;
}

const nodesIn = (sent: readonly Observation[]): ReadonlySet<string> =>
  new Set(sent.flatMap(({ question }) => (question.kind === 'http' && question.to.kind === 'node' ? [question.to.id] : [])));

function silenceOf(view: RunView): Silence | undefined {
  const sent = [...view.responses.all()].filter(
    ({ question, outcome }) => question.kind === 'http' && ['node', 'balancer'].includes(question.to.kind) && outcome.kind !== 'withheld',
  );
  const responses = sent.filter(({ outcome }) => outcome.kind === 'answered');
  const sinceMs = responses.reduce((last, { atMs }) => Math.max(last, atMs), 0);
  const unanswered = sent.filter(({ atMs }) => atMs > sinceMs);
  if (unanswered.length < MIN_UNANSWERED_REQUESTS) return undefined;
  const lostRequestsEarlier = sent.some(({ atMs, outcome }) => outcome.kind === 'unanswered' && atMs < sinceMs - OVERLAP_MS);
  if (lostRequestsEarlier) return undefined;
  const coversEveryNode = (requests: readonly Observation[]): boolean => {
    const nodes = nodesIn(requests);
    return probedNodesOf(view).every((node) => nodes.has(node));
  };
  if (!coversEveryNode(responses) || !coversEveryNode(unanswered)) return undefined;
  return { unanswered, sinceMs, responseCount: responses.length };
}

/** Any such response shows that this machine's network works. */
const storesRespondingAfter = (view: RunView, sinceMs: number): readonly string[] =>
  uniq(
    [...view.responses.all()].flatMap(({ question: { kind }, outcome, atMs }) => {
      if (atMs <= sinceMs || outcome.kind !== 'answered') return [];
      if (kind === 'sql') return ['MySQL'];
      return kind === 'redis' ? ['Redis'] : [];
    }),
  );

/** The nodes may have stopped for this machine only. */
export const stoppedResponding: Rule = {
  id: 'stopped-responding',
  propose(view) {
    // An AISBF node responds to no request while it waits for MySQL or Redis, so an unreachable store explains the silence.
    if (probedNodesOf(view).length < 2 || view.cases.some((judged) => hasCode(judged, 'store-unreachable'))) return [];
    const silence = silenceOf(view);
    if (silence === undefined) return [];
    const { unanswered, sinceMs, responseCount } = silence;
    const unansweredKeys = new Set(unanswered.map(({ question }) => question.key));
    const isEffect = (judged: JudgedCase): boolean =>
      failedWith(judged, 'no-answer', 'balancer-failed', 'node-not-reached') ||
      isBlockedByOtherFailure(judged) ||
      (isFailedCase(judged) && judged.result.evidence.some((key) => unansweredKeys.has(key)));
    const stores = storesRespondingAfter(view, sinceMs);
    return [
      makeClaim('stopped-responding', {
        finding: { id: 'nodes-stopped-responding' },
        suspects: [wholeClusterSuspect],
        facts: [
          `${plural(responseCount, 'response')} came in the first ${(sinceMs / 1000).toFixed(1)} s of the run; the next ${plural(unanswered.length, 'request')} got none`,
          ...(stores.length === 0 ? [] : [`${stores.join(' and ')} still responded after that`]),
        ],
        explains: [...view.cases.filter(isEffect), ...casesWithoutPeerNodes(view)],
        comparedWith: 'same-checks',
      }),
    ];
  },
};
