import { isPlainObject } from 'es-toolkit';
import { chatThatWritesUsage, isUsageCount } from '../checks/verify/shared-database/usage-rows.js';
import { isOfCommand } from '../diagnose/facts/spec-cases.js';
import type { DeclarationName } from '../engine/declare.js';
import { isSkippedForMissingSetting } from '../engine/results.js';
import { casesOfCheck, isConclusive } from '../judge/result-queries.js';
import type { RunView } from '../judge/run-view.js';
import type { HttpRequest } from '../model/probe-request.js';
import { toolCommand } from '../model/tool-command.js';
import { isFilteredOrShard } from '../record/gaps.js';
import type { NotCovered } from './coverage-summary.js';
import { needsSetting } from './remedies.js';
import { specOf } from './specs/spec-cases.js';

interface Traffic {
  readonly view: RunView;
  readonly entry: 'direct' | 'balancer';
  readonly sent: readonly HttpRequest[];
}

/** A kind of request that applications send and that a proxy may treat differently, such as a stream or a large body. */
interface RequestForm {
  readonly name: string;
  readonly isTested: (traffic: Traffic) => boolean;
  /** Returns false if this kind is irrelevant to the run. For example, streams need no mention if the run sent no chat at all. */
  readonly applies?: (traffic: Traffic) => boolean;
  readonly missingSetting?: (view: RunView) => DeclarationName | false;
}

const anySent =
  (matches: (request: HttpRequest) => boolean) =>
  ({ sent }: Traffic): boolean =>
    sent.some(matches);
const hasChats = anySent(({ chat }) => chat !== undefined);
const usesNewConnection = ({ fresh }: HttpRequest): boolean => fresh === true;

const routesWithPrompt = ({ ctx }: RunView): readonly string[] =>
  ctx.cluster.routes.filter(({ expect }) => expect.prompt !== undefined).map(({ id }) => id);

function testedCustomPrompt({ view, entry }: Traffic): boolean {
  const routes = new Set<string | undefined>(routesWithPrompt(view));
  const casesWithResult = casesOfCheck(view, 'route-matrix').filter((judged) => isConclusive(judged));
  return casesWithResult.some(({ test }) => test.entry === entry && routes.has(test.route));
}

const testedSpecPrompt = ({ view, entry }: Traffic): boolean =>
  view.cases.some(
    (judged) =>
      judged.test.entry === entry &&
      isConclusive(judged) &&
      (isOfCommand(judged) || specOf(judged, view)?.steps.some(({ action }) => action.kind === 'chat')),
  );

const countsUsage = ({ view, entry }: Traffic): boolean =>
  view.record.observations.some(({ question, outcome }) => {
    if (outcome.kind !== 'answered') return false;
    // A lone query counts the rows of direct chats.
    const isThroughBalancer = question.kind === 'bracket' && question.stimuli.some(({ to }) => to.kind === 'balancer');
    const reads = question.kind === 'bracket' ? question.before : [question];
    const isCount = reads.some((read) => read.kind === 'sql' && isUsageCount(read));
    const countedEntry = isThroughBalancer ? 'balancer' : 'direct';
    return isCount && countedEntry === entry;
  });

const REQUEST_FORMS: readonly RequestForm[] = [
  {
    name: 'large requests',
    isTested: anySent(({ bodyBytes }) => bodyBytes !== undefined),
    applies: ({ view }) => casesOfCheck(view, 'request-size').some(({ result }) => !isSkippedForMissingSetting(result)),
  },
  {
    name: 'long responses',
    isTested: anySent(({ body }) => isPlainObject(body) && 'padding' in body),
    applies: ({ view }) => view.ctx.cluster.identities.length > 0,
  },
  { name: 'gzip', isTested: anySent(({ headers }) => headers?.['accept-encoding'] === 'gzip') },
  { name: 'new connections', isTested: anySent(usesNewConnection) },
  { name: 'reused connections', isTested: ({ sent }) => sent.filter((request) => !usesNewConnection(request)).length > 1 },
  {
    name: 'streams',
    isTested: anySent(({ chat }) => chat?.stream === true),
    applies: hasChats,
    missingSetting: (view) => casesOfCheck(view, 'streaming').length === 0 && 'streaming',
  },
  {
    name: 'chat contents',
    isTested: (traffic) => testedCustomPrompt(traffic) || testedSpecPrompt(traffic),
    applies: hasChats,
    missingSetting: (view) => routesWithPrompt(view).length === 0 && 'prompt',
  },
  {
    name: 'logging of token usage',
    isTested: countsUsage,
    applies: (traffic) => hasChats(traffic) && traffic.view.ctx.cluster.mysql !== undefined,
    missingSetting: ({ ctx }) => chatThatWritesUsage(ctx) === undefined && 'directRoute',
  },
];

const ENTRY_LABELS = { direct: 'on the nodes', balancer: 'through the balancer' } as const;

function trafficOf(view: RunView, entry: Traffic['entry']): Traffic {
  const requests = view.record.observations.filter(({ outcome }) => outcome.kind !== 'withheld').map(({ question }) => question);
  const httpRequests = requests.filter((request) => request.kind === 'http');
  const sent = httpRequests.filter(({ factors }) => factors.entry === entry);
  return { view, entry, sent };
}

/** Returns none for a shard or a deliberately narrowed run. */
export function untestedForms(view: RunView): readonly NotCovered[] {
  if (isFilteredOrShard(view.record.started) || view.record.planned?.leftOut !== undefined || view.record.ended?.cutShort !== undefined)
    return [];
  const usedEntries = [trafficOf(view, 'direct'), trafficOf(view, 'balancer')].filter(({ sent }) => sent.length > 0);
  return REQUEST_FORMS.flatMap(({ name, isTested, applies = () => true, missingSetting }) => {
    const untested = usedEntries.filter((traffic) => applies(traffic) && !isTested(traffic));
    const [firstUntested] = untested;
    if (firstUntested === undefined) return [];
    const setting = missingSetting?.(view);
    const isUntestedEverywhere = untested.length === usedEntries.length;
    const area = isUntestedEverywhere ? name : `${name} ${ENTRY_LABELS[firstUntested.entry]}`;
    if (setting) return needsSetting(area, setting);
    return { area, declare: 'this run sent none', example: toolCommand(view.ctx.cluster, 'diagnose --all'), remedy: null };
  });
}
