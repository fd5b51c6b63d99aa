import { UPSTREAM_HEADER } from '../../balancer-upstreams.js';
import { type ClusterDocument, MAX_BODY_BYTES } from '../../files/cluster-document.js';
import type { LabNode } from '../../lab-parts.js';
import { declareNodes, editClusterFile } from '../changes.js';
import { LAB_BALANCER_FAULTS } from '../fault-families.js';
import type { ProgramName } from '../programs.js';
import type { Site, Variation } from '../variation.js';
import { type ProxyConfig, startProxy, upstreamAt } from './start-proxy.js';

type Entry = ClusterDocument['entry'];

interface BalancerVariation extends Omit<Variation, 'needs'> {
  config(site: Site): ProxyConfig | Promise<ProxyConfig>;
  /** Adjusts the `entry` section of the cluster file, if the default does not fit. */
  entry?(defaultEntry: Entry, site: Site): Entry;
  /** True if the balancer counts requests. It is then restarted after the proof, to reset its counters. */
  readonly counts?: true;
}

/**
 * Defines a variation (a healthy cluster setup) whose entry is a real balancer. Applying it starts the program and points the cluster file
 * at it. The balancer reaches the nodes over the same links (`wires`) as the lab's own.
 */
export function behindBalancer(program: ProgramName, { config, entry, counts, ...variation }: BalancerVariation): Variation {
  return {
    ...variation,
    needs: [program],
    excludes: [...LAB_BALANCER_FAULTS, ...(variation.excludes ?? [])],
    async apply(site) {
      const { nodes } = site.lab;
      const upstreamOf = (node: LabNode) => upstreamAt(node.spec.name, node.wires.balancer.port, node === nodes.at(-1));
      const configured = await config(site);
      const proxy = await startProxy(site, configured, nodes.map(upstreamOf));
      if (counts) site.afterProof(proxy.restart);
      const header = configured.names === undefined ? {} : { upstreamHeader: UPSTREAM_HEADER };
      const defaultEntry = { url: `http://${proxy.address}`, ...header, maxBodyBytes: MAX_BODY_BYTES };
      editClusterFile(site, (document) => ({ ...document, entry: entry?.(defaultEntry, site) ?? defaultEntry }));
      if (configured.names === 'address') declareNodes(site, (node) => ({ upstream: upstreamOf(node).address }));
      await variation.apply?.(site);
    },
  };
}
