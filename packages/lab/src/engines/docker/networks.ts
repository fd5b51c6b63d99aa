import type { Docker } from './connect.js';
import { dockerLabelsFor, dockerNameFor } from './labels.js';

export interface LabNetwork {
  readonly name: string;
  readonly id: string;
  /** The host's address in this network. The network's containers can reach a host process that listens on it. */
  readonly gateway: string;
}

/** Containers of this network publish their ports on loopback only. */
export async function makeNetwork(docker: Docker, folder: string, shortName: string): Promise<LabNetwork> {
  const name = dockerNameFor(folder, shortName);
  const network = await docker.createNetwork({
    Name: name,
    Driver: 'bridge',
    Labels: dockerLabelsFor(folder, shortName),
    Options: { 'com.docker.network.bridge.host_binding_ipv4': '127.0.0.1' },
  });
  const { IPAM, Id } = await network.inspect();
  const gateway: string | undefined = IPAM?.Config?.[0]?.['Gateway'];
  if (gateway === undefined) {
    throw new Error(`Failed to make the network ${name}: the engine gave it no gateway. Please report this with docker network inspect.`);
  }
  // The gateway may end in a prefix length, as in `172.18.0.1/16`.
  return { name, id: Id, gateway: gateway.replace(/\/\d+$/, '') };
}
