import { type ChatResult, NEVER_SENT } from './chat-result.js';

/** These failures are certainly a provider's. */
const PROVIDER_FAILURES: ReadonlySet<string> = new Set([
  'in-cooldown',
  'all-providers-failed',
  'upstream-failed',
  'upstream-garbled',
  'upstream-rate-limited',
]);

/** These failures may be a node's or a provider's. */
const AMBIGUOUS_FAILURES: ReadonlySet<string> = new Set(['internal-error', 'gateway-error', 'garbage']);

/** This many ambiguous failures before any completion are blamed on a provider, which is what the failing nodes have in common. */
const MAX_AMBIGUOUS_FAILURES = 2;

interface Group {
  readonly completed: boolean;
  readonly doubtful: number;
  readonly stopped?: string;
}

const NEW_GROUP: Group = { completed: false, doubtful: 0 };

/**
 * Protects the providers behind a route whose members are unknown; its chats form a group. A failing member may be put into cooldown on all
 * nodes, so one provider failure stops the group everywhere. A node's own failure does not, and the next node is tried.
 */
export class UnknownProviderGuard {
  readonly #groups = new Map<string, Group>();

  record(name: string, key: string, result: ChatResult): void {
    const group = this.#groups.get(name) ?? NEW_GROUP;
    if (group.stopped === undefined) this.#groups.set(name, withResult(group, key, result));
  }

  stop(name: string, why: string): void {
    this.#groups.set(name, { ...NEW_GROUP, stopped: why });
  }

  /** Returns why no further chat of the group may be sent, or undefined. */
  forbids(name: string): string | undefined {
    const stopped = this.#groups.get(name)?.stopped;
    return stopped === undefined ? undefined : `the members of ${name} are unknown, and ${stopped}`;
  }
}

function withResult(group: Group, key: string, result: ChatResult): Group {
  if (result.kind === 'unanswered')
    return NEVER_SENT.has(result.class) ? group : withAmbiguousFailure(group, key, `no response (${result.class})`);
  if (result.code === 'completed') {
    return result.failedOver === true
      ? { ...group, stopped: `the response to ${key} says that one of them failed` }
      : { ...group, completed: true };
  }
  if (PROVIDER_FAILURES.has(result.code))
    return { ...group, stopped: `one of them failed: ${result.code}, status ${result.status}, to ${key}` };
  return AMBIGUOUS_FAILURES.has(result.code) ? withAmbiguousFailure(group, key, `${result.code}, status ${result.status}`) : group;
}

function withAmbiguousFailure(group: Group, key: string, failure: string): Group {
  const updated = { ...group, doubtful: group.doubtful + 1 };
  if (updated.completed || updated.doubtful < MAX_AMBIGUOUS_FAILURES) return updated;
  return { ...updated, stopped: `${MAX_AMBIGUOUS_FAILURES} nodes failed alike, which a provider may have caused: ${failure}, to ${key}` };
}
