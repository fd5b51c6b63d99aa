import type { RunView } from 'aisbf-check/runs';
import { difference, groupBy, isEqual, omit, pick, uniqWith } from 'es-toolkit';
import { readCompletion } from 'fake-aisbf/upstreams';
import type { ReplayedResponse } from '../../../components/replay/replay.js';
import type { AnsweredCall } from '../../../components/replay/replayer.js';
import { earlierRepliesIn, rulesForTurn } from '../../../components/replay/request-kind.js';
import { dependsOnRequest, responseHolds } from '../../../components/replay/response-holds.js';
import type { LabSpec } from '../../../topology/spec.js';
import { specPrompts } from '../recorded-replay.js';
import { createAddressRemover, readingOf, responseOfProvider } from '../recorded-response.js';
import {
  decisiveObservation,
  failsOnData,
  failsOnWords,
  failsSometimes,
  isFailedChat,
  isSpecCase,
  type JudgedCase,
  lostItsTools,
  specFailureOf,
} from '../spec-failures.js';
import type { RecordedProvider } from './lab-on-files.js';
import { type Member, namedMember, type RecordedChat, recordedChats } from './recorded-chats.js';

/** The outcome of a chat at one member. Without a response, the member answered. */
interface MemberCall extends Pick<RecordedProvider, 'isInferred'> {
  readonly member: Member;
  readonly condition: RecordedChat['condition'];
  readonly response?: ReplayedResponse | undefined;
}

/** With this status, a node moves on to the next member at once. */
const PASSED_OVER: ReplayedResponse = { status: 400 };

function callsOf(chat: RecordedChat): readonly MemberCall[] {
  const { observation, condition, tiers } = chat;
  const members = tiers.flat();
  const passedOver = (end: number) =>
    tiers
      .slice(0, end)
      .flat()
      .map((member): MemberCall => ({ member, condition, response: PASSED_OVER, isInferred: true }));
  if (isFailedChat(observation)) {
    if (members.length > 1 && readingOf(observation).meaning.code !== 'all-providers-failed') return [];
    // A rotation quotes only its last error.
    const response = responseOfProvider(observation);
    return members.map((member) => ({ member, condition, response, ...(!tiers.at(-1)?.includes(member) && { isInferred: true }) }));
  }
  const served = members.length === 1 ? members[0] : namedMember(chat);
  return served === undefined ? [] : [{ member: served, condition }, ...passedOver(tiers.findIndex((alike) => alike.includes(served)))];
}

/** Returns a rule for each member that failed every call which the record shows, or every call with the prompt of one spec. */
function failuresIn(chats: readonly RecordedChat[]): readonly RecordedProvider[] {
  function ruleFor(calls: readonly MemberCall[], condition?: RecordedChat['condition']): RecordedProvider | undefined {
    const quoted = calls.find(({ isInferred }) => !isInferred) ?? calls[0];
    if (quoted?.response === undefined || calls.some(({ response }) => response === undefined)) return undefined;
    return { ...quoted.member, ...condition, isInferred: quoted.isInferred, response: quoted.response };
  }
  return Object.values(groupBy(chats.flatMap(callsOf), ({ member }) => JSON.stringify(member))).flatMap((calls) => {
    const ofSpecs = calls.filter(({ condition }) => condition.contains !== undefined);
    const byPrompt = Object.values(groupBy(ofSpecs, ({ condition }) => JSON.stringify(condition)));
    const outage = ruleFor(calls);
    // That a provider rejects the request of one spec says nothing about other requests.
    if (outage !== undefined && (ofSpecs.length < calls.length || !dependsOnRequest(outage.response))) return outage;
    return byPrompt.flatMap((alike) => ruleFor(alike, alike[0]?.condition) ?? []);
  });
}

/** Returns the provider's own part of a response. A node joins the answers to a split prompt, and puts a notice before that of a spare. */
function withoutNodesPart(response: ReplayedResponse | undefined): ReplayedResponse | undefined {
  if (response?.body?.includes('"aisbf_chunked"')) return undefined;
  if (response?.text === undefined || !response.body?.includes('"aisbf_failover"')) return response;
  return { status: 200, text: response.text.replace(/^.*\n\n/, '') };
}

/** Whether a spec rejected what the provider had sent, and not what the node had made of the request. */
export function failsOnResponse(view: RunView, judged: JudgedCase): boolean {
  const failure = specFailureOf(view, judged);
  const observation = decisiveObservation(view, judged);
  if (observation === undefined || readingOf(observation).author !== 'provider' || lostItsTools(view, judged)) return false;
  return isFailedChat(observation) || (failure !== undefined && (failsOnWords(failure) || failsOnData(failure)));
}

/**
 * Returns how the providers behaved in the record: their outages, and the responses on which the specs failed.
 * @param files the lab with the team's files
 * @param calls what its providers received for these specs
 */
export function recordedProviders(
  view: RunView,
  files: LabSpec,
  failed: readonly JudgedCase[],
  calls: readonly AnsweredCall[],
): readonly RecordedProvider[] {
  const chats = recordedChats(view, files);
  // A failure that the files alone gave is not the provider's, whatever the node's error says.
  const openSpecs = failed.map(({ test }) => test.part);
  const shown = view.cases.filter((one) => isSpecCase(one) && one.result.status === 'fail' && !openSpecs.includes(one.test.part));
  const promptsOfShown = specPrompts((view.ctx.cluster.specs ?? []).filter(({ name }) => shown.some(({ test }) => test.part === name)));
  const promptsOfOpen = specPrompts((view.ctx.cluster.specs ?? []).filter(({ name }) => openSpecs.includes(name)));
  const explained = difference(promptsOfShown, promptsOfOpen);
  const failures = failuresIn(chats.filter(({ condition }) => !explained.includes(condition.contains ?? '')));
  const changesOf = ({ node, condition: { contains = '', earlierReplies } }: RecordedChat) =>
    calls.findLast(
      (call) => call.node === node && earlierRepliesIn(call.sent) === earlierReplies && readCompletion(call.sent).text.includes(contains),
    )?.changes;
  function servingMember(chat: RecordedChat): Member | undefined {
    const down = rulesForTurn(failures, chat.condition.earlierReplies).filter(
      ({ contains }) => contains === undefined || contains === chat.condition.contains,
    );
    const isUp = (member: Member): boolean => !down.some((rule) => isEqual(pick(rule, ['provider', 'model', 'endpoint']), member));
    const [tier = []] = chat.tiers.map((members) => members.filter(isUp)).filter(({ length }) => length > 0);
    return namedMember(chat) ?? (tier.length === 1 ? tier[0] : undefined);
  }
  const chatOf = (key: string | undefined) => chats.filter(({ observation }) => observation.question.key === key);
  function variesOnOneNode(spec: string | undefined, member: Member): boolean {
    const isOfMember = ({ evidence }: JudgedCase['result']): boolean =>
      evidence.flatMap(chatOf).some((chat) => isEqual(servingMember(chat), member));
    return view.cases
      .filter((judged) => judged.test.part === spec && judged.test.node !== undefined && failsSometimes(judged))
      .some(({ result, repeats = [] }) => [result, ...repeats].every(isOfMember));
  }
  const replies = failed
    .filter((judged) => failsOnResponse(view, judged))
    .flatMap(({ test, result }) => {
      const passing = view.cases.filter((other) => other.test.part === test.part && other.result.status === 'pass' && other.test.node);
      const passingChats = passing.flatMap((other) => other.result.evidence.flatMap(chatOf));
      return chatOf(result.evidence[0]).flatMap((chat): readonly RecordedProvider[] => {
        const member = servingMember(chat);
        const response = withoutNodesPart(responseOfProvider(chat.observation));
        if (member === undefined || response === undefined) return [];
        const rule = { ...member, ...chat.condition, response };
        const controls = passingChats
          .filter((other) => other.condition.earlierReplies === chat.condition.earlierReplies && isEqual(servingMember(other), member))
          .map(changesOf);
        // A member that was right and wrong for the same node owes neither to that node's files.
        if (controls.length === 0 || variesOnOneNode(test.part, member)) return [rule];
        // The same member passed elsewhere, so only a difference between the nodes' requests can explain its response.
        const changes = changesOf(chat);
        return changes && controls.every((other) => other && !responseHolds(response, changes, other)) ? [{ ...rule, changes }] : [];
      });
    });
  const removeAddresses = createAddressRemover(view);
  const rules = uniqWith([...failures, ...replies], (left, right) => isEqual(omit(left, ['response']), omit(right, ['response'])));
  return rules.map((rule) => ({ ...rule, response: removeAddresses(rule.response) }));
}

const isEarlierTurn = (call: AnsweredCall, later: AnsweredCall): boolean =>
  call.assumed?.kind === 'expected' &&
  call.provider === later.provider &&
  call.model === later.model &&
  (earlierRepliesIn(call.sent) ?? 0) < (earlierRepliesIn(later.sent) ?? 0);

/** Ties each response to the requests that got it in the lab, so that a repair which changes them gets another. */
export function forRequestsAsReceived(rules: readonly RecordedProvider[], calls: readonly AnsweredCall[]): readonly RecordedProvider[] {
  const keyOf = (rule: RecordedProvider | undefined): string =>
    JSON.stringify([rule?.provider, rule?.model, rule?.endpoint, rule?.contains, rule?.earlierReplies, rule?.stream]);
  return rules.flatMap((rule) => {
    const received = calls.filter((call) => keyOf(call.rule) === keyOf(rule));
    // If the lab's nodes pass a member over without a call, nothing suggests that it failed.
    if (received.length === 0) return rule.isInferred ? [] : [rule];
    if (!dependsOnRequest(rule.response)) return [rule];
    const tied = received.map((call) => {
      // Only the earlier turns of a conversation are known to have passed in the record too.
      const acceptsLimit = call.limit !== undefined && calls.some((other) => isEarlierTurn(other, call) && other.limit === call.limit);
      return { ...rule, changes: call.changes, ...(acceptsLimit && { acceptsLimit }) };
    });
    return uniqWith(tied, isEqual);
  });
}
