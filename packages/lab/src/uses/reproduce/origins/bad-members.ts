import type { Finding, Observation, RunView } from 'aisbf-check/runs';
import { groupBy, uniq } from 'es-toolkit';
import { readCompletion } from 'fake-aisbf/upstreams';
import { z } from 'zod';
import type { ProviderRule, ReplayedResponse } from '../../../components/replay/replay.js';
import { promptOf } from '../../../team-files/cluster-file/expected-responses.js';
import { modelCallsInSpecs } from '../../../team-files/cluster-file/spec-calls.js';
import { memberNamed, turnTakersOf } from '../listed-members.js';
import type { RecordedFinding } from '../recorded-findings.js';
import { httpResponseOf, readingOf, responseOfProvider } from '../recorded-response.js';
import { decisiveObservation, failsOnTime, isSpecCase, type JudgedCase, lostItsTools, specFailureOf } from '../spec-failures.js';

/** A bad member takes turns with others, and replies to one spec wrongly, late or cut off. */
export interface BadMember {
  readonly rule: ProviderRule;
  /** The member explains these failed tests. */
  readonly cases: readonly JudgedCase[];
}

/** Such a test of a spec has failed although a provider replied. */
interface BadReply {
  readonly judged: JudgedCase;
  readonly chat: Observation;
  readonly node: string | undefined;
  readonly prompt: string;
  /** The members that are known to have failed the test, as `PROVIDER/MODEL`. */
  readonly members: readonly string[];
}

const namesSchema = z.array(z.string()).catch([]);
const membersIn = ({ result }: JudgedCase, list: 'rightMembers' | 'wrongMembers') => namesSchema.parse(result.data[list]);

const sentChatOf = ({ question }: Observation) => readCompletion(question.kind === 'http' ? question.body : undefined);

export const blamesOnlyProviders = ({ culprits }: Pick<Finding, 'culprits'>): boolean =>
  culprits.some(({ factor }) => factor === 'provider') && !culprits.some(({ factor }) => factor === 'node');

function badReplyOf(view: RunView, finding: Finding, judged: JudgedCase): BadReply | undefined {
  const failure = specFailureOf(view, judged);
  const chat = decisiveObservation(view, judged);
  if (failure === undefined || chat === undefined || responseOfProvider(chat)?.status !== 200) return undefined;
  const { spec, step } = failure;
  const [call, ...others] = modelCallsInSpecs([{ ...spec, steps: step === undefined ? spec.steps : [step] }]);
  if (call === undefined || others.length > 0 || lostItsTools(view, judged)) return undefined;
  const node = chat.question.factors.node ?? httpResponseOf(chat)?.servedBy?.node;
  const reply = { judged, chat, node, prompt: promptOf(call.messages), members: membersIn(judged, 'wrongMembers') };
  if (reply.members.length > 0 || !blamesOnlyProviders(finding)) return reply;
  // The run did not ask the members one by one, but the diagnosis may single one out.
  const suspects = turnTakersOf(view, node, call.model).filter((name) =>
    finding.culprits.some(({ factor, level }) => factor === 'provider' && level === memberNamed(name).provider),
  );
  return suspects.length === 1 ? { ...reply, members: suspects } : reply;
}

function responseOf(view: RunView, member: string, { judged, chat, prompt, members }: BadReply): ReplayedResponse | undefined {
  const isOwnReply = (other: Observation): boolean =>
    sentChatOf(other).model === member && sentChatOf(other).text.includes(prompt) && httpResponseOf(other)?.status === 200;
  // A test quotes only one of several wrong members.
  const own = members.length === 1 || isOwnReply(chat) ? chat : (view.record.observations.findLast(isOwnReply) ?? chat);
  const reply = responseOfProvider(own);
  const isCut = /"finish_reason": ?"length"/.test(reply?.body ?? '');
  if (failsOnTime(view, judged)) return { ...(own !== chat && reply), delayMs: Math.round(own.durationMs) };
  return reply && { ...reply, ...(isCut && { isCut }) };
}

/** The replies must belong to one prompt of one spec. */
function badMemberOf(view: RunView, member: string, replies: readonly BadReply[]): BadMember | undefined {
  const own = replies.filter(({ members }) => members.includes(member));
  const [example] = own;
  const response = example && responseOf(view, member, example);
  if (example === undefined || response === undefined) return undefined;
  const { part } = example.judged.test;
  const tests = view.cases.filter((judged) => isSpecCase(judged) && judged.test.part === part);
  // If the member was right for another node, the failure is on the link to it.
  const isRightElsewhere = tests.some((judged) => membersIn(judged, 'rightMembers').includes(member));
  const nodes = isRightElsewhere ? uniq(own.flatMap(({ node }) => node ?? [])) : undefined;
  const { provider, model } = memberNamed(member);
  const mayBeItsTurn = ({ judged, chat, node }: BadReply): boolean =>
    judged.result.code === example.judged.result.code &&
    (readingOf(chat).meaning.servedBy ?? provider) === provider &&
    (node === undefined || (nodes?.includes(node) ?? true));
  return {
    rule: { provider, model, contains: example.prompt, ...(nodes && { nodes }), response },
    cases: replies.filter((reply) => own.includes(reply) || mayBeItsTurn(reply)).map(({ judged }) => judged),
  };
}

/** Reads the results of the tests, and not their chats, because the order and the tokens of those differ between versions. */
export function badMembers(view: RunView, findings: readonly Pick<RecordedFinding, 'finding' | 'cases'>[]): readonly BadMember[] {
  const replies = findings.flatMap(({ finding, cases }) => cases.flatMap((judged) => badReplyOf(view, finding, judged) ?? []));
  return Object.values(groupBy(replies, ({ judged, prompt }) => JSON.stringify([judged.test.part, prompt]))).flatMap((alike) =>
    uniq(alike.flatMap(({ members }) => members)).flatMap((member) => badMemberOf(view, member, alike) ?? []),
  );
}
