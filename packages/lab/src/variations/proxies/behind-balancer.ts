import { UPSTREAM_HEADER } from '../../components/net/balancer-upstreams.js';
import { type ClusterDocument, MAX_BODY_BYTES } from '../../generated-files/cluster-document.js';
import type { LabNode } from '../../model/lab-parts.js';
import { declareNodes, editClusterFile } from '../changes.js';
import { LAB_BALANCER_FAULTS } from '../fault-families.js';
import type { ProgramName } from '../programs.js';
import type { Variation, VariationContext } from '../variation.js';
import { type ProxyConfig, startProxy, upstreamAt } from './start-proxy.js';

type Entry = ClusterDocument['entry'];

interface BalancerVariation extends Omit<Variation, 'needs'> {
  config(context: VariationContext): ProxyConfig | Promise<ProxyConfig>;
  /** Adjusts the `entry` section of the cluster file, if the default does not fit. */
  entry?(defaultEntry: Entry, context: VariationContext): Entry;
  /** True if the balancer counts requests. The lab's own test requests would count too, so the lab restarts the balancer after them. */
  readonly countsRequests?: true;
}

export function defineBalancerVariation(
  program: ProgramName,
  { config, entry, countsRequests, ...variation }: BalancerVariation,
): Variation {
  return {
    ...variation,
    needs: [program],
    excludes: [...LAB_BALANCER_FAULTS, ...(variation.excludes ?? [])],
    async apply(context) {
      const { nodes } = context.lab;
      const upstreamOf = (node: LabNode) => upstreamAt(node.spec.name, node.wires.balancer.port, node === nodes.at(-1));
      const balancerConfig = await config(context);
      const balancer = await startProxy(context, balancerConfig, nodes.map(upstreamOf));
      if (countsRequests) context.afterProof(balancer.restart);
      const header = balancerConfig.identifiesUpstreamBy === undefined ? {} : { upstreamHeader: UPSTREAM_HEADER };
      const defaultEntry = { url: `http://${balancer.address}`, ...header, maxBodyBytes: MAX_BODY_BYTES };
      editClusterFile(context, (document) => ({ ...document, entry: entry?.(defaultEntry, context) ?? defaultEntry }));
      // The checker needs each node's address to recognise the node in the balancer's response header.
      if (balancerConfig.identifiesUpstreamBy === 'address') declareNodes(context, (node) => ({ upstream: upstreamOf(node).address }));
      await variation.apply?.(context);
    },
  };
}
