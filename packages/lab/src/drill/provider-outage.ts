/** The first chat that meets an outage fares worst, because later ones skip the provider during its cooldown. So each route gets a node that knows nothing yet. */
import { setTimeout as sleep } from 'node:timers/promises';
import { groupBy, maxBy, omit, uniq } from 'es-toolkit';
import type { DrillLab } from './drill-lab.js';
import { routeKeyOf, type Spec } from './drill-specs.js';
import { type Member, memberName, membersOf, turnsOf, upstreamsOf } from './reach.js';
import { type Outage, type Outcome, worstOf } from './report.js';
import type { Outcomes } from './run-specs.js';

const DEFAULT_HANG_MS = 3000;
const POLL_MS = 100;

/** The time counts from when the provider has the request, so a slow machine cannot fail a chat that never reaches it. */
async function runWhileHanging(drill: DrillLab, spec: Spec, upstream: string): Promise<Outcome> {
  const { upstreams } = drill.lab;
  const { hangMs = DEFAULT_HANG_MS } = drill.plan.options;
  const callsBefore = await upstreams.count(upstream);
  const running = drill.runOne(spec);
  const within = (ms: number) => Promise.race([running, sleep(ms, undefined, { ref: false })]);
  let outcome: Outcome | undefined;
  while (outcome === undefined && (await upstreams.count(upstream)) === callsBefore) outcome = await within(POLL_MS);
  outcome ??= await within(hangMs);
  if (outcome !== undefined) return outcome;
  // Only a response frees the node for the next route.
  await upstreams.behave(upstream, { kind: 'answer' });
  const late = omit(await running, ['httpStatus', 'latencyMs']);
  await upstreams.behave(upstream, { kind: 'hang' });
  return { ...late, status: 'fail', failure: 'no-answer', reason: `no answer ${hangMs / 1000} s after the provider received the request` };
}

/** Returns the member whose fake provider was called last. Most responses do not name their provider. */
async function lastCalled({ lab }: DrillLab, members: readonly Member[], since: number): Promise<Member | undefined> {
  const calls = await Promise.all(
    upstreamsOf(members).map(async (upstream) => (await lab.upstreams.requests(upstream)).map((request) => ({ ...request, upstream }))),
  );
  const last = maxBy(
    calls.flat().filter(({ at, model }) => at >= since && model !== null),
    ({ at }) => at,
  );
  return members.find(({ upstream, model }) => upstream === last?.upstream && model === last.model);
}

/** A fake provider answers for any model. A spare whose model its provider does not list is probably a typo that nobody has met yet. */
function withServer(outcome: Outcome, server: Member | undefined, spares: readonly Member[], metOutage: boolean): Outcome {
  if (outcome.status !== 'pass' || server === undefined) return outcome;
  const served = { ...outcome, servedBy: [memberName(server)] };
  if (!metOutage || !spares.every(({ isUnlisted }) => isUnlisted)) return served;
  const reason = `the spare ${server.provider} was called with the model ${server.model}, which providers.json does not list`;
  return { ...served, status: 'fail', failure: 'unlisted-model', reason };
}

/** Returns the members that serve a spec without an outage. */
async function usualServers(
  drill: DrillLab,
  spec: Spec,
  members: readonly Member[],
  { fault }: Outage,
): Promise<readonly (Member | undefined)[]> {
  const servers: (Member | undefined)[] = [];
  await drill.lab.revert();
  for (let turn = 0; turn < turnsOf(members); turn += 1) {
    const since = Date.now();
    await drill.runOne(spec);
    servers.push(await lastCalled(drill, members, since));
  }
  await drill.inject(fault);
  return servers;
}

async function meetOutage(drill: DrillLab, written: Spec, members: readonly Member[], outage: Outage): Promise<Outcome> {
  // A second identity would only meet the cooldown.
  const spec = { ...written, identities: written.identities.slice(0, 1) };
  const spares = members.filter(({ upstream, selects }) => upstream !== outage.target && !selects);
  const usual = spares.some(({ isUnlisted }) => isUnlisted) ? await usualServers(drill, spec, members, outage) : [];
  const outcomes: Outcome[] = [];
  while (outcomes.length < turnsOf(members) && outcomes.every(({ status }) => status === 'pass')) {
    const since = Date.now();
    const outcome = await (outage.kind === 'provider-hang' ? runWhileHanging(drill, spec, outage.target) : drill.runOne(spec));
    const server = await lastCalled(drill, spares, since);
    outcomes.push(withServer(outcome, server, spares, !usual.includes(server)));
  }
  const worst = worstOf(outcomes.toSorted((left, right) => (right.latencyMs ?? 0) - (left.latencyMs ?? 0)));
  return worst.status === 'pass' ? { ...worst, servedBy: uniq(outcomes.flatMap(({ servedBy = [] }) => servedBy)).sort() } : worst;
}

/** Runs specs of one route. The first meets the outage. If the route returns an error, that is the result of all. */
async function runRoute(drill: DrillLab, [first, ...others]: readonly Spec[], node: string, outage: Outage): Promise<Outcomes> {
  if (first === undefined) return new Map();
  const members = membersOf(drill.plan.lab, node, first);
  const met = await meetOutage(drill, first, members, outage);
  const later = await drill.run(met.status === 'pass' ? others : []);
  // One failure leaves a count in the node, but no cooldown in Redis. A hang leaves neither.
  const mayHaveCounted = met.status !== 'pass' || members.some(({ selects, upstream }) => selects && upstream === outage.target);
  if (first.steps.some(({ on }) => on !== 'same')) await drill.reset(drill.lab.nodes);
  else if (mayHaveCounted && outage.kind !== 'provider-hang') await drill.reset();
  else await drill.resetAfterCooldown();
  if (met.failure === 'expectation') return new Map([[first.name, met], ...(await runRoute(drill, others, node, outage))]);
  return new Map([first, ...others].map(({ name }) => [name, worstOf([met, later.get(name) ?? met])]));
}

/** Runs specs on the pinned node during a provider's outage, one route after the other. */
export async function runInProviderOutage(drill: DrillLab, specs: readonly Spec[], node: string, outage: Outage): Promise<Outcomes> {
  const outcomes: Outcomes[] = [];
  for (const ofRoute of Object.values(groupBy(specs, routeKeyOf))) outcomes.push(await runRoute(drill, ofRoute, node, outage));
  return new Map(outcomes.flatMap((ofRoute) => [...ofRoute]));
}
