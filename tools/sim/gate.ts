import { isEqual } from 'es-toolkit';
import { allChecks } from '../../packages/aisbf-check/src/checks/registry.js';
import { plannedTimeout } from '../../packages/aisbf-check/src/cli/cluster-run/planned-timeout.js';
import type { Observation } from '../../packages/aisbf-check/src/model/observation.js';
import { quantile } from '../../packages/aisbf-check/src/patterns/quantile.js';
import type { RunEvent } from '../../packages/aisbf-check/src/record/events.js';
import { type RunChecksResult, runChecks, withPermissions } from '../../packages/aisbf-check/src/run/run-checks.js';
import { drive, now, resetClock } from './clock.js';
import { startMachine } from './seams/machine.js';
import { clusterOf } from './world/cluster-file.js';
import { drawFault, type Fault, randomOf, type Shape } from './world/draw.js';
import { resetStores } from './world/stores.js';
import { World } from './world/world.js';

export interface Gate {
  readonly shape: Shape;
  readonly fault: Fault | undefined;
  /** How many requests met the fault. */
  readonly hits: number;
  readonly requestsToTarget: (target: string) => number;
  readonly document: RunChecksResult['document'];
  readonly view: RunChecksResult['view'];
  /** The recorded `GET /` requests to nodes. */
  readonly reads: readonly Observation[];
  readonly tookMs: number;
  readonly timeoutMs: number;
  readonly appP95Ms: number;
  /** True if an application no longer reaches the provider that it did before the gate. */
  readonly hasMovedTraffic: boolean;
}

/** The chats go to a world of their own, so that they change nothing for the gate. */
function providersBeforeGate(seed: number, shape: Shape, brokenNode?: string): Promise<readonly (string | undefined)[]> {
  resetClock();
  resetStores();
  return drive(new World(seed, shape, undefined).answeringProviders(brokenNode));
}

export async function runGate(seed: number, shape: Shape, fault?: Fault, onEvent?: (event: RunEvent) => void): Promise<Gate> {
  const cluster = withPermissions(await clusterOf(shape), ['spends']);
  const timeoutMs = shape.timeoutMs ?? (await plannedTimeout(cluster, { checks: allChecks, quick: shape.quick }));
  // An application's own call starts the cooldown of a provider that fails on every node, or on its node.
  const brokenNode = fault?.kind === 'link-down' ? fault.target : undefined;
  const providersBefore = fault?.kind.startsWith('provider') ? undefined : await providersBeforeGate(seed, shape, brokenNode);
  resetClock();
  resetStores();
  const world = new World(seed, shape, fault);
  const { faults, loops, random } = world;
  // Rotations of the fake node draw their member.
  Math.random = random;
  startMachine(shape.freezeMs, randomOf(seed >> 1, 4));
  const reads: Observation[] = [];
  const note = (event: RunEvent): void => {
    onEvent?.(event);
    if (event.type !== 'observed') return;
    const { question } = event.observation;
    if (question.kind === 'http' && question.to.kind === 'node' && question.path === '/') reads.push(event.observation);
  };
  const options = { cluster, timeoutMs, seed: 'sim', quick: shape.quick, onEvent: note } as const;
  const { document, view } = await drive(runChecks(options));
  const appP95Ms = loops.appDurationsMs.length === 0 ? 0 : quantile(loops.appDurationsMs, 0.95);
  const requestsToTarget = (target: string): number => faults.requestsTo.get(target) ?? 0;
  const [tookMs, { hits }] = [now(), faults];
  const hasMovedTraffic = providersBefore !== undefined && !isEqual(await drive(world.answeringProviders(brokenNode)), providersBefore);
  return { shape, fault, hits, requestsToTarget, document, view, reads, tookMs, timeoutMs, appP95Ms, hasMovedTraffic };
}

/** An even seed stands for a healthy cluster, and the next odd seed for the same cluster with one fault. */
export async function gateOfSeed(seed: number, shape: Shape, onEvent?: (event: RunEvent) => void): Promise<Gate> {
  const fault = seed % 2 === 0 ? undefined : drawFault(seed, shape);
  if (fault === undefined || fault.afterRequests >= 0) return runGate(seed, shape, fault, onEvent);
  const { requestsToTarget } = await runGate(seed, shape);
  return runGate(seed, shape, { ...fault, afterRequests: requestsToTarget(fault.target) + fault.afterRequests }, onEvent);
}
