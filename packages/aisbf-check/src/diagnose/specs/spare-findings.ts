import { intersectionBy, uniq } from 'es-toolkit';
import { membersBefore } from '../../contracts/route.js';
import { failoversOnlyOn, passesOver } from '../../engine/chat/service.js';
import { isFailedCase, mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Finding, Suspect } from '../../model/finding.js';
import { suspectsName } from '../../model/fingerprint.js';
import { memberName } from '../../model/member-result.js';
import { specOf } from '../../specs/spec-of.js';
import { type Description, describeFinding } from '../claims/describe-finding.js';
import { rotationsOfChat } from '../facts/chat-members.js';
import { chatsOf, nodeOfChat } from '../facts/chats.js';
import { lastUseBeforeCooldownMs, type ServedTest, servedTestsOf, serviceOfChat } from '../facts/spare-replies.js';
import { nodeSuspect, providerSuspect } from '../facts/suspects.js';
import { withPaceAdvice } from '../phrases/own-load.js';
import { safeRerunCommand } from '../phrases/safe-commands.js';
import { joinAllNames } from '../phrases/suspect-names.js';
import { findingsOfMemberErrors, testNameInFact } from './member-errors.js';

// A test passes although a spare has served it. But applications then get another model, and their failovers can start a cooldown.

const MAX_LISTED_TESTS = 3;

/** Other findings have the same id and suspects, and their repair must not wait for this one. */
const aboutOf = (suspects: readonly Suspect[]): string => `${suspectsName(suspects)},replies of spares`;

const levelOf = ({ culprits }: Finding, kind: Suspect['factor']): string | undefined =>
  culprits.find(({ factor }) => factor === kind)?.level;

const isAgainst = ({ culprits }: Finding, { factor, level }: Suspect): boolean =>
  culprits.some((culprit) => culprit.factor === factor && culprit.level === level);

/** @param node limits the result to the failovers that set this node apart */
function failoversFrom(view: RunView, provider: string, node?: string): readonly ServedTest[] {
  const endMs = lastUseBeforeCooldownMs(view, provider);
  const served = servedTestsOf(view).filter(({ chat }) => chat.toMs <= endMs);
  const failovers = node === undefined ? served.filter((one) => passesOver(one, provider)) : failoversOnlyOn(served, node, provider);
  return failovers.filter(({ test }) => !isFailedCase(test));
}

function failoverFacts(provider: string, failovers: readonly ServedTest[]): readonly string[] {
  const byText = mapByKnownKey(failovers, ({ test, responders, passedOver }) => {
    const preferred = joinAllNames(passedOver.filter((member) => member.provider === provider).map(memberName));
    return `${testNameInFact(test)}: ${responders.map(memberName).join(' or ')} replied in place of ${preferred}`;
  });
  const lines = [...byText].map(([text, own]) => `${text} through ${joinAllNames(uniq(own.map(({ node }) => node ?? 'the balancer')))}`);
  const more = lines.length - MAX_LISTED_TESTS;
  return [...lines.slice(0, MAX_LISTED_TESTS), ...(more > 0 ? [`and ${more} more`] : [])];
}

function findingOf(
  view: RunView,
  description: Description,
  culprits: readonly Suspect[],
  tests: readonly JudgedCase[],
  facts: readonly string[],
): Finding {
  const specs = uniq(tests.flatMap(({ test }) => specOf(view.ctx.cluster, test)?.name ?? []));
  const none = { failed: 0, of: 0 };
  return {
    ...description,
    culprits,
    about: aboutOf(culprits),
    ...(specs.length > 0 && { specs }),
    evidence: { inside: none, outside: none, facts },
    // A run of one spec could not single out the node.
    next: safeRerunCommand(view, description.severity === 'warning' && specs[0] !== undefined ? { spec: specs[0] } : {}) ?? '',
    checks: uniq(tests.map(({ test }) => test.check)),
    attribution: 'attributed',
    rivals: [],
    waived: null,
  };
}

/** @param memberFacts the errors that the provider's members returned for the direct chats of tests */
function errorOfNode(view: RunView, provider: string, node: string, memberFacts: readonly string[]): readonly Finding[] {
  const failovers = failoversFrom(view, provider, node);
  const endMs = lastUseBeforeCooldownMs(view, provider);
  const repeats = chatsOf(view).filter((chat) => chat.request.chat?.repeatsFailover && nodeOfChat(chat) === node && chat.toMs <= endMs);
  if (failovers.length === 0 || !repeats.some((chat) => passesOver(serviceOfChat(view, chat), provider))) return [];
  const culprits = [nodeSuspect(node), providerSuspect(provider)];
  const description = describeFinding({ id: 'node-cannot-reach-provider', variant: 'spare', values: { node, provider } }, culprits);
  const control = `a repeat through ${node} went to a spare too, while another node needed no spare for these tests`;
  const tests = failovers.map(({ test }) => test);
  return [findingOf(view, description, culprits, tests, [...failoverFacts(provider, failovers), control, ...memberFacts])];
}

function warningOfSpare(view: RunView, provider: string): Finding {
  const failovers = failoversFrom(view, provider);
  const culprits = [providerSuspect(provider)];
  const description = describeFinding({ id: 'provider-rejects-calls', variant: 'spare' }, culprits);
  const tests = failovers.map(({ test }) => test);
  const firstCheck = withPaceAdvice(view, description.firstCheck, culprits);
  return findingOf(view, { ...description, firstCheck }, culprits, tests, failoverFacts(provider, failovers));
}

/** The options of an autoselect may share a spare. The chat then says nothing against a provider if another option had reason to fail over. */
function fitsOtherOption(view: RunView, { chat, responders }: ServedTest, provider: string, claimed: readonly Finding[]): boolean {
  const hasFinding = (other: string): boolean => claimed.some((finding) => isAgainst(finding, providerSuspect(other)));
  return rotationsOfChat(view, chat).some((members) => {
    const ahead = membersBefore([members], intersectionBy(members, responders, memberName));
    return ahead.length > 0 && ahead.every((member) => member.provider !== provider && hasFinding(member.provider));
  });
}

const ABOUT_REPLIES: readonly string[] = ['spec-fails-on-component', 'provider-slow', 'provider-too-expensive'];

/** A warning about one stray error must not hide a node that always fails over, and neither must a wrong or late reply. */
function explainsFailovers(finding: Finding, node: string): boolean {
  if (ABOUT_REPLIES.includes(finding.id)) return false;
  return levelOf(finding, 'node') === undefined ? finding.severity === 'error' : isAgainst(finding, nodeSuspect(node));
}

function findingsOfProvider(
  view: RunView,
  provider: string,
  claimed: readonly Finding[],
  ofMember: Finding | undefined,
): readonly Finding[] {
  const others = claimed.filter((finding) => isAgainst(finding, providerSuspect(provider)));
  const nodes = uniq(failoversFrom(view, provider).flatMap(({ node }) => node ?? [])).toSorted();
  const unexplained = nodes.filter((node) => !others.some((finding) => explainsFailovers(finding, node)));
  const errors = unexplained.flatMap((node) => errorOfNode(view, provider, node, ofMember?.evidence.facts ?? []));
  if (errors.length > 0) return errors;
  if (ofMember !== undefined) return [ofMember];
  // The finding of a test that has failed with a spare's reply says so itself.
  const hasFailedTest = servedTestsOf(view).some((served) => isFailedCase(served.test) && passesOver(served, provider));
  const hasOwnFailover = failoversFrom(view, provider).some((served) => !fitsOtherOption(view, served, provider, claimed));
  const isNews = others.length === 0 && !hasFailedTest && hasOwnFailover;
  return isNews ? [warningOfSpare(view, provider)] : [];
}

/**
 * Reports the members that routes have failed over from, or would. For each provider, that is the error of a node that stands out, or else
 * the warning that quotes the member's error, or else the warning that a spare has replied.
 * @param claimed the findings that the run has already
 */
export function findingsOfFailovers(view: RunView, claimed: readonly Finding[]): readonly Finding[] {
  const ofMembers = findingsOfMemberErrors(view, claimed);
  const passedOver = servedTestsOf(view).flatMap((served) => served.passedOver.map(({ provider }) => provider));
  const providers = uniq([...ofMembers.flatMap((finding) => levelOf(finding, 'provider') ?? []), ...passedOver]);
  return providers.flatMap((provider) => {
    const ofMember = ofMembers.find((finding) => isAgainst(finding, providerSuspect(provider)));
    return findingsOfProvider(view, provider, claimed, ofMember);
  });
}

/** Returns the tests that a spare has served, if the finding is about them. They have passed, so the finding explains none of them. */
export function testsServedBySpare(view: RunView, finding: Finding): readonly JudgedCase[] {
  const provider = levelOf(finding, 'provider');
  if (provider === undefined || finding.about !== aboutOf(finding.culprits)) return [];
  return uniq(failoversFrom(view, provider, levelOf(finding, 'node')).map(({ test }) => test));
}
