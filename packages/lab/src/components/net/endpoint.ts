/** The TCP address of a server. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
}
