import { mapValues } from 'es-toolkit';
import { LOOPBACK } from 'fake-aisbf/net';
import type { Endpoint } from '../../packages/lab/src/components/net/endpoint.js';
import { type StartedTcpFaultProxy, startTcpFaultProxy } from '../../packages/lab/src/components/net/wire.js';
import { repeatInBackground } from '../../packages/lab/src/faults/helpers/repeat-in-background.js';
import type { ClusterDocument } from '../../packages/lab/src/generated-files/cluster-document.js';
import type { NodeSetup } from '../../packages/lab/src/generated-files/node-files.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import type { LabNode } from '../../packages/lab/src/model/lab-parts.js';
import { providerOf } from '../../packages/lab/src/topology/spec.js';
import { forgetFailures } from '../invent/small-lab.js';
import { type ProxyRule, startRuleProxy } from './rule-proxy.js';

/** The key of a lookalike's edits in the lab. */
export const EDIT_KEY = 'lookalike';

/** Changes a lab. Disposing it reverts every change, the latest first. */
export class Injector implements AsyncDisposable {
  /** The variables of the cluster file, which a fault may change. */
  env: Lab['env'];
  readonly #lab: Lab;
  readonly #reverts: (() => unknown)[] = [];

  constructor(lab: Lab) {
    this.#lab = lab;
    this.env = lab.env;
  }

  onRevert(revert: () => unknown): void {
    this.#reverts.unshift(revert);
  }

  /** Repeats a job in the background, with a pause after each time. */
  repeat(pauseMs: number, job: () => Promise<unknown>): void {
    this.onRevert(repeatInBackground(this.#lab, pauseMs, job).stop);
  }

  async runSql(sql: string, revertSql: string): Promise<void> {
    await this.#lab.mysql.script(sql);
    this.onRevert(() => this.#lab.mysql.script(revertSql));
  }

  editClusterFile(edit: (file: ClusterDocument) => ClusterDocument): void {
    this.#lab.internals.cluster.put(EDIT_KEY, edit);
    this.onRevert(() => this.#lab.internals.cluster.drop(EDIT_KEY));
  }

  editVariables(edit: (value: string, name: string) => string): void {
    this.env = mapValues(this.env, edit);
  }

  /** Restarts every node with changed configuration files. */
  async editNodes(edit: (setup: NodeSetup) => NodeSetup): Promise<void> {
    const { nodes } = this.#lab;
    const restartAll = () => Promise.all(nodes.map((node) => node.restart()));
    for (const node of nodes) node.setup.put(EDIT_KEY, edit);
    this.onRevert(() => {
      for (const node of nodes) node.setup.drop(EDIT_KEY);
      return restartAll();
    });
    await restartAll();
  }

  /** Leads the wires of a server to a proxy in front of it, and closes that proxy at the end. */
  insertProxy(wires: readonly StartedTcpFaultProxy[], server: Endpoint, port: number, close: () => Promise<void>): void {
    for (const wire of wires) wire.retarget({ host: LOOPBACK, port });
    this.onRevert(() => {
      for (const wire of wires) wire.retarget(server);
      return close();
    });
  }

  /** Puts a proxy in front of a node: for direct clients and the balancer, unless `wires` names fewer. */
  async proxyNode(node: LabNode, rule: ProxyRule, wires = [node.wires.client, node.wires.balancer]): Promise<void> {
    const { port, close } = await startRuleProxy(node.own, rule);
    this.insertProxy(wires, node.own, port, close);
  }

  async proxyEveryNode(rule: ProxyRule): Promise<void> {
    for (const node of this.#lab.nodes) await this.proxyNode(node, rule);
  }

  /** Puts a proxy between all nodes and a provider. */
  async proxyProvider(provider: string, rule: ProxyRule): Promise<void> {
    const lab = this.#lab;
    const server = lab.upstreams.endpoint(provider);
    const wires = lab.nodes.map(({ egress }) => egress.wire(providerOf(lab.spec, provider).host));
    const { port, close } = await startRuleProxy(server, rule);
    this.onRevert(() => forgetFailures(lab, provider));
    this.insertProxy(wires, server, port, close);
  }

  /** Gives aisbf-check a link of its own to a store, so that a fault of that link does not affect the nodes. */
  async linkToStore(store: 'mysql' | 'redis'): Promise<StartedTcpFaultProxy> {
    const { endpoint } = this.#lab[store];
    const wire = await startTcpFaultProxy({ name: `aisbf-check->${store}`, to: endpoint });
    this.onRevert(() => wire.close());
    this.editVariables((value) => value.replace(`:${endpoint.port}/`, `:${wire.port}/`));
    return wire;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const revert of this.#reverts.splice(0)) await revert();
  }
}
