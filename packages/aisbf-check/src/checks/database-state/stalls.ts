import { groupBy } from 'es-toolkit';
import { httpExchanges } from '../../contracts/exchange.js';
import type { Observation } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import { lengthOf, momentsOf, type Span } from '../../patterns/moments.js';
import { lateAlone, PAUSE_MS, pausesOf } from '../../patterns/pauses.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observe, observeAll, type Responses } from '../core/judging.js';
import { identityOf, probedNodes, userIdentities } from '../core/nodes.js';
import { fail } from '../core/results.js';
import { asIdentity, asNobody, getRequest, toNode } from '../probes/http.js';
import { mayRepeat } from '../scenarios/repeated-reads.js';
import { slowNodesIn } from '../scenarios/slow-nodes.js';
import type { DatabaseStateKind } from './kind.js';
import { lookUpAgain } from './requests.js';

/** A statement that takes a few milliseconds at other times. */
const LATE_MS = 200;
/** Among many other requests nodes take longer, so that only this is worth a second look, and not if it was once. */
const SUSPICIOUS_MS = 300;
const SUSPICIOUS = 2;
/** Rounds of the second look, and how many without a late statement end it: about five seconds. */
const MAX_ROUNDS = 60;
const TIMEOUT = 20;
const EVERY_MS = 200;
/** Statements while the run observes its nodes. A longer observation spreads them. */
const MAX_WATCHES = 40;
/** So many are sent even if the observation is over, where chats may have waited for MySQL: about two seconds. */
const MIN_WATCHES = 8;
/** So many late statements, and late nodes among them, are no chance. */
const ENOUGH = 4;
const ENOUGH_NODES = 2;

/** The most requests of a second look. */
export const STALL_REQUESTS = 3 * MAX_ROUNDS + MAX_WATCHES;

/** Of a statement without the time that its connection took. */
function spanOf({ question: { key }, outcome, atMs, durationMs }: Observation): Span & { readonly key: string } {
  const ms = outcome.kind !== 'answered' ? 0 : outcome.answer.kind === 'sql' ? (outcome.answer.tookMs ?? 0) : durationMs;
  return { key, fromMs: atMs, toMs: atMs + ms };
}

type Round = Readonly<Record<'page' | 'statement' | 'lookUp', Observation>>;

/** Pauses of the statements, or of the nodes' look-ups, against the page of the same round. */
function pausesIn(rounds: readonly Round[], of: 'statement' | 'lookUp') {
  const pages = rounds.map((round) => spanOf({ ...round.page, atMs: round[of].atMs }));
  return pausesOf(
    rounds.map((round) => spanOf(round[of])),
    pages,
    { lateMs: LATE_MS },
  );
}

/** What a node needs MySQL for, and not a provider. */
const needsMysql = ({ cluster }: CheckContext, { question: request }: Observation): boolean =>
  request.kind === 'http' &&
  request.to.kind === 'node' &&
  request.chat === undefined &&
  request.bearer.kind === 'identity' &&
  identityOf(cluster, request.bearer.id)?.kind === 'user';

/** Whether a second look is worth its time: nodes were late for what needs MySQL at several moments, or nobody but this check sent anything of the kind. */
function isSuspect(ctx: CheckContext, responses: Responses): boolean {
  const needing = [...responses.all()].filter((one) => needsMysql(ctx, one));
  const slowNodes = slowNodesIn(httpExchanges(responses.all()));
  const late = needing.filter(
    ({ question, outcome, durationMs }) =>
      outcome.kind === 'answered' && durationMs >= SUSPICIOUS_MS && !slowNodes.has(question.factors.node ?? ''),
  );
  const hasPaused =
    lateAlone(late.map(spanOf), [...responses.all()].filter(({ outcome }) => outcome.kind === 'answered').map(spanOf), PAUSE_MS).length > 1;
  return (
    needing.length === 0 ||
    (hasPaused && ctx.cluster.limits.observeMs > 0) ||
    momentsOf(late.map(({ atMs, durationMs }) => ({ fromMs: atMs, toMs: atMs + durationMs }))) >= SUSPICIOUS
  );
}

/** Chats over several providers took a pause longer than other chats over the same. */
function haveChatsPaused(responses: Responses): boolean {
  const chats = httpExchanges(responses.all()).filter(
    ({ request, http }) => request.factors.provider !== undefined && http?.status === 200,
  );
  const times = Object.values(groupBy(chats, ({ request }) => request.factors.provider ?? '')).map((own) =>
    own.map(({ tookMs }) => tookMs),
  );
  return times.filter((own) => Math.max(...own) - Math.min(...own) >= PAUSE_MS).length > 1;
}

/** Repeats one statement for as long as the run observes its nodes anyway: a pause may fall between all other statements of a run. */
function* pausesWhileObserved(ctx: CheckContext, responses: Responses): Judging<boolean> {
  const { observeMs } = ctx.cluster.limits;
  const pauseMs = Math.max(EVERY_MS, observeMs / MAX_WATCHES);
  let nowMs = [...responses.all()].reduce((latest, { atMs, durationMs }) => Math.max(latest, atMs + durationMs), 0);
  const fewest = haveChatsPaused(responses) ? MIN_WATCHES : 0;
  for (let nth = 0; mayRepeat(ctx) && nth < MAX_WATCHES && (nth < fewest || nowMs + pauseMs < observeMs); nth += 1) {
    const look = yield* observe({ ...lookUpAgain(`watch-${nth}`), pauseMs, isOptional: true });
    if (look.outcome.kind === 'withheld') break;
    if (lengthOf(spanOf(look)) >= PAUSE_MS) return true;
    nowMs = look.atMs + look.durationMs;
  }
  return false;
}

/** A page of a node that needs no database, and one that does. */
function besides(ctx: CheckContext, round: number): readonly HttpRequest[] {
  const nodes = probedNodes(ctx.cluster);
  const [user] = userIdentities(ctx.cluster);
  const node = nodes[round % nodes.length];
  if (node === undefined || user?.username === undefined) return [];
  const common = { to: toNode(node.id), nth: `beside-mysql-${round}` };
  return [
    // Waits before it is sent: whatever ended a stall would set the pace otherwise, and every statement would be in time.
    getRequest(ctx, { ...common, bearer: asNobody, path: ctx.contract.endpoints.root.path, pauseMs: EVERY_MS }),
    getRequest(ctx, { ...common, bearer: asIdentity(user.id), path: ctx.contract.userProbe(user.username).path }),
  ];
}

/**
 * Whether MySQL stands still again and again, or somebody locks its tables for moments: statements are quick between, and late at several moments, and
 * so are nodes for what needs the database, and for nothing else. Looks a second time, when nothing else is under way, if nodes were late for that in the run.
 */
export function* judgeStalls(ctx: CheckContext, responses: Responses): Judging<TestResult<DatabaseStateKind> | undefined> {
  if (besides(ctx, 0).length === 0 || !(isSuspect(ctx, responses) || (yield* pausesWhileObserved(ctx, responses)))) return undefined;
  const rounds: Round[] = [];
  for (let since = 0; rounds.length < MAX_ROUNDS && rounds.length - since < TIMEOUT; ) {
    const [plain, needing] = besides(ctx, rounds.length);
    if (plain === undefined || needing === undefined) break;
    const page = yield* observe(plain);
    const [statement, lookUp] = yield* observeAll([lookUpAgain(rounds.length), needing]);
    if (statement === undefined || lookUp === undefined) break;
    if (lengthOf(spanOf(statement)) >= LATE_MS) since = rounds.length;
    const of = rounds.push({ page, statement, lookUp });
    const [own, nodes] = [pausesIn(rounds, 'statement'), pausesIn(rounds, 'lookUp')];
    // A page takes longer than a statement on a busy machine, so only the look-ups are held against late pages.
    if (own.moments < ENOUGH || nodes.moments < Math.max(ENOUGH_NODES, 2 * nodes.elsewhere) || own.moments === of) continue;
    const data = { stalls: true, delay: 'pauses', ms: own.longestMs, late: own.moments, of, lateNodes: nodes.moments } as const;
    const reason = `${data.late} of ${of} equal statements were late, by up to ${data.ms} ms; nodes were late ${data.lateNodes} times for what needs MySQL`;
    return fail(
      'slow',
      reason,
      own.late.map(({ key }) => key),
      data,
    );
  }
  return undefined;
}
