import { LOOPBACK } from 'fake-aisbf/net';

/** The host's addresses for each port of a container, as in Docker's API. A port that is not published has null. */
type PortBindings = Readonly<Record<string, readonly { readonly HostIp: string; readonly HostPort: string }[] | null>>;

/** Each port names its address, because Podman ignores the default address of a network. */
export function loopbackBindings(ports: readonly number[]): PortBindings {
  return Object.fromEntries(ports.map((port) => [`${port}/tcp`, [{ HostIp: LOOPBACK, HostPort: '0' }]]));
}

/** Returns the published addresses that other machines could reach. */
export function exposedAddresses(bindings: PortBindings): readonly string[] {
  return Object.values(bindings)
    .flatMap((addresses) => addresses ?? [])
    .filter(({ HostIp }) => HostIp !== LOOPBACK && HostIp !== '::1')
    .map(({ HostIp, HostPort }) => `${HostIp || '0.0.0.0'}:${HostPort}`);
}
