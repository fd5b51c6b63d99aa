/** An HTTP response, reduced to the fields that are compared with the expected behaviour of an AISBF node. */
export interface ResponseView {
  readonly status: number;
  readonly contentType: string;
  /** The body as text, possibly cut off. */
  readonly body: string;
  /** The body as JSON, absent where it is not JSON. */
  readonly json?: unknown;
  readonly isProviders404?: true;
}
