import { isPlainObject } from 'es-toolkit';
import { DECLARATIONS, type DeclarationName } from '../checks/core/declare.js';
import { isUndeclared } from '../checks/core/results.js';
import { completionRoute, isUsageCount } from '../checks/scenarios/usage-rows.js';
import { casesOf, judged } from '../judge/result-queries.js';
import type { RunView } from '../judge/run-view.js';
import type { HttpRequest } from '../model/probe-request.js';
import { isNarrowed } from '../record/gaps.js';
import type { NotCovered } from './coverage-summary.js';

/** One column of the table: what was sent to the nodes directly, or through the balancer. */
interface Column {
  readonly view: RunView;
  readonly entry: 'direct' | 'balancer';
  readonly sent: readonly HttpRequest[];
}

/** One row: something in which the requests of applications differ, and on which a proxy's behaviour may depend. */
interface Form {
  readonly area: string;
  readonly isTested: (column: Column) => boolean;
  /** False where a wider gap says it already: no chats at all, no database. */
  readonly applies?: (column: Column) => boolean;
  /** What the cluster file lacks for it, if anything. */
  readonly lacks?: (view: RunView) => DeclarationName | false;
}

const anySent =
  (fits: (request: HttpRequest) => boolean) =>
  ({ sent }: Column): boolean =>
    sent.some(fits);
const hasChats = anySent(({ chat }) => chat !== undefined);

const routesWithPrompt = ({ ctx }: RunView): readonly string[] =>
  ctx.cluster.routes.flatMap(({ id, expect }) => (expect.prompt === undefined ? [] : id));

function hasOwnContent({ view, entry }: Column): boolean {
  const routes = new Set<string | undefined>(routesWithPrompt(view));
  return casesOf(view, 'route-matrix').some((one) => one.cell.entry === entry && routes.has(one.cell.route) && judged(one));
}

/** Around a single chat, or for direct ones before and after all of them. */
const countsUsage = ({ view, entry }: Column): boolean =>
  view.record.observations.some(({ question: request, outcome }) => {
    if (outcome.kind !== 'answered') return false;
    const isBalancers = request.kind === 'bracket' && request.stimuli.some(({ to }) => to.kind === 'balancer');
    const reads = request.kind === 'bracket' ? request.before : [request];
    return isBalancers === (entry === 'balancer') && reads.some((read) => read.kind === 'sql' && isUsageCount(read));
  });

const FORMS: readonly Form[] = [
  {
    area: 'large requests',
    isTested: anySent(({ bodyBytes }) => bodyBytes !== undefined),
    applies: ({ view }) => casesOf(view, 'request-size').some(({ verdict }) => !isUndeclared(verdict)),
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
    lacks: (view) => casesOf(view, 'streaming').length === 0 && 'streaming',
  },
  { area: 'chat contents', isTested: hasOwnContent, applies: hasChats, lacks: (view) => routesWithPrompt(view).length === 0 && 'prompt' },
  {
    area: 'usage rows',
    isTested: countsUsage,
    applies: (column) => hasChats(column) && column.view.ctx.cluster.mysql !== undefined,
    lacks: ({ ctx }) => completionRoute(ctx) === undefined && 'directRoute',
  },
];

const PLACES = { direct: 'on the nodes', balancer: 'through the balancer' } as const;

function columnOf(view: RunView, entry: Column['entry']): Column {
  const sent = view.record.observations.flatMap(({ question: request, outcome }) =>
    request.kind === 'http' && request.factors.entry === entry && outcome.kind !== 'withheld' ? request : [],
  );
  return { view, entry, sent };
}

/** The empty test cases of the table of forms by entry, read from what the run sent. A run that was narrowed on purpose does not list them. */
export function untestedForms(view: RunView): readonly NotCovered[] {
  if (isNarrowed(view.record.started) || view.record.started.shard !== undefined) return [];
  const columns = [columnOf(view, 'direct'), columnOf(view, 'balancer')].filter(({ sent }) => sent.length > 0);
  return FORMS.flatMap(({ area, isTested, applies = () => true, lacks }) => {
    const empty = columns.filter((column) => applies(column) && !isTested(column));
    const [first] = empty;
    if (first === undefined) return [];
    const name = lacks?.(view);
    const { key, example } = name ? DECLARATIONS[name] : { key: 'this run sent none', example: 'aisbf-check diagnose --all' };
    return { area: empty.length === columns.length ? area : `${area} ${PLACES[first.entry]}`, declare: key, example };
  });
}
