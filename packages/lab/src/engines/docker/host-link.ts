import { LOOPBACK } from 'fake-aisbf/net';
import type { Endpoint } from '../../components/net/endpoint.js';
import { acceptsConnections } from '../../components/net/tcp.js';
import type { LabNetwork } from './networks.js';

/** The target of a proxy while its container has no address. */
export const CLOSED_ENDPOINT: Endpoint = { host: LOOPBACK, port: 1 };

/** Carries connections between the lab's proxies, which run in this process, and its containers. */
export interface HostLink {
  /** Whether this machine is in the containers' networks, and can mount its files into containers. */
  readonly isDirect: boolean;
  /** The address at which the containers of a network reach the proxies, and from which they see them connect. */
  addressIn(network: LabNetwork): string;
  /** The local address of a proxy that serves a network. */
  localAddressFor(network: LabNetwork): string;
  /** Lets containers reach the proxy that listens on this port. */
  expose(port: number): Promise<void>;
  /** Translates a container's address, which may change, into one that this process can connect to. */
  reach(target: () => Endpoint): Promise<() => Endpoint>;
  isListening(target: Endpoint): Promise<boolean>;
  close(): Promise<void>;
}

export const directLink: HostLink = {
  isDirect: true,
  addressIn: ({ gateway }) => gateway,
  localAddressFor: ({ gateway }) => gateway,
  expose: async () => undefined,
  reach: async (target) => target,
  isListening: acceptsConnections,
  close: async () => undefined,
};
