/** Sends each route through each outage. No cell depends on an earlier one, so they may run in any order, and at the same time. */
import { difference, groupBy, partition, pick } from 'es-toolkit';
import { findFault } from '../../faults/find-fault.js';
import type { DrillLab } from './drill-lab.js';
import { isStreamed, needsWholeCluster, routeKeyOf, type Spec } from './drill-specs.js';
import { waitMsFor } from './hang.js';
import { inLanes, type Lane, openLanes, pinBalancer, wholeCluster } from './lane.js';
import { measureRoute, type Trial } from './measure-route.js';
import type { DrillPlan } from './plan.js';
import { type Member, membersOf, upstreamsOf } from './reach.js';
import { isProviderOutage, type Outage, type Outcome, worstOf } from './report.js';
import { type Outcomes, untimed } from './run-specs.js';

export interface Measurement {
  /** It is undefined for the control, in which a spec runs as in an outage, but nothing is taken away. */
  readonly outage: Outage | undefined;
  readonly spec: string;
  readonly outcome: Outcome;
}

/** The specs of one route in one mode that pass the control. */
interface Control {
  readonly specs: readonly Spec[];
  readonly outcomes: Outcomes;
  /** The providers to which their chats have connected. */
  readonly contacted: ReadonlySet<string>;
  readonly members: readonly Member[];
  readonly called: readonly Member[];
}

/** A route's plain specs, and then its streamed ones. */
type Route = readonly Control[];
type Report = (outage: Outage | undefined, outcomes: Outcomes) => void;

const byRoute = (specs: readonly Spec[]): readonly (readonly Spec[])[] => Object.values(groupBy(specs, routeKeyOf));

async function runControls(lanes: readonly Lane[], specs: readonly Spec[], report: Report): Promise<readonly Route[]> {
  const routes = byRoute(specs).map((ofRoute) => ({ modes: partition(ofRoute, (spec) => !isStreamed(spec)), controls: [] as Control[] }));
  await inLanes(lanes, routes, async (lane, { modes, controls }) => {
    for (const inMode of modes) {
      const connections = lane.watchConnections();
      const called: Member[] = [];
      const outcomes = await measureRoute(lane, inMode, { onCalled: (members) => called.push(...members) });
      report(undefined, outcomes);
      const passing = inMode.filter(({ name }) => outcomes.get(name)?.status === 'pass');
      const members = passing.flatMap((spec) => membersOf(lane.drill.plan.lab, lane.parts.node, spec));
      controls.push({ specs: passing, outcomes, contacted: new Set(connections().keys()), members, called });
    }
  });
  return routes.map(({ controls }) => controls);
}

/**
 * Returns the providers that should reject the models which providers.json does not list: a typo in a spare goes unnoticed until an outage.
 * An unlisted model that serves without an outage shows that its provider's list is merely incomplete.
 */
function strictProviders(routes: readonly Route[]): readonly string[] {
  const unlistedAmong = (members: readonly Member[]) => upstreamsOf(members.filter(({ isUnlisted }) => isUnlisted));
  const controls = routes.flat();
  return difference(unlistedAmong(controls.flatMap(({ members }) => members)), unlistedAmong(controls.flatMap(({ called }) => called)));
}

/** A provider that a chat never connects to cannot change its result, so the control stands for that provider's outages. */
function withoutContact({ specs, outcomes, members }: Control, upstream: string): Outcomes {
  const isMember = members.some((member) => member.upstream === upstream);
  const reason = 'its chat does not call this provider';
  return new Map(
    specs.map(({ name }) => [name, { status: 'pass', reason, ...(isMember && pick(outcomes.get(name) ?? worstOf([]), ['servedBy'])) }]),
  );
}

/** A chat blocks a released node without Redis for about a minute. So one spec stands for those that do not require this outage. */
async function withoutRedis(lane: Lane, specs: readonly Spec[], trial: Trial): Promise<Outcomes> {
  const isRequired = ({ survives }: Spec): boolean => survives?.includes('redis') === true;
  const sent = specs.some(isRequired) ? specs.filter(isRequired) : specs.slice(0, 1);
  const outcomes = await measureRoute(lane, sent, trial);
  const passed = sent.find(({ name }) => outcomes.get(name)?.status === 'pass')?.name;
  const rest = difference(specs, sent);
  if (passed === undefined) return new Map([...outcomes, ...(await measureRoute(lane, rest, trial))]);
  const notSent: Outcome = { status: 'pass', reason: `not sent; "${passed}" passed`, measuredWith: passed };
  return new Map([...outcomes, ...rest.map(({ name }) => [name, notSent] as const)]);
}

/** Runs a route's plain specs, and then the streams of those that have not failed. */
async function runInOutage(lane: Lane, route: Route, trial: Trial & { readonly outage: Outage }, report: Report): Promise<void> {
  const { outage } = trial;
  const failed = new Set<string>();
  for (const control of route) {
    const specs = control.specs.filter(({ name }) => !failed.has(name));
    let outcomes: Outcomes;
    if (isProviderOutage(outage) && !control.contacted.has(outage.target)) {
      outcomes = withoutContact(control, outage.target);
    } else if (outage.kind === 'redis' && lane.drill.lab.nodeKind === 'real') outcomes = await withoutRedis(lane, specs, trial);
    else outcomes = await measureRoute(lane, specs, trial);
    for (const [name, { status }] of outcomes) if (status === 'fail') failed.add(name);
    report(outage, outcomes);
  }
}

/** The outages with the longest waits begin first, so that the others run during those waits. */
export function outagesInLanes({ outages, lab, options }: DrillPlan): readonly Outage[] {
  const waitMs = ({ kind, target }: Outage): number => {
    if (options.nodeKind !== 'real') return 0;
    if (kind === 'redis') return Number.MAX_SAFE_INTEGER;
    return kind === 'provider-hang' ? waitMsFor(lab, target, options.hangMs) : 0;
  };
  return outages.filter(({ kind }) => kind !== 'node').toSorted((left, right) => waitMs(right) - waitMs(left));
}

/** Runs the controls, and the outages of providers and stores, with one node's files. Returns the specs that pass their control. */
async function rehearseIn(
  lanes: readonly Lane[],
  specs: readonly Spec[],
  report: Report,
  onBegin?: (outage: Outage) => void,
): Promise<readonly Spec[]> {
  const [lane] = lanes;
  if (lane === undefined) return [];
  const routes = await runControls(lanes, specs, report);
  const strict = strictProviders(routes);
  function* jobs({ plan }: DrillLab) {
    for (const outage of outagesInLanes(plan)) {
      onBegin?.(outage);
      for (const route of routes) yield { route, trial: { outage, ...(isProviderOutage(outage) && { strict }) } };
    }
  }
  await inLanes(lanes, jobs(lane.drill), (free, { route, trial }) => runInOutage(free, route, trial, report));
  return routes.flat().flatMap((control) => control.specs);
}

async function rehearseWithFilesOf(drill: DrillLab, node: string, specs: readonly Spec[], report: Report): Promise<readonly Spec[]> {
  const [spanning, onOneNode] = partition(specs, needsWholeCluster);
  const onBegin = ({ name }: Outage): void => drill.progress.begin(drill.plan.nodes.length === 1 ? name : `${name}, on ${node}`);
  const passing: Spec[] = [];
  {
    await using opened = await openLanes(drill, node);
    passing.push(...(await rehearseIn(opened.lanes, onOneNode, report, onBegin)));
  }
  using _pinned = pinBalancer(drill, node);
  return [...passing, ...(await rehearseIn([wholeCluster(drill, node)], spanning, report))];
}

/** The node stays dead until the next `lab.revert`, because a released one needs seconds to start. */
async function killNode(drill: DrillLab, outage: Outage, specs: readonly Spec[], report: Report): Promise<void> {
  const { lab } = drill;
  drill.progress.begin(outage.name);
  await lab.revert();
  await findFault(outage.fault, lab.spec).fault.on(lab, outage.target).inject();
  for (const inMode of partition(specs, (spec) => !isStreamed(spec))) {
    const outcomes = new Map(untimed(await drill.run(inMode)));
    await drill.reset(inMode);
    // Only a chat that is sent alone can show that the outage is the cause.
    for (const spec of inMode.filter(({ name }) => outcomes.get(name)?.status !== 'pass')) {
      for (const entry of await measureRoute(wholeCluster(drill, outage.target), [spec], { outage })) outcomes.set(...entry);
    }
    report(outage, outcomes);
  }
}

/** @param specs the plain and the streamed form of each spec that passes without an outage */
export async function rehearse(drill: DrillLab, specs: readonly Spec[]): Promise<readonly Measurement[]> {
  const { nodes, outages } = drill.plan;
  const measurements: Measurement[] = [];
  const reporter =
    (node?: string): Report =>
    (outage, outcomes) => {
      for (const [spec, outcome] of outcomes)
        measurements.push({ outage, spec, outcome: node === undefined ? outcome : { ...outcome, node } });
    };
  await drill.reset(specs);
  let passing = specs;
  for (const node of nodes) {
    if (passing.length > 0) passing = await rehearseWithFilesOf(drill, node, passing, reporter(nodes.length > 1 ? node : undefined));
  }
  for (const outage of outages) if (outage.kind === 'node' && passing.length > 0) await killNode(drill, outage, passing, reporter());
  return measurements;
}
