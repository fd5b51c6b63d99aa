import { InvalidArgumentError } from 'commander';
import { type Behaviour, behaviourSchema, closestBehaviourKind } from '../upstreams/behaviour.js';

/** Without `provider`, it applies to every provider. */
export interface ProviderBehaviour {
  readonly provider?: string | undefined;
  readonly behaviour: Behaviour;
}

export const BEHAVE_HELP =
  'how providers respond: a status (429, 500), slow:MS, hang, refuse, broken-json, truncated-stream, same-text:TEXT; alpha=500 for one provider (repeatable)';

/** Builds an unvalidated behaviour from the parts of `KIND[:VALUE]`, such as `slow:3000`, `429` or `same-text:Yes`. */
function toBehaviourInput(kind: string, value: string | undefined): unknown {
  const isErrorStatus = /^[45]\d\d$/.test(kind);
  if (isErrorStatus) return { kind: 'status', status: Number(kind), retryAfter: value === undefined ? undefined : Number(value) };
  if (kind === 'slow') return { kind, ms: Number(value ?? Number.NaN) };
  return kind === 'same-text' ? { kind, text: value } : { kind };
}

/**
 * Parses the value of one `--behave` option, which has the form `[PROVIDER=]KIND[:VALUE]`.
 * @throws InvalidArgumentError if it is not a valid behaviour
 */
export function readBehaviour(text: string): ProviderBehaviour {
  const [, provider, kind = '', value] = /^(?:([^=:]+)=)?([^:]*)(?::(.*))?$/s.exec(text) ?? [];
  const { data } = behaviourSchema.safeParse(toBehaviourInput(kind, value));
  if (data === undefined) {
    const isMisspelt = /^[a-z]/i.test(kind) && closestBehaviourKind(kind) !== kind;
    throw new InvalidArgumentError(`It is not a known behaviour.${isMisspelt ? ` Did you mean ${closestBehaviourKind(kind)}?` : ''}`);
  }
  return { provider, behaviour: data };
}
