/** The first chat that meets an outage fares worst, because later ones skip the provider during its cooldown. So each route gets a node that knows nothing yet. */
import { setTimeout as sleep } from 'node:timers/promises';
import { chunk, difference, groupBy, isEqual, omit, partition, range, sortBy, uniq, uniqBy } from 'es-toolkit';
import type { DrillLab } from './drill-lab.js';
import { asNewConversation, routeKeyOf, type Spec } from './drill-specs.js';
import { type Member, memberName, membersOf, turnsOf, upstreamsOf } from './reach.js';
import { type Outage, type Outcome, worstOf } from './report.js';
import { type Outcomes, untimed } from './run-specs.js';

const DEFAULT_HANG_MS = 3000;
const POLL_MS = 100;

/** The time counts from when the provider has a request, so a slow machine cannot fail a route that never reaches it. */
async function runWhileHanging(drill: DrillLab, specs: readonly Spec[], upstream: string): Promise<Outcomes> {
  const { upstreams } = drill.lab;
  const { hangMs = DEFAULT_HANG_MS } = drill.plan.options;
  const callsBefore = await upstreams.count(upstream);
  const outcomes = new Map<string, Outcome>();
  const running = Promise.all(specs.map(async (spec) => outcomes.set(spec.name, await drill.runOne(spec))));
  const waitUpTo = (ms: number) => Promise.race([running, sleep(ms, undefined, { ref: false })]);
  while (outcomes.size < specs.length && (await upstreams.count(upstream)) === callsBefore) await waitUpTo(POLL_MS);
  await waitUpTo(hangMs);
  const waiting = specs.filter(({ name }) => !outcomes.has(name));
  if (waiting.length === 0) return outcomes;
  // Only a response frees the node for the next route.
  await upstreams.behave(upstream, { kind: 'answer' });
  await running;
  await upstreams.behave(upstream, { kind: 'hang' });
  const reason = `no answer ${hangMs / 1000} s after the provider received a request`;
  for (const [name, late] of outcomes) {
    if (waiting.some((spec) => spec.name === name))
      outcomes.set(name, { ...omit(late, ['httpStatus', 'latencyMs']), status: 'fail', failure: 'no-answer', reason });
  }
  return outcomes;
}

const runDuring = (drill: DrillLab, specs: readonly Spec[], { kind, target }: Outage): Promise<Outcomes> =>
  kind === 'provider-hang' ? runWhileHanging(drill, specs, target) : drill.run(specs);

/** Returns the members that were called, in order. Most responses do not name their provider. */
async function calledSince({ lab }: DrillLab, members: readonly Member[], since: number): Promise<readonly Member[]> {
  const calls = await Promise.all(
    upstreamsOf(members).map(async (upstream) => (await lab.upstreams.requests(upstream)).map((request) => ({ ...request, upstream }))),
  );
  return sortBy(calls.flat(), ['at'])
    .filter(({ at }) => at >= since)
    .flatMap((call) => members.find(({ upstream, model }) => upstream === call.upstream && model === call.model) ?? []);
}

export const unlistedFault = (upstream: string): string => `outage-unlisted-models:${upstream}`;

/**
 * Returns the providers that should reject the models which providers.json does not list: a typo in a spare goes unnoticed until an outage.
 * An unlisted model that serves without an outage shows that its provider's list is merely incomplete.
 */
export async function providersWithTypos(drill: DrillLab, specs: readonly Spec[], node: string): Promise<readonly string[]> {
  const unlisted: Member[] = [];
  const since = Date.now();
  for (const spec of uniqBy(specs, ({ name }) => name)) {
    const members = membersOf(drill.plan.lab, node, spec);
    if (!members.some(({ isUnlisted }) => isUnlisted)) continue;
    unlisted.push(...members.filter(({ isUnlisted }) => isUnlisted));
    for (let turn = 0; turn < turnsOf(members); turn += 1) await drill.runOne(spec);
  }
  return difference(upstreamsOf(unlisted), upstreamsOf(await calledSince(drill, unlisted, since)));
}

/** Sends specs of one route together, and notes which spares answered or rejected their model. */
async function measure(drill: DrillLab, specs: readonly Spec[], members: readonly Member[], outage: Outage): Promise<Outcomes> {
  const since = Date.now();
  const hitsSelector = members.some(({ selects, upstream }) => selects && upstream === outage.target);
  const outcomes = await runDuring(drill, hitsSelector ? specs.map(asNewConversation) : specs, outage);
  const spares = members.filter(({ upstream, selects }) => upstream !== outage.target && !selects);
  const called = uniq(await calledSince(drill, spares, since));
  const [rejecting, serving] = partition(called, ({ isUnlisted, upstream }) => isUnlisted && drill.hasFault(unlistedFault(upstream)));
  const unlisted = rejecting.map(({ provider, model, upstream }) => ({ provider, model, fault: unlistedFault(upstream) }));
  // A call does not name its spec, so several specs get a server only if it served them all.
  const servers = specs.length === 1 ? serving.slice(-1) : serving;
  const served = servers.length === 1 ? { servedBy: servers.map(memberName) } : {};
  const rejected = unlisted.length === 0 ? {} : { unlisted };
  return new Map([...outcomes].map(([name, outcome]) => [name, { ...outcome, ...(outcome.status === 'pass' ? served : rejected) }]));
}

/** Repeats a spec until it fails, or each member of equal weight has had its turn. */
async function meetOutage(drill: DrillLab, written: Spec, members: readonly Member[], outage: Outage): Promise<Outcome> {
  const outcomes: Outcome[] = [];
  // Identities take turns, so that the first chat meets the outage alone.
  const senders = [...range(turnsOf(members)).map(() => written.identities.slice(0, 1)), ...chunk(written.identities.slice(1), 1)];
  for (const identities of senders) {
    outcomes.push(...(await measure(drill, [{ ...written, identities }], members, outage)).values());
    if (outcomes.some(({ status }) => status !== 'pass')) break;
  }
  const worst = worstOf(outcomes.toSorted((left, right) => (right.latencyMs ?? 0) - (left.latencyMs ?? 0)));
  return worst.status === 'pass' ? { ...worst, servedBy: uniq(outcomes.flatMap(({ servedBy = [] }) => servedBy)).sort() } : worst;
}

const endsAlike = (left: Outcome, right: Outcome): boolean =>
  left.status === right.status &&
  left.failure === right.failure &&
  left.httpStatus === right.httpStatus &&
  isEqual(left.unlisted, right.unlisted);

/** Runs specs of one route. The first meets the outage, and the others follow it. One that fares differently then meets the outage itself. */
async function runRoute(drill: DrillLab, [first, ...others]: readonly Spec[], node: string, outage: Outage): Promise<Outcomes> {
  if (first === undefined) return new Map();
  const members = membersOf(drill.plan.lab, node, first);
  const met = await meetOutage(drill, first, members, outage);
  const later = untimed(await measure(drill, others, members, outage));
  // One failure leaves a count in the node, but no cooldown in Redis. A hang leaves neither.
  const mayHaveCounted =
    worstOf([met, ...later.values()]).status !== 'pass' ||
    members.some(({ selects, upstream, isUnlisted }) => isUnlisted || (selects && upstream === outage.target));
  if (first.steps.some(({ on }) => on !== 'same')) await drill.reset(drill.lab.nodes);
  else if (mayHaveCounted && outage.kind !== 'provider-hang') await drill.reset();
  else await drill.resetAfterCooldown();
  const outcomes = new Map([[first.name, met]]);
  for (const spec of others) {
    const followed = later.get(spec.name) ?? worstOf([]);
    const alone = endsAlike(met, followed) ? [] : (await runRoute(drill, [spec], node, outage)).values();
    outcomes.set(spec.name, worstOf([...alone, followed]));
  }
  return outcomes;
}

/** Runs specs on the pinned node during a provider's outage, one route after the other. */
export async function runInProviderOutage(drill: DrillLab, specs: readonly Spec[], node: string, outage: Outage): Promise<Outcomes> {
  const outcomes: Outcomes[] = [];
  for (const ofRoute of Object.values(groupBy(specs, routeKeyOf))) outcomes.push(await runRoute(drill, ofRoute, node, outage));
  return new Map(outcomes.flatMap((ofRoute) => [...ofRoute]));
}
