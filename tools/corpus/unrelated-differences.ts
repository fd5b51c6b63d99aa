import { hash } from 'node:crypto';
import type { Document } from 'aisbf-check';
import type { Assessment, RunView } from 'aisbf-check/runs';
import { uniq } from 'es-toolkit';
import { httpResponseOf } from '../../packages/aisbf-check/src/contracts/http-response.js';
import { errorOrLocationOf, stableWords } from './quoted-errors.js';

// The oracle: a difference has nothing to do with a fault if each of its unexpected responses either did not pass through a faulty component,
// or is an error that a healthy record has too, for the same path, model and kind of caller.

type Difference = NonNullable<Document['differences']>[number];
type Response = Difference['responses'][number];

export interface ComparedRecord {
  /** For a single fault: of each difference, the keys of the unexpected responses that passed through a faulty component. */
  readonly differences: readonly (readonly string[])[];
  /** For a healthy cluster: the keys of its errors. */
  readonly healthyErrors: readonly string[];
}

const modelOf = (body: unknown): string | undefined =>
  typeof body === 'object' && body !== null && 'model' in body ? String(body.model) : undefined;

interface Call {
  readonly path: string;
  readonly model?: string | undefined;
  readonly caller?: string | undefined;
}

function keyOf({ ctx }: RunView, { path, model, caller }: Call, status: number | undefined, text: string): string {
  const kind = ctx.cluster.identities.find(({ id }) => id === caller)?.kind;
  return [path.replace(/^\/api\/u\/[^/]+|\?.*/g, ''), model, kind, status, stableWords(text)].join(' | ');
}

function passesThrough(component: string, { request }: Difference, { targets }: Response, view: RunView): boolean {
  const [kind, name = ''] = component.split(' ');
  const isOnNode = targets.some((target) => target.name === name || target.via?.includes(name) === true);
  const chats = view.record.observations.flatMap(({ question }) =>
    question.kind === 'http' && request.model !== undefined && modelOf(question.body) === request.model ? question : [],
  );
  switch (kind) {
    case 'node':
    case 'entry':
      return isOnNode;
    case 'identity':
      return request.caller === name;
    case 'route':
      return view.ctx.cluster.routes.some(({ id, model }) => id === name && request.model?.endsWith(model.replace(/^[^/:]*[/:]/, '')));
    case 'provider':
      return request.model?.split('/').includes(name) || chats.some(({ chat }) => chat?.providers?.includes(name) ?? true);
    default:
      // Every request may need a store.
      return true;
  }
}

export function comparedRecord(
  { view, document }: Assessment,
  faults: readonly { readonly components: readonly string[] }[],
): ComparedRecord {
  const [fault, ...otherFaults] = faults;
  const errors = (fault === undefined && document.exitCode === 0 ? view.record.observations : []).flatMap((observation) => {
    const { question } = observation;
    const text = errorOrLocationOf(observation);
    if (question.kind !== 'http' || text === undefined) return [];
    const caller = question.bearer.kind === 'identity' ? question.bearer.id : undefined;
    return keyOf(view, { path: question.path, model: modelOf(question.body), caller }, httpResponseOf(observation)?.status, text);
  });
  const differences = fault === undefined || otherFaults.length > 0 ? [] : (document.differences ?? []);
  return {
    healthyErrors: uniq(errors),
    differences: differences.map((difference) => {
      return difference.responses
        .filter((response) => !response.isExpected && fault?.components.some((name) => passesThrough(name, difference, response, view)))
        .map(({ status, error, location }) =>
          keyOf(view, difference.request, status, error ?? location?.replace(/^\w+:\/\/[^/]+/, '') ?? ''),
        );
    }),
  };
}

/** A test limits the share in this half of the records, so it is not held out. */
export const isInLimitedHalf = (name: string): boolean => hash('sha256', name, 'buffer').readUInt8() % 2 === 1;

type Records = ReadonlyMap<string, { readonly compared?: ComparedRecord }>;

export function countUnrelated(records: Records, includes: (name: string) => boolean) {
  const healthy = new Set([...records.values()].flatMap(({ compared }) => compared?.healthyErrors ?? []));
  const differences = [...records].flatMap(([name, { compared }]) => (includes(name) && compared?.differences) || []);
  return { unrelated: differences.filter((keys) => keys.every((key) => healthy.has(key))).length, of: differences.length };
}

export function unrelatedDifferencesText(records: Records): string {
  const [limited, others] = [countUnrelated(records, isInLimitedHalf), countUnrelated(records, (name) => !isInLimitedHalf(name))];
  return `differences unrelated to a single fault: ${limited.unrelated} of ${limited.of} in the half that a test limits, ${others.unrelated} of ${others.of} in the other`;
}
