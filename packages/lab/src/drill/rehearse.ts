import { chunk, difference, groupBy, omit, uniq, uniqBy } from 'es-toolkit';
import type { DrillLab } from './drill-lab.js';
import { isStreamed, routeKeyOf, type Spec } from './drill-specs.js';
import { isProviderOutage } from './plan.js';
import { runInProviderOutage } from './provider-outage.js';
import { membersOf, upstreamsOf } from './reach.js';
import { type Outage, type Outcome, worstOf } from './report.js';
import type { Outcomes } from './run-specs.js';

type Run = (specs: readonly Spec[]) => Promise<Outcomes>;

/** Runs the plain specs, and then the streams of those that have not failed. */
async function inBothModes(specs: readonly Spec[], run: Run): Promise<Outcomes> {
  const plain = await run(specs.filter((spec) => !isStreamed(spec)));
  const streamed = await run(specs.filter((spec) => isStreamed(spec) && plain.get(spec.name)?.status !== 'fail'));
  return new Map(specs.map(({ name }) => [name, worstOf([plain, streamed].flatMap((outcomes) => outcomes.get(name) ?? []))]));
}

/** Chats that are sent together wait for each other, so their times mean nothing. */
const untimed = (outcomes: Outcomes): Outcomes => new Map([...outcomes].map(([name, outcome]) => [name, omit(outcome, ['latencyMs'])]));

/** A chat blocks a released node without Redis for about a minute, so each route gets one chat, and each node one at a time. */
async function runOncePerRoute(drill: DrillLab, specs: readonly Spec[]): Promise<Outcomes> {
  const byRoute = new Map<string, Outcome>();
  for (const wave of chunk(uniqBy(specs, routeKeyOf), drill.lab.nodes.length)) {
    await Promise.all(
      wave.map(async (spec) => byRoute.set(routeKeyOf(spec), await drill.runOne({ ...spec, identities: spec.identities.slice(0, 1) }))),
    );
  }
  return new Map(specs.map((spec) => [spec.name, byRoute.get(routeKeyOf(spec)) ?? worstOf([])]));
}

/**
 * Stops all providers outside a spec's routes at once. A pass shows that the spec needs none of them, which saves a run for each.
 * @returns the providers that each spec does without, by the spec's name
 */
async function unneededProviders(drill: DrillLab, specs: readonly Spec[], node: string): Promise<ReadonlyMap<string, readonly string[]>> {
  const all = uniq(drill.plan.outages.filter(isProviderOutage).map(({ target }) => target));
  const outside = (spec: Spec) => difference(all, upstreamsOf(membersOf(drill.plan.lab, node, spec)));
  const unneeded = new Map<string, readonly string[]>();
  for (const group of Object.values(groupBy(specs, (spec) => JSON.stringify(outside(spec))))) {
    const stopped = uniq(group.flatMap(outside));
    if (stopped.length === 0) continue;
    for (const upstream of stopped) await drill.lab.upstreams.behave(upstream, { kind: 'refuse' });
    const outcomes = await inBothModes(group, (some) => drill.runApart(some));
    await drill.lab.upstreams.revert();
    for (const [name, { status }] of outcomes) if (status === 'pass') unneeded.set(name, stopped);
    if (worstOf([...outcomes.values()]).status !== 'pass') await drill.reset();
  }
  return unneeded;
}

export interface Measurement {
  readonly outage: Outage;
  readonly spec: string;
  readonly outcome: Outcome;
}

const UNNEEDED: Outcome = { status: 'pass', reason: 'it passes while all providers outside its routes are down' };

async function* providerOutages(drill: DrillLab, specs: readonly Spec[], node: string): AsyncIterable<Measurement> {
  const { outages, nodes } = drill.plan;
  using _pinned = drill.pin(node);
  const unneeded = await unneededProviders(drill, specs, node);
  for (const outage of outages.filter(isProviderOutage)) {
    drill.announce(nodes.length === 1 ? outage.name : `${outage.name}, on ${node}`);
    await drill.inject(outage.fault);
    const affected = specs.filter(({ name }) => unneeded.get(name)?.includes(outage.target) !== true);
    const outcomes = await inBothModes(affected, (some) => runInProviderOutage(drill, some, node, outage));
    await drill.lab.revert();
    for (const { name } of specs)
      yield { outage, spec: name, outcome: { ...(outcomes.get(name) ?? UNNEEDED), ...(nodes.length > 1 && { node }) } };
  }
}

/**
 * Injects each outage of the plan in turn.
 * @param specs the plain and streamed forms that pass without an outage
 */
export async function* rehearse(drill: DrillLab, specs: readonly Spec[]): AsyncIterable<Measurement> {
  if (specs.length === 0) return;
  for (const node of drill.plan.nodes) yield* providerOutages(drill, specs, node);
  for (const outage of drill.plan.outages.filter((planned) => !isProviderOutage(planned))) {
    drill.announce(outage.name);
    await drill.inject(outage.fault);
    const run: Run = (some) => (outage.kind === 'redis' ? runOncePerRoute(drill, some) : drill.runApart(some).then(untimed));
    const outcomes = await inBothModes(specs, run);
    await drill.lab.revert();
    if (worstOf([...outcomes.values()]).status !== 'pass') await drill.reset();
    else await drill.resetAfterCooldown();
    for (const [spec, outcome] of outcomes) yield { outage, spec, outcome };
  }
}
