import { isPlainObject } from 'es-toolkit';
import { DECLARATIONS, type DeclarationName } from '../checks/core/declare.js';
import { isSkippedForMissingSetting } from '../checks/core/results.js';
import { chatThatWritesUsage, isUsageCount } from '../checks/scenarios/usage-rows.js';
import { casesOfCheck, isConclusive } from '../judge/result-queries.js';
import type { RunView } from '../judge/run-view.js';
import type { HttpRequest } from '../model/probe-request.js';
import { isFilteredOrShard } from '../record/gaps.js';
import type { NotCovered } from './coverage-summary.js';

// Finds the kinds of request that a run never sent, so that the report can list them as not covered.

/** The requests that a run sent through one entry. An entry is a way into the cluster: directly to the nodes, or through the balancer. */
interface Traffic {
  readonly view: RunView;
  readonly entry: 'direct' | 'balancer';
  readonly sent: readonly HttpRequest[];
}

/** A kind of request that applications send and that a proxy may treat differently, such as a stream or a large body. */
interface RequestForm {
  /** The name of this kind of request in the report. */
  readonly area: string;
  readonly isTested: (traffic: Traffic) => boolean;
  /** Returns false if the report need not mention this kind, because it already says that no chat or no database was tested. */
  readonly applies?: (traffic: Traffic) => boolean;
  /** Returns the name of the setting that the cluster file lacks to test this kind, or false if no setting is missing. */
  readonly lacks?: (view: RunView) => DeclarationName | false;
}

const anySent =
  (matches: (request: HttpRequest) => boolean) =>
  ({ sent }: Traffic): boolean =>
    sent.some(matches);
const hasChats = anySent(({ chat }) => chat !== undefined);

const routesWithPrompt = ({ ctx }: RunView): readonly string[] =>
  ctx.cluster.routes.filter(({ expect }) => expect.prompt !== undefined).map(({ id }) => id);

/** Whether a route with a user-defined prompt was evaluated through this entry. */
function testedCustomPrompt({ view, entry }: Traffic): boolean {
  const routes = new Set<string | undefined>(routesWithPrompt(view));
  const casesWithResult = casesOfCheck(view, 'route-matrix').filter((testCase) => isConclusive(testCase));
  return casesWithResult.some(({ cell: testCase }) => testCase.entry === entry && routes.has(testCase.route));
}

/**
 * Whether the run counted the usage rows that chats through this entry add to MySQL. A `bracket` probe reads the count `before` and after it
 * sends its chats (`stimuli`). Direct chats may also be counted with separate SQL requests.
 */
const countsUsage = ({ view, entry }: Traffic): boolean =>
  view.record.observations.some(({ question: request, outcome }) => {
    if (outcome.kind !== 'answered') return false;
    const isThroughBalancer = request.kind === 'bracket' && request.stimuli.some(({ to }) => to.kind === 'balancer');
    const reads = request.kind === 'bracket' ? request.before : [request];
    const isCount = reads.some((read) => read.kind === 'sql' && isUsageCount(read));
    const countedEntry = isThroughBalancer ? 'balancer' : 'direct';
    return isCount && countedEntry === entry;
  });

const REQUEST_FORMS: readonly RequestForm[] = [
  {
    area: 'large requests',
    isTested: anySent(({ bodyBytes }) => bodyBytes !== undefined),
    applies: ({ view }) => casesOfCheck(view, 'request-size').some(({ verdict: result }) => !isSkippedForMissingSetting(result)),
  },
  {
    area: 'long responses',
    isTested: anySent(({ body }) => isPlainObject(body) && 'padding' in body),
    applies: ({ view }) => view.ctx.cluster.identities.length > 0,
  },
  { area: 'gzip', isTested: anySent(({ headers }) => headers?.['accept-encoding'] === 'gzip') },
  { area: 'new connections', isTested: anySent(({ fresh }) => fresh === true) },
  { area: 'reused connections', isTested: ({ sent }) => sent.filter(({ fresh }) => fresh !== true).length > 1 },
  {
    area: 'streams',
    isTested: anySent(({ chat }) => chat?.stream === true),
    applies: hasChats,
    lacks: (view) => casesOfCheck(view, 'streaming').length === 0 && 'streaming',
  },
  {
    area: 'chat contents',
    isTested: testedCustomPrompt,
    applies: hasChats,
    lacks: (view) => routesWithPrompt(view).length === 0 && 'prompt',
  },
  {
    area: 'usage rows',
    isTested: countsUsage,
    applies: (traffic) => hasChats(traffic) && traffic.view.ctx.cluster.mysql !== undefined,
    lacks: ({ ctx }) => chatThatWritesUsage(ctx) === undefined && 'directRoute',
  },
];

const ENTRY_LABELS = { direct: 'on the nodes', balancer: 'through the balancer' } as const;

function trafficOf(view: RunView, entry: Traffic['entry']): Traffic {
  // A withheld probe was never sent.
  const requests = view.record.observations.filter(({ outcome }) => outcome.kind !== 'withheld').map(({ question: request }) => request);
  const httpRequests = requests.filter((request) => request.kind === 'http');
  const sent = httpRequests.filter(({ factors: labels }) => labels.entry === entry);
  return { view, entry, sent };
}

/** Lists the kinds of request that the run did not send, directly or through the balancer. Returns none for a shard or a deliberately narrowed run. */
export function untestedForms(view: RunView): readonly NotCovered[] {
  if (isFilteredOrShard(view.record.started) || view.record.started.shard !== undefined) return [];
  const usedEntries = [trafficOf(view, 'direct'), trafficOf(view, 'balancer')].filter(({ sent }) => sent.length > 0);
  return REQUEST_FORMS.flatMap(({ area, isTested, applies = () => true, lacks }) => {
    const untested = usedEntries.filter((traffic) => applies(traffic) && !isTested(traffic));
    const [first] = untested;
    if (first === undefined) return [];
    const missingSetting = lacks?.(view);
    // The report shows `key` as the reason for the gap, and `example` as the way to close it.
    const { key, example } = missingSetting
      ? DECLARATIONS[missingSetting]
      : { key: 'this run sent none', example: 'aisbf-check diagnose --all' };
    const isUntestedEverywhere = untested.length === usedEntries.length;
    return { area: isUntestedEverywhere ? area : `${area} ${ENTRY_LABELS[first.entry]}`, declare: key, example };
  });
}
