/** The first chat that meets an outage fares worst, because later ones skip the provider during its cooldown. So each gets a node that knows nothing yet. */

import { chunk, isEqual, partition, sortBy, uniq } from 'es-toolkit';
import { unlistedModels } from '../../team-files/aisbf-config/route-members.js';
import type { Spec } from './drill-specs.js';
import { whileHanging } from './hang.js';
import type { Lane } from './lane.js';
import { type Member, memberName, membersOf, turnsOf, upstreamsOf } from './reach.js';
import { isProviderOutage, type Outage, type Outcome, worstOf } from './report.js';
import { type Outcomes, untimed } from './run-specs.js';
import { asNewConversation } from './spec-forms.js';

export interface Trial {
  /** Without it, nothing is taken away. */
  readonly outage?: Outage;
  /** The providers that reject the models which providers.json does not list. */
  readonly strict?: readonly string[];
  /** Receives the members that a chat has called. */
  readonly onCalled?: (members: readonly Member[]) => void;
}

interface RouteTrial extends Trial {
  readonly lane: Lane;
  readonly members: readonly Member[];
}

const strictUpstreams = ({ strict = [], members, outage }: RouteTrial): readonly string[] =>
  upstreamsOf(members).filter((upstream) => strict.includes(upstream) && upstream !== outage?.target);

/** A hang is missing here because it lasts for one chat, and a dead node because it lasts for all routes. */
async function inject(trial: RouteTrial): Promise<AsyncDisposable> {
  const { lane, outage } = trial;
  const { upstreams, nodes } = lane.parts;
  const { lab } = lane.drill;
  const misbehaving = [...strictUpstreams(trial)];
  for (const upstream of misbehaving)
    await upstreams.behave(upstream, { kind: 'lacks-models', models: [...unlistedModels(lab.spec, upstream)] });
  if (outage?.kind === 'provider' || outage?.kind === 'provider-429') {
    misbehaving.push(outage.target);
    await upstreams.behave(outage.target, outage.kind === 'provider' ? { kind: 'refuse' } : { kind: 'status', status: 429 });
  }
  if (outage?.kind !== 'redis' && outage?.kind !== 'mysql') {
    return {
      [Symbol.asyncDispose]: async () => void (await Promise.all(misbehaving.map((name) => upstreams.behave(name, { kind: 'answer' })))),
    };
  }
  // A spec that runs on the whole cluster may query the store itself, so the server must stop.
  if (lane.parts.cluster === lane.drill.cluster) return lane.drill.inject(outage.fault);
  const store = outage.kind;
  await Promise.all(nodes.map(({ wires }) => wires[store].refuse()));
  return { [Symbol.asyncDispose]: async () => void (await Promise.all(nodes.map(({ wires }) => wires[store].revert()))) };
}

/** Runs `work` during the outage, and leaves the lane without any trace of it. */
async function during<T>(trial: RouteTrial, work: () => Promise<T>): Promise<T> {
  const injected = await inject(trial);
  const result = await work().finally(() => injected[Symbol.asyncDispose]());
  await trial.lane.reset(trial.members);
  return result;
}

/** Returns the members that were called, in order. Most responses do not name their provider. */
async function calledSince({ parts }: Lane, members: readonly Member[], since: number): Promise<readonly Member[]> {
  const calls = await Promise.all(
    upstreamsOf(members).map(async (upstream) => (await parts.upstreams.requests(upstream)).map((request) => ({ ...request, upstream }))),
  );
  const recent = calls.flat().filter(({ at }) => at >= since);
  return sortBy(recent, ['at']).flatMap(
    (call) => members.find(({ upstream, model }) => upstream === call.upstream && model === call.model) ?? [],
  );
}

/** Sends specs together, and notes which spares answered or rejected their model. */
async function send(trial: RouteTrial, specs: readonly Spec[]): Promise<Outcomes> {
  const { lane, members, outage, onCalled } = trial;
  const since = Date.now();
  const connections = lane.watchConnections();
  const outcomes = await lane.drill.run(members.some(({ selects }) => selects) ? specs.map(asNewConversation) : specs, lane.parts.cluster);
  if (outage !== undefined && !isProviderOutage(outage)) return outcomes;
  const contacted = connections();
  const spares = members.filter(({ upstream }) => upstream !== outage?.target && contacted.has(upstream));
  const called = uniq(await calledSince(lane, spares, since));
  onCalled?.(called);
  const answering = called.filter(({ selects }) => !selects);
  const [rejecting, serving] = partition(answering, ({ isUnlisted, upstream }) => isUnlisted && strictUpstreams(trial).includes(upstream));
  const unlisted = rejecting.map(({ provider, model, upstream }) => ({ provider, model, fault: `outage-unlisted-models:${upstream}` }));
  // A call does not name its spec, so several specs get a server only if it served them all.
  const servers = specs.length === 1 ? serving.slice(-1) : serving;
  const served = servers.length === 1 ? { servedBy: servers.map(memberName) } : {};
  const rejected = unlisted.length === 0 ? {} : { unlisted };
  return new Map([...outcomes].map(([name, outcome]) => [name, { ...outcome, ...(outcome.status === 'pass' ? served : rejected) }]));
}

function sendAlone(trial: RouteTrial, spec: Spec): Promise<Outcome> {
  const run = async (): Promise<Outcome> => worstOf([...(await send(trial, [spec])).values()]);
  return trial.outage?.kind === 'provider-hang' ? whileHanging(trial.lane, trial.outage.target, run) : run();
}

const byIdentity = (spec: Spec): readonly Spec[] =>
  spec.identities.length === 0 ? [spec] : chunk(spec.identities, 1).map((identities) => ({ ...spec, identities }));

/** The result does not depend on the order of the outcomes, because a node goes on with the turn at which an earlier outage left it. */
function summarize(outcomes: readonly Outcome[]): Outcome {
  const worst = worstOf(sortBy(outcomes, [({ httpStatus = 0 }) => -httpStatus, ({ latencyMs = 0 }) => -latencyMs]));
  const servedBy = uniq(outcomes.flatMap((outcome) => outcome.servedBy ?? [])).sort();
  return worst.status === 'pass' && servedBy.length > 0 ? { ...worst, servedBy } : worst;
}

/** Each identity meets the outage once for each member of equal weight. */
async function meetAlone(trial: RouteTrial, spec: Spec): Promise<Outcome> {
  const outcomes: Outcome[] = [];
  for (const sender of byIdentity(spec)) {
    for (let turn = 0; turn < turnsOf(trial.members); turn += 1) outcomes.push(await during(trial, () => sendAlone(trial, sender)));
  }
  return summarize(outcomes);
}

const endsAlike = (left: Outcome, right: Outcome): boolean =>
  left.status === right.status &&
  left.failure === right.failure &&
  left.httpStatus === right.httpStatus &&
  isEqual(left.unlisted, right.unlisted);

/** The first spec meets the outage, and the others follow it, which spares them its retries. One that fares differently then meets the outage itself. */
async function meetTogether(trial: RouteTrial, first: Spec, others: readonly Spec[]): Promise<Outcomes> {
  const leader = { ...first, identities: first.identities.slice(0, 1) };
  const followers = [...(first.identities.length > 1 ? [{ ...first, identities: first.identities.slice(1) }] : []), ...others];
  const { met, later } = await during(trial, async () => ({
    met: await sendAlone(trial, leader),
    later: followers.length === 0 ? undefined : untimed(await send(trial, followers)),
  }));
  const outcomes = new Map([[first.name, met]]);
  for (const spec of followers) {
    const followed = later?.get(spec.name) ?? worstOf([]);
    const outcome = endsAlike(met, followed) ? followed : await meetAlone(trial, spec);
    outcomes.set(spec.name, spec.name === first.name ? summarize([met, outcome]) : outcome);
  }
  return outcomes;
}

/** Runs specs of one route, which are all plain or all streamed. */
export async function measureRoute(lane: Lane, specs: readonly Spec[], trial: Trial): Promise<Outcomes> {
  const [first, ...others] = specs;
  if (first === undefined) return new Map();
  const members = membersOf(lane.drill.plan.lab, lane.parts.node, first);
  const routeTrial = { ...trial, lane, members };
  // A hang starts no cooldown to follow, and followers would take the turns of equal members.
  if (trial.outage?.kind !== 'provider-hang' && turnsOf(members) === 1) return meetTogether(routeTrial, first, others);
  const outcomes = new Map<string, Outcome>();
  for (const spec of specs) outcomes.set(spec.name, await meetAlone(routeTrial, spec));
  return outcomes;
}
