import { groupBy } from 'es-toolkit';
import { destinationName } from '../../model/key.js';
import type { ChatHarm, HttpRequest, ProbeRequest } from '../../model/probe-request.js';
import type { Session } from '../session.js';
import type { Activity } from './constraints.js';
import { PHASE, phaseOf } from './phase.js';
import { possibleTargetsOf } from './required-locks.js';

type RouteCall = HttpRequest & { readonly chat: Required<Pick<ChatHarm, 'declared'>> };

const isRouteCall = (probe: ProbeRequest): probe is RouteCall =>
  probe.kind === 'http' && probe.chat?.declared !== undefined && probe.chat.kind !== 'direct' && providersOf(probe).length > 0;

const testsProvider = (probe: ProbeRequest): probe is HttpRequest =>
  probe.kind === 'http' && probe.to.kind === 'node' && phaseOf(probe) === PHASE.directChats && probe.chat?.stream !== true;

const isControl = (probe: ProbeRequest): probe is HttpRequest =>
  testsProvider(probe) && (probe.step ?? probe.chat?.declared ?? probe.chat?.variant) === undefined;

const providersOf = ({ chat }: HttpRequest): readonly string[] => chat?.providers ?? [];

const linksOf = (chats: readonly HttpRequest[]): ReadonlySet<string> =>
  new Set(chats.flatMap((chat) => providersOf(chat).map((provider) => `${provider} on ${destinationName(chat.to)}`)));

/**
 * Sends a declared rotation or autoselect to one target first, then the control chats of its members, and then the route to the other
 * targets. So a real answer decides, and the provider guard can still spare the other targets.
 */
export function declaredCallsFirst(
  { providerGuard, cluster }: Pick<Session, 'providerGuard' | 'cluster'>,
  wanted: readonly ProbeRequest[],
  { awaited, blockedTargets }: Activity,
): readonly ProbeRequest[] {
  const calls = wanted.filter(isRouteCall);
  const running = awaited.filter(isRouteCall);
  if (calls.length + running.length === 0) return wanted;
  const directChats = [...wanted, ...awaited].filter(testsProvider);
  const [allLinks, declaredLinks] = [linksOf(directChats), linksOf(directChats.filter((chat) => !isControl(chat)))];
  const providersWithControls = new Set(wanted.filter(isControl).flatMap(providersOf));
  const precedesControls = (call: RouteCall): boolean =>
    !providerGuard.wasServed(call.chat.declared.route) && providersOf(call).some((provider) => providersWithControls.has(provider));
  const isReady = (call: RouteCall): boolean => {
    const links = precedesControls(call) ? declaredLinks : allLinks;
    const awaitsTestOn = (node: string): boolean =>
      providersOf(call).some((provider) => links.has(`${provider} on ${node}`) && !providerGuard.isTested(provider, node));
    const testedNodes = providerGuard.sharesControls ? cluster.nodes.map(({ id }) => id) : possibleTargetsOf(call, cluster);
    return !blockedTargets.has(destinationName(call.to)) && !testedNodes.some(awaitsTestOn);
  };
  const isSafe = (call: RouteCall): boolean => providerGuard.failedMembers(call, possibleTargetsOf(call, cluster)).length === 0;
  const groupOf = (call: RouteCall): string => call.chat.declared[precedesControls(call) ? 'route' : 'call'];
  const runningGroups = new Set(running.map(groupOf));

  const due = Object.entries(groupBy(calls, groupOf)).flatMap(([name, group], index) => {
    const ready = group.filter(isReady);
    if (providerGuard.wasServed(name)) return ready;
    const safe = ready.filter(isSafe);
    if (safe.length > 0 && !group.some(precedesControls)) return safe;
    if (runningGroups.has(name)) return [];
    // A target with a failed member is chosen only if no other is left.
    const choices = safe.length > 0 || ready.length < group.length ? safe : ready;
    const onNodes = choices.filter(({ to }) => to.kind === 'node');
    return onNodes[index % onNodes.length] ?? choices[0] ?? [];
  });
  const dueCalls = new Set(due);
  const heldProviders = new Set([...calls, ...running].filter(precedesControls).flatMap(providersOf));
  const isHeldControl = (probe: ProbeRequest): boolean =>
    isControl(probe) && providersOf(probe).some((provider) => heldProviders.has(provider));
  return wanted.filter((probe) => (isRouteCall(probe) ? dueCalls.has(probe) : !isHeldControl(probe)));
}
