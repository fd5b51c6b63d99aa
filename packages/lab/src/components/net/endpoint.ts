/** The TCP address of a server. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export function endpointOf(url: string): Endpoint {
  const { hostname, port } = new URL(url);
  return { host: hostname, port: Number(port) };
}
