import { interpretResponse } from '../../contracts/reading.js';
import { destinationName } from '../../model/key.js';
import type { Outcome } from '../../model/observation.js';
import { OPENAI_HEADERS } from '../../model/openai-headers.js';
import { pathRoot } from '../../model/path-root.js';
import type { HttpRequest } from '../../model/probe-request.js';

const CLIENT_USER_AGENT = OPENAI_HEADERS.Python['user-agent'];

/** Firewall rules respond with these statuses. */
const FIREWALL_STATUSES: readonly number[] = [400, 401, 403, 404, 406, 418, 451];

const OUR_USER_AGENT = undefined;

/**
 * Control requests are harmless copies of a rejected request, sent with these User-Agents in turn. The order is irregular, so that a
 * failure of every 2nd or 3rd request cannot look like a firewall rule.
 */
const CONTROL_USER_AGENTS = [CLIENT_USER_AGENT, CLIENT_USER_AGENT, OUR_USER_AGENT, OUR_USER_AGENT, CLIENT_USER_AGENT] as const;

type SendControl = (request: HttpRequest, userAgent: string | undefined) => Promise<Outcome>;

const isDropped = (outcome: Outcome): boolean => outcome.kind === 'unanswered' && ['closed', 'reset'].includes(outcome.class);

function isRejectedByFirewall(request: HttpRequest, outcome: Outcome): boolean {
  const response = interpretResponse(request, outcome);
  return FIREWALL_STATUSES.includes(response.status ?? 0) && response.isFromGateway;
}

/** Returns the target, method and first path segment of a request. Firewall rules often apply only to such a scope. */
const scopeOf = ({ to, method, path }: HttpRequest): string => `${destinationName(to)} ${method} ${pathRoot(path)}`;

/** Returns a copy of a read or chat that has no side effect, or undefined for a write. A chat with an empty body reaches no provider. */
function controlFor({ kind, key, factors, to, bearer, method, path, chat, effect }: HttpRequest): HttpRequest | undefined {
  if (chat === undefined && effect !== 'read') return undefined;
  const emptyBody = method === 'POST' ? { body: {} } : {};
  return { kind, key, factors, to, bearer, method, path, effect: 'read', fresh: true, ...emptyBody };
}

/** Returns true if every control request with the client's User-Agent is accepted, and every one with ours is rejected. */
async function dependsOnUserAgent(control: HttpRequest, send: SendControl): Promise<boolean> {
  for (const userAgent of CONTROL_USER_AGENTS) {
    const outcome = await send(control, userAgent);
    const isAccepted = outcome.kind === 'answered' && !isRejectedByFirewall(control, outcome);
    const shouldBeAccepted = userAgent === CLIENT_USER_AGENT;
    if (isAccepted !== shouldBeAccepted) return false;
  }
  return true;
}

/**
 * Detects targets whose firewall rejects the User-Agent of aisbf-check, and sends them the User-Agent of a common client instead. If the
 * target accepted our User-Agent earlier in the run, the User-Agent is not the cause, and the rejection is recorded as it is.
 */
export class UserAgents {
  readonly #acceptingScopes = new Set<string>();
  readonly #controlResultsByScope = new Map<string, Promise<boolean>>();
  readonly #switchedTargets = new Set<string>();
  /** Whether a dropped connection may still be a firewall's reaction to the User-Agent. */
  #areDropsSuspect = true;

  constructor(readonly send: SendControl) {}

  /** Returns the User-Agent to send to the request's target, or undefined for ours. */
  userAgentFor({ to }: HttpRequest): string | undefined {
    return this.#switchedTargets.has(destinationName(to)) ? CLIENT_USER_AGENT : undefined;
  }

  /** Records the outcome of a request with our User-Agent. Returns true if the User-Agent may be why it failed. */
  isSuspect(request: HttpRequest, outcome: Outcome): boolean {
    // A balancer may reject a request by closing the connection (nginx: 444). If nodes close connections too, the cause is the network or a ban.
    if (isDropped(outcome) && request.to.kind !== 'balancer') this.#areDropsSuspect = false;
    const scope = scopeOf(request);
    if (this.#acceptingScopes.has(scope)) return false;
    if (isDropped(outcome)) return this.#areDropsSuspect && request.effect === 'read';
    if (isRejectedByFirewall(request, outcome)) return true;
    if (outcome.kind === 'answered') this.#acceptingScopes.add(scope);
    return false;
  }

  /** Sends the control requests, once for each scope. Returns true if the target gets the client's User-Agent from now on. */
  async tryClientUserAgent(request: HttpRequest): Promise<boolean> {
    const control = controlFor(request);
    if (control !== undefined && this.userAgentFor(request) === undefined) {
      const isUserAgentTheCause = this.#controlResultsByScope.get(scopeOf(request)) ?? dependsOnUserAgent(control, this.send);
      this.#controlResultsByScope.set(scopeOf(request), isUserAgentTheCause);
      if (await isUserAgentTheCause) this.#switchedTargets.add(destinationName(request.to));
    }
    return this.userAgentFor(request) !== undefined;
  }
}
