import type { Expectation } from '../../cluster-file/cluster.js';
import type { ChatMeaning } from '../../contracts/contract.js';
import { exchangeOf } from '../../contracts/exchange.js';
import type { Observation } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { Layer, TestCase } from '../../model/test-case.js';
import type { TestResult } from '../../model/test-result.js';
import { type Check, type CheckContext, defineCheck } from '../core/check.js';
import { type DeclarationName, noneDeclared } from '../core/declare.js';
import { type Judging, observe } from '../core/judging.js';
import { allowed, probedNodes } from '../core/nodes.js';
import { needMissing, spendsNotAllowed } from '../core/results.js';
import { secondLook } from '../probes/second-look.js';
import { chatCases, chatCost, withSharedReads } from './chat-cells.js';
import type { ChatKind } from './chat-result.js';
import { type RouteChat, routeChat } from './route-chat.js';

/** What a check of a limit says: of the limit, and of the chat. */
export interface LimitKind {
  readonly code: 'too-slow' | 'too-expensive' | ChatKind['code'];
  readonly data: ChatKind['data'] & {
    readonly max: number;
    /** How long the response took, and the same chat's when it was sent once more. */
    readonly ms: number;
    readonly againMs: number;
    readonly tokens: number;
    /** What the chat came to, where it did not come out as expected. */
    readonly chat: string;
  };
}

/** A limit that routes may declare of their responses. */
export interface RouteLimit {
  readonly id: string;
  readonly title: string;
  readonly layer: Layer;
  /** Of the check: raised when the meaning of a result changes. */
  readonly version: number;
  /** What a route says to have such a limit. */
  readonly declares: DeclarationName;
  limitOf(expect: Expectation): number | undefined;
  /** Of a chat that came out as its route expects. */
  judge(response: LimitedResponse, limit: number): TestResult<LimitKind>;
  /** Whether one response alone is too little to go by; left out: never. */
  doubts?(observation: Observation, limit: number): boolean;
}

export interface LimitedResponse {
  readonly observation: Observation;
  readonly meaning: ChatMeaning;
  /** The same sent once more, where that completed. */
  readonly again?: Observation;
}

const meaningIn = (observation: Observation): ChatMeaning | undefined => {
  const { http, reading } = exchangeOf(observation.question, observation);
  return http === undefined ? undefined : reading.meaning;
};

/** The chat sent once more, where its first response left a doubt and the second completed. */
function* sentAgain(
  { doubts }: RouteLimit,
  { question: request, observation }: NonNullable<RouteChat['sent']>,
  most: number,
): Judging<Observation | undefined> {
  const next = doubts?.(observation, most) === true ? secondLook(request) : undefined;
  if (next === undefined) return undefined;
  const second = yield* observe(next);
  return meaningIn(second)?.code === 'completed' ? second : undefined;
}

function* judgeLimit(limit: RouteLimit, ctx: CheckContext, testCase: TestCase): Judging<TestResult<LimitKind>> {
  const { verdict: chat, sent } = yield* routeChat(ctx, testCase);
  if (chat.status === 'not-evaluated') return chat;
  const { factors = {} } = chat;
  const most = limit.limitOf(ctx.cluster.routes.find(({ id }) => id === testCase.route)?.expect ?? { status: 200 });
  const meaning = sent === undefined ? undefined : meaningIn(sent.observation);
  if (chat.status !== 'pass' || sent === undefined || meaning === undefined || most === undefined)
    return { ...needMissing('a chat that comes out as expected', chat.reason, chat.evidence, { ...chat.data, chat: chat.code }), factors };
  const { observation, question: request } = sent;
  const again = yield* sentAgain(limit, sent, most);
  const result = limit.judge({ observation, meaning, ...omitUndefined({ again }) }, most);
  const evidence = [request.key, ...(again === undefined ? [] : [again.question.key])];
  return { ...result, evidence, data: { ...chat.data, ...result.data }, factors };
}

/**
 * A check of one limit: the chats of the matrix, sent once for all, judged from another side. A chat that does not come out at all is
 * the matrix's to judge, so that one cause is red in one place.
 */
export function routeLimitCheck(limit: RouteLimit): Check<LimitKind> {
  const limited = (ctx: CheckContext) => ctx.cluster.routes.filter(({ expect }) => limit.limitOf(expect) !== undefined);
  return defineCheck({
    id: limit.id,
    title: limit.title,
    layer: limit.layer,
    severity: 'error',
    version: limit.version,
    notApplicable(ctx) {
      if (probedNodes(ctx.cluster).length === 0) return 'every node is drained';
      return limited(ctx).length === 0 ? noneDeclared(limit.declares) : undefined;
    },
    needs: () => [['spends']],
    cells: (ctx) => chatCases(ctx, limit.id, limited(ctx)),
    isChatOfEach: true,
    worstCase: (testCase, ctx) => chatCost(ctx, testCase),
    worstCaseParts: (testCase, ctx) => withSharedReads(chatCost(ctx, testCase), testCase, ctx),
    asksAs: 'route-matrix',
    *judge(testCase, ctx) {
      return allowed(ctx, 'spends') ? yield* judgeLimit(limit, ctx, testCase) : spendsNotAllowed('testing a limit takes a completion');
    },
  });
}
