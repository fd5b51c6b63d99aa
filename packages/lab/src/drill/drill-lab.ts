import type { Cluster } from 'aisbf-check';
import { partition, sumBy } from 'es-toolkit';
import { z } from 'zod';
import { logInWith } from '../dashboard.js';
import { findFault } from '../faults/find-fault.js';
import { hasCooldown } from '../faults/provider-fault.js';
import { DASHBOARD_ACCOUNT } from '../files/build-setup.js';
import type { Lab } from '../lab.js';
import type { LabNode } from '../lab-parts.js';
import { ensureStartedNodeReady } from '../ready.js';
import { send } from '../send.js';
import { isStreamed, type Spec } from './drill-specs.js';
import { type DrillPlan, isProviderOutage } from './plan.js';
import { filesOf, membersOf } from './reach.js';
import { type Outcome, worstOf } from './report.js';
import { type Outcomes, runSpecs, untimed } from './run-specs.js';

const SYMPTOM_COUNT = 4;
const PIN = 'drill';
const limitersSchema = z.record(z.string(), z.looseObject({ total_429_count: z.number().optional() }));

export class DrillLab {
  readonly #cookies = new Map<LabNode, string>();
  #steps = 0;
  #pinned: LabNode | undefined;

  constructor(
    readonly lab: Lab,
    readonly plan: DrillPlan,
    readonly cluster: Cluster,
  ) {}

  /** Reports the next step as progress. */
  announce(step: string): void {
    const { outages, nodes, hasSymptoms, options } = this.plan;
    const total = 1 + sumBy(outages, (outage) => (isProviderOutage(outage) ? nodes.length : 1)) + (hasSymptoms ? SYMPTOM_COUNT : 0);
    this.#steps += 1;
    options.log?.(`[${this.#steps}/${total}] ${step}`);
  }

  /** Injects a fault that is given as for `lab --fault`. */
  async inject(name: string): Promise<void> {
    const { fault, target } = findFault(name, this.lab.spec);
    await this.lab.inject(fault, { on: target || undefined });
  }

  hasFault(name: string): boolean {
    return [...this.lab.internals.activeFaults].some(({ id, place }) => `${id}:${place}` === name);
  }

  async run(specs: readonly Spec[]): Promise<Outcomes> {
    const running = this.cluster.nodes.filter(({ id }) => this.lab.node(id).running());
    const outcomes = await runSpecs(
      running.length === 0 ? this.cluster : { ...this.cluster, nodes: running },
      specs,
      this.plan.options.signal,
    );
    return this.lab.nodeKind === 'real' ? outcomes : untimed(outcomes);
  }

  async runOne(spec: Spec): Promise<Outcome> {
    return worstOf([...(await this.run([spec])).values()]);
  }

  /** Runs specs so that none fails because of a cooldown that another one has started. */
  async runApart(specs: readonly Spec[]): Promise<Outcomes> {
    const [harmful, harmless] = partition(specs, (spec) => isStreamed(spec) && this.#reachesOllama(spec));
    const outcomes = new Map(await this.run(harmless));
    const suspected = (await this.resetAfterCooldown()) ? harmless.filter(({ name }) => outcomes.get(name)?.status !== 'pass') : [];
    for (const spec of [...suspected, ...harmful]) {
      outcomes.set(spec.name, await this.runOne(spec));
      await this.resetAfterCooldown();
    }
    return outcomes;
  }

  /** Makes the balancer use one node, which is then the only one with failures to forget. */
  pin(id: string): Disposable {
    const { upstreams } = this.lab.balancer;
    const node = this.lab.node(id);
    this.#pinned = node;
    upstreams.put(PIN, (all) => all.filter(({ name }) => name === node.spec.name));
    return {
      [Symbol.dispose]: () => {
        this.#pinned = undefined;
        upstreams.drop(PIN);
      },
    };
  }

  /** Clears the caches, and the cooldowns and failure counts in Redis and in the nodes' memory. An injected outage stays. */
  async reset(nodes: readonly LabNode[] = this.#pinned === undefined ? this.lab.nodes : [this.#pinned]): Promise<void> {
    await this.lab.redis.command('FLUSHALL');
    await Promise.all(nodes.filter((node) => node.running()).map((node) => this.#forget(node)));
  }

  async resetAfterCooldown(): Promise<boolean> {
    const isNeeded = await hasCooldown(this.lab);
    if (isNeeded) await this.reset();
    return isNeeded;
  }

  /** A stream to an Ollama provider fails on every release, and starts a cooldown. */
  #reachesOllama(spec: Spec): boolean {
    const { lab, nodes } = this.plan;
    return nodes.some((node) =>
      membersOf(lab, node, spec).some(({ provider, selects }) => !selects && filesOf(lab, node).providers[provider]?.type === 'ollama'),
    );
  }

  async #forget(node: LabNode): Promise<void> {
    if (await this.#reload(node)) return;
    await node.restart();
    // The fault of a symptom may keep the node from being ready.
    const isBroken = [...this.lab.internals.activeFaults].some(({ expected }) => expected.layer !== 'provider');
    if (!isBroken) await ensureStartedNodeReady(this.lab, node);
  }

  /** The dashboard's reload forgets failures in a fraction of the time of a restart. Returns whether the node has reloaded. */
  async #reload(node: LabNode): Promise<boolean> {
    const { spec, internals } = this.lab;
    const dashboard = `${node.url}/dashboard`;
    const cookie =
      this.#cookies.get(node) ??
      (await logInWith(node, spec.dashboardUsername ?? DASHBOARD_ACCOUNT, internals.secrets.dashboard).catch(() => undefined));
    if (cookie === undefined) return false;
    this.#cookies.set(node, cookie);
    if ((await send(`${dashboard}/restart`, { cookie, json: {} })).status !== 200) return false;
    // The pauses that a node has learnt from 429 outlive a reload.
    const { status, text } = await send(`${dashboard}/rate-limits/data`, { cookie });
    const limiters = status === 200 ? limitersSchema.parse(JSON.parse(text)) : {};
    for (const [id, { total_429_count }] of Object.entries(limiters)) {
      if (total_429_count !== 0) await send(`${dashboard}/rate-limits/${encodeURIComponent(id)}/reset`, { cookie, json: {} });
    }
    return true;
  }
}
