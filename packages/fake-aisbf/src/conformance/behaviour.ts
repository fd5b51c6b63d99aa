/** The token that a request carries: none (`nobody`), an unknown one (`stranger`), a global one, or a user's token from the database. */
export type CallerKind = 'nobody' | 'stranger' | 'global' | 'user';

/** One request. `{username}` in the path stands for the user's name. */
export interface Request {
  readonly as: CallerKind;
  readonly path: string;
  /** The default is GET, or POST if there is a body. */
  readonly method?: 'GET' | 'POST' | 'HEAD' | 'OPTIONS';
  readonly body?: string;
  /** Replaces `Authorization: Bearer TOKEN`. `{token}` stands for the token. */
  readonly header?: readonly [name: string, value: string];
}

export interface Reply {
  readonly status: number;
  readonly text: string;
  /** The parsed body, or undefined if it is not JSON. */
  readonly json: unknown;
  readonly location?: string;
}

/**
 * One conformance test: a request, and a function that normalises the response so that it can be compared with a recorded release.
 * The request has no side effects: it reaches no provider, writes nothing and fills none of the node's in-memory caches.
 */
export interface Behaviour {
  readonly id: string;
  /** Describes the request. The expected response depends on the release. */
  readonly title: string;
  /** The sections of `docs/internals/aisbf` that document it. */
  readonly citation: string;
  readonly request: Request;
  /** Normalises the response by removing cluster-specific details. Returns undefined if the cluster has nothing configured to test. */
  show(reply: Reply): string | undefined;
}

/** Formats the status and the unchanged body. */
export const statusAndBody = ({ status, text }: Reply): string => (text === '' ? String(status) : `${status} ${text}`);

type Definition = Pick<Behaviour, 'id' | 'title' | 'citation' | 'request'>;

/** The default `show` suits responses that contain nothing cluster-specific. */
export const behaviour = (definition: Definition, show: Behaviour['show'] = statusAndBody): Behaviour => ({ ...definition, show });
