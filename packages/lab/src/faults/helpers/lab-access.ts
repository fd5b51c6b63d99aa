import type { Behaviour } from 'fake-aisbf/upstreams';
import type { Endpoint } from '../../components/net/endpoint.js';
import type { BalancerMiddleware } from '../../components/net/hop.js';
import type { Lab } from '../../model/lab.js';
import type { LabNode } from '../../model/lab-parts.js';

/** Returns the address on which a node's process itself listens. It bypasses every proxy that the lab puts in front of the node. */
export const directEndpoint = (node: Pick<LabNode, 'own'>): Endpoint => node.own;

/** Returns a node's 2 base URLs: the one that clients use, which leads through the lab's proxies, and the one that bypasses them. */
export function nodeUrls(node: LabNode): { readonly proxiedUrl: string; readonly directUrl: string } {
  const { host, port } = directEndpoint(node);
  return { proxiedUrl: node.url, directUrl: `http://${host}:${port}` };
}

/** Returns the API token for the lab's own requests. It is a global token, which belongs to no user. */
export const labGlobalToken = (lab: Lab): string => lab.internals.secrets.own;

/** Returns the lab's temporary folder, which is deleted when the lab stops. */
export const labTempDir = (lab: Lab): string => lab.internals.watchdog.dir;

/** Registers a cleanup that runs when the lab stops. */
export function onLabStop(lab: Lab, cleanUp: () => void): void {
  lab.internals.watchdog.onRelease(cleanUp);
}

/** Installs a middleware that sees every request before the balancer forwards it. */
export const setBalancerMiddleware = (lab: Lab, middleware: BalancerMiddleware): void => lab.balancer.interpose(middleware);

export const removeBalancerMiddleware = (lab: Lab): void => lab.balancer.interpose(undefined);

/** Returns the address of one of the lab's fake AI providers. */
export const providerEndpoint = (lab: Lab, providerId: string): Endpoint => lab.upstreams.endpoint(providerId);

/** Returns how many requests a fake provider has received so far. */
export const countProviderCalls = (lab: Lab, providerId: string): Promise<number> => lab.upstreams.count(providerId);

/** Makes a fake provider misbehave, e.g. fail or respond slowly. */
export const setProviderBehaviour = (lab: Lab, providerId: string, behaviour: Behaviour): Promise<void> =>
  lab.upstreams.behave(providerId, behaviour);

/** Makes a fake provider respond normally again. */
export const restoreProvider = (lab: Lab, providerId: string): Promise<void> => setProviderBehaviour(lab, providerId, { kind: 'answer' });
