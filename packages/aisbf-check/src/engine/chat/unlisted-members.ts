import { exchangeOf } from '../../contracts/exchange.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../check.js';
import { type Judging, observe } from '../judging.js';
import { MAX_MEMBERS, USUAL_PROVIDERS } from './chat-cases.js';
import { leadsOn, type MemberTest, verdictOf } from './member-probes.js';
import { type Repeat, repeatOnce } from './member-repeats.js';
import { reportedModelOf } from './responders.js';

// Reaches the members that no listing names. Only the model of a response tells them apart, and members may have equal model names.

/** The number of turns is unknown. A spec of several steps shifts its steps as if it were this. */
const USUAL_TURNS = 2;

type End<R> = Exclude<Repeat<R>, { readonly kind: 'reply' }>;

/**
 * Repeats a test through the route until a model responds again, and for at least as many turns as a route usually has members.
 * Returns undefined if each reply was right.
 */
export function* takeEachTurn<R extends TestResult>(ctx: CheckContext, test: MemberTest<R>, node: string): Judging<End<R> | undefined> {
  const { nodes, position, repeat, passes } = test;
  if (repeat === undefined || !(node === nodes[position % nodes.length] || (yield* leadsOn(ctx, test, node)))) return undefined;
  const own = test.passedChatOn && (yield* test.passedChatOn(node));
  const undecided = new Map<string | undefined, readonly R[]>();
  const models = own === undefined ? [] : [reportedModelOf(exchangeOf(own, yield* observe(own)))];
  for (let sent = 1; sent <= MAX_MEMBERS; sent++) {
    const repeated = yield* repeatOnce(ctx, { ...test, repeat }, node, sent, USUAL_TURNS);
    if (repeated.kind !== 'reply') return repeated;
    const model = reportedModelOf(repeated.exchange);
    const ofModel = [...(undecided.get(model) ?? []), repeated.result];
    const verdict = verdictOf(ofModel, passes);
    // The next reply with this model may be that of another member.
    if (verdict === undefined) undecided.set(model, ofModel);
    else undecided.delete(model);
    if (verdict === 'wrong') return { kind: 'stopped', why: 'inconclusive', failure: repeated.failure };
    const hasComeRound = models.includes(model);
    models.push(model);
    if (hasComeRound && models.length >= USUAL_PROVIDERS && undecided.size === 0) break;
  }
  return undefined;
}
