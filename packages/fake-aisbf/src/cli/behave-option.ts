import { InvalidArgumentError } from 'commander';
import { type Behaviour, behaviourSchema, nearestKind } from '../upstreams/behaviour.js';

/** How one provider responds, or every provider. */
export interface ProviderBehaviour {
  readonly provider?: string;
  readonly behaviour: Behaviour;
}

export const BEHAVE_HELP =
  'how providers respond: a status (429, 500), slow:MS, hang, refuse, broken-json, truncated-stream, same-text:TEXT; alpha=500 for one provider (repeatable)';

/** The kind with what may follow it: `slow:3000`, `429`, `same-text:Yes`. */
function written(kind: string, value: string | undefined): unknown {
  if (/^[45]\d\d$/.test(kind)) return { kind: 'status', status: Number(kind), retryAfter: value === undefined ? undefined : Number(value) };
  if (kind === 'slow') return { kind, ms: Number(value ?? Number.NaN) };
  return kind === 'same-text' ? { kind, text: value } : { kind };
}

/** Reads one `--behave`. @throws InvalidArgumentError where it is none */
export function readBehaviour(text: string): ProviderBehaviour {
  const [, provider, kind = '', value] = /^(?:([^=:]+)=)?([^:]*)(?::(.*))?$/s.exec(text) ?? [];
  const { data } = behaviourSchema.safeParse(written(kind, value));
  if (data === undefined) {
    const isMisspelt = /^[a-z]/i.test(kind) && nearestKind(kind) !== kind;
    throw new InvalidArgumentError(`It is none of those in the help.${isMisspelt ? ` Did you mean ${nearestKind(kind)}?` : ''}`);
  }
  return { ...(provider === undefined ? {} : { provider }), behaviour: data };
}
