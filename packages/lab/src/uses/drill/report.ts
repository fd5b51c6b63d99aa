import type { Route } from 'aisbf-check/runs';
import type { EngineName, NodeKindName } from '../../model/lab-options.js';
import type { Stub } from '../../topology/spec.js';

// The report of a drill is a table. It has a row for each spec or route, and a column for each outage.
// A cell holds the outcome of sending that spec or route during that outage.

export type OutageKind = NonNullable<Route['survives']>[number];

export interface Outage {
  /** The heading of its column, such as `alpha down`. */
  readonly name: string;
  readonly kind: OutageKind;
  /** The provider or node. It is empty for a store. */
  readonly target: string;
  /** The value of `lab --fault` that injects it. */
  readonly fault: string;
}

export const isProviderOutage = ({ kind }: Outage): boolean => kind === 'provider' || kind === 'provider-429' || kind === 'provider-hang';

/** The chat that decided an outcome. */
export interface SentChat {
  readonly path: string;
  readonly model: string;
  readonly identity: string;
  /** The variable that holds the identity's token in a lab. */
  readonly tokenVariable: string;
}

/** The result of one spec or route, during an outage or without one. */
export interface Outcome {
  readonly status: 'pass' | 'fail' | 'unknown';
  readonly failure?: 'no-answer' | 'error' | 'expectation';
  readonly reason: string;
  /** The chat failed because nodes drop this part of it for the provider's type. */
  readonly dropped?: 'tools' | 'images';
  readonly httpStatus?: number;
  readonly streamed?: boolean;
  /** The members that answered, as `provider/model`. They are set only during the outage of a provider. */
  readonly servedBy?: readonly string[];
  /** The duration of the chat. It is measured only on released nodes, and only for a chat that was sent alone. */
  readonly latencyMs?: number;
  /** The spares that were called and returned 404, because providers.json does not list their model. */
  readonly unlisted?: readonly { readonly provider: string; readonly model: string; readonly fault: string }[];
  /** Set if this spec was not sent, because another spec of the same route passed in its place. It is the name of that spec. */
  readonly measuredWith?: string;
  /** The node behind the balancer, if the nodes have different files. */
  readonly node?: string;
  readonly chat?: SentChat;
  /** Set if there is no result because the chat could reach these stubs, which replace providers that a lab cannot simulate. */
  readonly standIns?: readonly string[];
}

export interface DrillCell extends Outcome {
  readonly outage: string;
  /** Whether `survives` names this kind of outage. */
  readonly required: boolean;
  readonly advice?: string;
  /** The `lab` command that shows a failure. */
  readonly command?: string;
}

export interface DrillRow {
  /** The name of a spec, or `route ID`. */
  readonly name: string;
  /** The name of a spec, or the model of a route. */
  readonly label: string;
  readonly severity: 'error' | 'warning';
  /** The providers that this row's chats may call, as the `target` of their outages. */
  readonly providers: readonly string[];
  /** The name of the first row that calls the same models. */
  readonly sameRouteAs?: string;
  /** The outcome without any outage. */
  readonly healthy: Outcome & Pick<DrillCell, 'command' | 'advice'>;
  /**
   * The drill sends a chat in two modes, plain and streamed. This is set if the mode that the spec does not use fails even without an outage.
   * The cells then cover only the spec's own mode.
   */
  readonly otherMode?: Outcome;
  /** It is empty for a spec that fails without an outage, is not in the lab, or has neither a chat nor `survives`. */
  readonly cells: readonly DrillCell[];
}

/** After the outages, the drill injects typical faults to see which specs would notice them. This is the result for one fault. */
export interface SymptomResult {
  readonly symptom: string;
  readonly fault: string;
  /** The specs that passed before the fault and failed with it. */
  readonly noticedBy: readonly string[];
  /** Why this lab cannot show the symptom. */
  readonly notTried?: string;
}

export interface ReportedStub extends Stub {
  /** Whether `--assume` names it. The chats that could reach it then have results. */
  readonly isAccepted: boolean;
}

/** What `aisbf-check drill --json` prints. */
export interface DrillReport {
  readonly exitCode: 0 | 1 | 2;
  readonly lab: {
    readonly nodeKind: NodeKindName;
    readonly release: string;
    readonly engine: EngineName;
    readonly nodes: number;
    readonly balancer: 'lab';
  };
  readonly notes: readonly string[];
  readonly standIns: readonly ReportedStub[];
  /** A sentence for each name in the drilled routes that the files do not define. */
  readonly unknownNames: readonly string[];
  readonly outages: readonly Outage[];
  readonly rows: readonly DrillRow[];
  readonly symptoms: readonly SymptomResult[];
  readonly durationMs: number;
}

export const NO_OUTAGE = 'no outage';

/** Returns a row's tests: the one without an outage, and its cells. Only the `required` ones decide the exit code. */
export function testsOf({ healthy, cells, severity }: DrillRow): readonly DrillCell[] {
  const tests = [{ ...healthy, outage: NO_OUTAGE, required: true }, ...cells];
  return severity === 'error' ? tests : tests.map((test) => ({ ...test, required: false }));
}

export function exitCodeOf(rows: readonly DrillRow[]): DrillReport['exitCode'] {
  const required = rows.flatMap(testsOf).filter((test) => test.required);
  if (required.some(({ status }) => status === 'fail')) return 1;
  return required.some(({ status }) => status === 'unknown') ? 2 : 0;
}

export const failureText = ({ reason, advice, command }: DrillCell): string => [reason, advice, command].filter(Boolean).join('\n');

/** Returns the first failure, or else the first outcome without a result, or else the first pass. */
export function worstOf(outcomes: readonly Outcome[]): Outcome {
  const worst = outcomes.find(({ status }) => status === 'fail') ?? outcomes.find(({ status }) => status === 'unknown') ?? outcomes[0];
  return worst ?? { status: 'unknown', reason: 'it was not sent' };
}
