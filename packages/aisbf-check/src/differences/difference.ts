/** The parts that equal requests share. An outline holds no text of a chat or of another body. */
export interface RequestOutline {
  readonly method: string;
  /** The path without its query and parameters. */
  readonly path: string;
  /** The route or model that a chat calls. */
  readonly model?: string;
  /** Whose token or dashboard session the request carries. It is absent if it carries none. */
  readonly caller?: string;
  /** The name of the spec that sent it. */
  readonly spec?: string;
  /** Further traits of the request, such as `streamed` or the names of its headers. */
  readonly options?: readonly string[];
}

/** The parts of a response that are compared. */
export interface ResponseOutline {
  /** The status is absent if no response arrived. */
  readonly status?: number;
  /** Why no response arrived, such as `refused` or `tls`. */
  readonly errorClass?: string;
  /** The error that the response or the client reports. */
  readonly error?: string;
  /** `empty` is a completion without text or tool call. */
  readonly defect?: 'incomplete' | 'undecodable' | 'malformed' | 'empty';
  /** The `Location` of a redirect, without its query and parameters. */
  readonly location?: string;
  /** The provider that answered a chat, if the response names it. */
  readonly provider?: string;
  readonly model?: string;
  readonly finishReason?: string;
  /** The address in the balancer's header, if that is no declared node. It is null if the header is missing. */
  readonly upstream?: string | null;
}

/** A node or the balancer, which gave a response to `count` of the `of` equal requests that it got. */
export interface RespondingTarget {
  readonly name: string;
  readonly count: number;
  readonly of: number;
  /** For the balancer: the nodes that it named as its upstream. */
  readonly via?: readonly string[];
}

export interface ComparedResponse extends ResponseOutline {
  readonly targets: readonly RespondingTarget[];
  /** False for an error that the run did not intend, and for a response that failed a test. */
  readonly isExpected: boolean;
}

/** Equal requests, and which targets gave which response. At least one response is unexpected. */
export interface Difference {
  /** The fingerprint of the finding whose tests it bears on. It is null for the tests that make a run inconclusive. */
  readonly finding: string | null;
  readonly request: RequestOutline;
  /** The number of other requests that got the same unexpected responses from the same targets. */
  readonly similarRequests: number;
  /** The unexpected responses come first. */
  readonly responses: readonly ComparedResponse[];
}
