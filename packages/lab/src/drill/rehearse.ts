import { chunk, difference, groupBy, union, uniq, uniqBy } from 'es-toolkit';
import type { DrillLab } from './drill-lab.js';
import { isStreamed, routeKeyOf, type Spec } from './drill-specs.js';
import { isProviderOutage } from './plan.js';
import { providersWithTypos, runInProviderOutage, unlistedFault } from './provider-outage.js';
import { membersOf, upstreamsOf } from './reach.js';
import { type Outage, type Outcome, worstOf } from './report.js';
import { type Outcomes, untimed } from './run-specs.js';

type Run = (specs: readonly Spec[]) => Promise<Outcomes>;

/** Runs the plain specs, and then the streams of those that have not failed. */
async function inBothModes(specs: readonly Spec[], run: Run): Promise<Outcomes> {
  const plain = await run(specs.filter((spec) => !isStreamed(spec)));
  const streamed = await run(specs.filter((spec) => isStreamed(spec) && plain.get(spec.name)?.status !== 'fail'));
  return new Map(specs.map(({ name }) => [name, worstOf([plain, streamed].flatMap((outcomes) => outcomes.get(name) ?? []))]));
}

/**
 * A chat blocks a released node without Redis for about a minute. So only as many specs as nodes run at a time,
 * and a spec that does not require Redis's outage is not sent once another one of its route has passed.
 */
async function runWithoutRedis(drill: DrillLab, specs: readonly Spec[]): Promise<Outcomes> {
  if (drill.lab.nodeKind === 'fake') return drill.run(specs);
  const outcomes = new Map<string, Outcome>();
  const send = async (some: readonly Spec[]): Promise<void> => {
    for (const wave of chunk(some, drill.lab.nodes.length)) {
      await Promise.all(wave.map(async (spec) => outcomes.set(spec.name, await drill.runOne(spec))));
    }
  };
  const required = specs.filter(({ survives }) => survives?.includes('redis'));
  const sent = union(required, uniqBy([...required, ...specs], routeKeyOf));
  await send(sent);
  for (const spec of difference(specs, sent)) {
    const passed = sent.find((other) => routeKeyOf(other) === routeKeyOf(spec) && outcomes.get(other.name)?.status === 'pass');
    if (passed !== undefined)
      outcomes.set(spec.name, { status: 'pass', reason: `not sent; "${passed.name}" passed`, measuredWith: passed.name });
  }
  await send(specs.filter(({ name }) => !outcomes.has(name)));
  return outcomes;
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
  const withTypos = await providersWithTypos(drill, specs, node);
  for (const outage of outages.filter(isProviderOutage)) {
    drill.announce(nodes.length === 1 ? outage.name : `${outage.name}, on ${node}`);
    await drill.inject(outage.fault);
    for (const upstream of difference(withTypos, [outage.target])) await drill.inject(unlistedFault(upstream));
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
    const outcomes = await inBothModes(specs, (some) =>
      outage.kind === 'redis' ? runWithoutRedis(drill, some) : drill.runApart(some).then(untimed),
    );
    await drill.lab.revert();
    if (worstOf([...outcomes.values()]).status !== 'pass') await drill.reset();
    else await drill.resetAfterCooldown();
    for (const [spec, outcome] of outcomes) yield { outage, spec, outcome };
  }
}
