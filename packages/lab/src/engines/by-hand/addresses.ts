import type { LabAddresses } from '../../generated-files/cluster-document.js';
import { labSpec } from '../../topology/lab-spec.js';
import type { LabSpec } from '../../topology/spec.js';
import { DATABASE_PORT, REDIS_PORT } from '../docker/store-ports.js';

// These addresses must match docker/compose.yaml.

/** The network of docker/compose.yaml. Nodes have fixed addresses in it, so that the balancer and the database can identify them. */
export const SUBNET = '10.213.77.0/24';
const addressOf = (nodeNumber: number): string => SUBNET.replace(/0\/24$/, String(10 + nodeNumber));

export function byHandSpec(): LabSpec {
  const spec = labSpec({ nodes: 3 });
  const nodes = spec.nodes.map((node, index) => ({ ...node, host: addressOf(index + 1) }));
  return { ...spec, nodes, staging: { ...spec.staging, host: addressOf(nodes.length + 1) } };
}

/** The loopback ports that docker/compose.yaml publishes. */
export const publishedPorts = { balancer: 18080, staging: 18084, mysql: 13306, redis: 16379, firstNode: 18081 } as const;

const LOOPBACK = '127.0.0.1';
const loopbackUrl = (port: number): string => `http://${LOOPBACK}:${port}`;

export function byHandAddresses(spec: LabSpec, upstreamHeader: string): LabAddresses {
  const nodes = spec.nodes.map(({ id }, index) => [id, loopbackUrl(publishedPorts.firstNode + index)] as const);
  return {
    entry: loopbackUrl(publishedPorts.balancer),
    upstreamHeader,
    nodes: Object.fromEntries([...nodes, [spec.staging.id, loopbackUrl(publishedPorts.staging)]]),
    mysql: { host: LOOPBACK, port: publishedPorts.mysql },
    redis: { host: LOOPBACK, port: publishedPorts.redis },
  };
}

/** The addresses of MySQL and Redis inside the Compose network. */
export const composeStoreAddresses = { mysql: { host: 'mysql', port: DATABASE_PORT }, redis: { host: 'redis', port: REDIS_PORT } } as const;
