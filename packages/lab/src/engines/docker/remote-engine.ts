import { canBind } from 'fake-aisbf/net';
import type { Docker } from './connect.js';

/** Returns whether a value of DOCKER_HOST names another machine. No request is sent, because a host that is down would make the lab wait. */
export async function isRemoteHost(dockerHost: string | undefined): Promise<boolean> {
  if (dockerHost === undefined || !URL.canParse(dockerHost)) return false;
  const { protocol, hostname } = new URL(dockerHost);
  if (protocol === 'ssh:') return true;
  const isNetworkAddress = ['tcp:', 'http:', 'https:'].includes(protocol) && hostname !== '';
  // A URL puts an IPv6 address in brackets, as in `[::1]`.
  const bareHostname = hostname.replace(/^\[|\]$/g, '');
  return isNetworkAddress && !(await canBind(bareHostname));
}

/** Whether the engine's default network is on another machine, as when a local port or socket is forwarded to a remote engine. */
export async function hasRemoteBridge(docker: Docker): Promise<boolean> {
  const networks = await docker.listNetworks();
  const gateway = networks.find(({ Name }) => Name === 'bridge')?.IPAM?.Config?.[0]?.Gateway;
  return gateway !== undefined && !(await canBind(gateway));
}
