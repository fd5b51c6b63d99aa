import { difference, partition, uniq } from 'es-toolkit';
import { isDenial } from '../../contracts/failure-counts.js';
import { interpretResponse } from '../../contracts/reading.js';
import { observationsOf } from '../../judge/observer/timing-failures.js';
import {
  casesWithIds,
  dataString,
  directChats,
  isChat,
  isFailedCase,
  isOfCheck,
  isPassedCase,
  mapByKnownKey,
  providersOf,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Observation } from '../../model/observation.js';
import { specOf } from '../../specs/spec-of.js';
import { chatsOf } from '../facts/chats.js';
import { joinAllNames, joinNamesShort } from '../phrases/suspect-names.js';
import type { Claim } from '../rule.js';

/** True if the test case tests what the user declared for a route: its chat, its limits, or its stream. */
export const testsDeclaredRoute = ({ ctx }: RunView, judged: JudgedCase): boolean =>
  isChat(judged) ||
  (isOfCheck(judged, 'streaming') && ctx.cluster.routes.some(({ id, expect }) => id === judged.test.route && expect.streaming === true));

/** True if the run is inconclusive unless this test case has a result. */
export const mustHaveResult = (view: RunView, judged: JudgedCase): boolean =>
  testsDeclaredRoute(view, judged) || specOf(view.ctx.cluster, judged.test)?.severity === 'error';

/** True if the chat was not sent because its provider had already failed, and another failure could make the nodes suspend that provider. */
export const isSkippedForProvider = (judged: JudgedCase): boolean =>
  judged.result.status === 'not-evaluated' && dataString(judged, 'because') === 'would-trip-cooldown';

const isRouteCall = ({ question }: Observation): boolean =>
  question.kind === 'http' && question.chat?.declared !== undefined && question.chat.kind !== 'direct';

export function passedOnOtherTarget(view: RunView, { test: { check, route, identity, part } }: JudgedCase): boolean {
  const isSameTest = ({ test }: JudgedCase): boolean =>
    test.check === check && test.route === route && test.identity === identity && test.part === part;
  return view.cases.filter(isSameTest).some(isPassedCase);
}

/** True if a route was not called on this target to protect a member, and the same test passed on another target, or with a spare. */
export function wasSpared(view: RunView, judged: JudgedCase): boolean {
  if (dataString(judged, 'because') === 'member-down') return true;
  return isSkippedForProvider(judged) && observationsOf(judged, view.responses).some(isRouteCall) && passedOnOtherTarget(view, judged);
}

/** Returns a fact for each spare that has got tests in place of a route, which would have locked a provider. */
function standInFacts(view: RunView, suspects: readonly string[]): readonly string[] {
  if (!chatsOf(view).some(({ http, reading }) => isDenial(http?.status) && reading.meaning.reachedProvider)) return [];
  const tests = view.cases.filter((judged) => mustHaveResult(view, judged) && providersOf(judged).some((id) => suspects.includes(id)));
  const spares = tests.flatMap((judged) => {
    const probes = isPassedCase(judged) || wasSpared(view, judged) ? observationsOf(judged, view.responses) : [];
    const completed = probes.filter(
      ({ question, outcome }) => question.effect === 'spends' && interpretResponse(question, outcome).meaning.code === 'completed',
    );
    return completed.some(isRouteCall) ? [] : completed.flatMap(({ question }) => question.factors.provider ?? []);
  });
  return difference(uniq(spares), suspects).map((spare) => `${spare} passed the tests directly, in place of the route`);
}

/** A broken member of a route that works on its spare fails no test. Its claim is reported all the same, as a warning. */
export function asWarningIfSpareServes(view: RunView, claim: Claim): Claim {
  if (!casesWithIds(view, claim.explains).every((judged) => wasSpared(view, judged))) return claim;
  const suspects = claim.finding.culprits.map(({ level }) => level);
  const served = view.record.observations.filter(isRouteCall).flatMap(({ question, outcome }) => {
    const { code, servedBy } = interpretResponse(question, outcome).meaning;
    const [broken, spares] = partition(question.factors.candidates ?? [], (provider) => suspects.includes(provider));
    if (question.kind !== 'http' || code !== 'completed' || broken.length === 0 || spares.length === 0) return [];
    const server = servedBy === undefined ? `can still use ${joinAllNames(spares)}` : `used ${servedBy}`;
    return { route: question.chat?.declared?.route ?? '', server };
  });
  const ofStandIns = standInFacts(view, suspects);
  if (served.length + ofStandIns.length === 0) return claim;
  const servedFacts = [...mapByKnownKey(served, ({ server }) => server)].map(
    ([server, calls]) => `${joinNamesShort(uniq(calls.map(({ route }) => route)))} responded, and ${server}`,
  );
  const facts = [...claim.finding.facts, ...servedFacts, ...ofStandIns];
  return { ...claim, standsAlone: true, finding: { ...claim.finding, severity: 'warning', facts } };
}

export function sparedTargetFacts(view: RunView, claim: Claim): readonly string[] {
  if (!claim.finding.culprits.some(({ factor }) => factor === 'provider')) return [];
  const spared = casesWithIds(view, claim.explains).filter((judged) => wasSpared(view, judged));
  const targets = uniq(spared.map(({ test }) => test.node ?? 'the balancer'));
  const harm = claim.finding.id === 'provider-locked' ? 'another lock' : 'a cooldown';
  return targets.length === 0 ? [] : [`to avoid ${harm}, some chats were not sent to ${joinNamesShort(targets)}`];
}

export function routesReachingProviders(view: RunView, providers: readonly string[]): readonly string[] {
  const chats = directChats(view).filter((chat) => providersOf(chat).some((id) => providers.includes(id)));
  const routeIds = chats.map(({ test }) => test.route).filter((id) => id !== undefined);
  return uniq(routeIds);
}

export function withSeverityOfRoutes(view: RunView, claim: Claim): Claim {
  if (claim.finding.severity !== 'warning') return claim;
  const breaksRoute = casesWithIds(view, claim.explains).some((judged) => isFailedCase(judged) && testsDeclaredRoute(view, judged));
  return breaksRoute ? { ...claim, finding: { ...claim.finding, severity: 'error' } } : claim;
}
