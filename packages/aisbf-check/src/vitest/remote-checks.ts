// A team's own check stays in the worker: it may be a closure, and a second copy of its module may have other values.
// The runner process gets a remote check, whose functions call the worker.
import { pick } from 'es-toolkit';
import { allChecks } from '../checks/registry.js';
import { contractOf } from '../contracts/registry.js';
import type { Check, CheckContext } from '../engine/check.js';
import { judgeCase } from '../engine/judge-case.js';
import type { Judging } from '../engine/judging.js';
import type { Observation } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';
import { callParent } from './blocking-calls.js';

const FIELDS = ['id', 'title', 'layer', 'severity', 'version', 'asksAs', 'isChatOfEach'] as const;
const FUNCTIONS = [
  'notApplicable',
  'missingSetting',
  'untested',
  'isBeyondTitle',
  'needs',
  'cells',
  'worstCase',
  'worstCaseParts',
  'stage',
  'usualCost',
  'sharesCost',
] as const;
type FunctionName = (typeof FUNCTIONS)[number];

export interface CheckDescription {
  readonly fields: Pick<Check, (typeof FIELDS)[number]>;
  /** The id of the built-in check that this one is, or is a copy of. The runner process has its functions, and needs no worker to clean up. */
  readonly builtInId: string | undefined;
  readonly isCopy: boolean;
  readonly ownFunctions: readonly FunctionName[];
}

export function describeCheck(check: Check): CheckDescription {
  const builtIn = allChecks.find((other) => other === check) ?? allChecks.find(({ judge }) => judge === check.judge);
  const ownFunctions = FUNCTIONS.filter((name) => check[name] !== builtIn?.[name]);
  return { fields: pick(check, FIELDS), builtInId: builtIn?.id, isCopy: check !== builtIn, ownFunctions };
}

/** A context is large, and checks cache by its identity, so only its first use carries it. */
interface ContextReference {
  readonly number: number;
  readonly content?: Omit<CheckContext, 'contract'> & { readonly contract: Pick<CheckContext['contract'], 'id' | 'release' | 'quirks'> };
}

type CheckCall = { readonly index: number } & (
  | { readonly name: FunctionName; readonly args: readonly (TestCase | ContextReference)[] }
  | { readonly name: 'judge'; readonly test: TestCase; readonly context: ContextReference }
  | { readonly name: 'next'; readonly judgingNumber: number; readonly observations: readonly Observation[] }
);

/** Runs in the worker, and returns the function that handles the calls of the remote checks. */
export function serveChecks(checks: readonly Check[]): (call: CheckCall) => unknown {
  const contexts = new Map<number, CheckContext>();
  const judgings: { readonly generator: Judging<TestResult>; readonly observed: Map<string, Observation> }[] = [];

  function contextOf({ number, content }: ContextReference): CheckContext | undefined {
    if (content === undefined) return contexts.get(number);
    const { id, release, quirks } = content.contract;
    return contexts.set(number, { ...content, contract: contractOf(id, release, [...quirks]) }).get(number);
  }

  function resume(judgingNumber: number, observations: readonly Observation[]) {
    const { generator, observed } = judgings[judgingNumber] ?? {};
    if (observed === undefined) return undefined;
    for (const observation of observations) observed.set(observation.question.key, observation);
    return generator?.next({ get: (key) => observed.get(key), all: () => observed.values() });
  }

  return (call) => {
    const check = checks[call.index];
    if (call.name === 'next') return resume(call.judgingNumber, call.observations);
    if (call.name === 'judge') {
      const ctx = contextOf(call.context);
      return check && ctx && judgings.push({ generator: judgeCase(check, call.test, ctx), observed: new Map() }) - 1;
    }
    const args = call.args.map((arg) => ('check' in arg ? arg : contextOf(arg)));
    const method = check?.[call.name];
    return method && Reflect.apply(method, check, args);
  };
}

const contextNumbers = new Map<CheckContext, number>();

function referenceTo(ctx: CheckContext): ContextReference {
  const known = contextNumbers.get(ctx);
  if (known !== undefined) return { number: known };
  const number = contextNumbers.size;
  contextNumbers.set(ctx, number);
  return { number, content: { ...ctx, contract: pick(ctx.contract, ['id', 'release', 'quirks']) } };
}

const callWorker = <T>(call: CheckCall): T => callParent(call);

function* judgeInWorker(index: number, test: TestCase, ctx: CheckContext): Judging<TestResult> {
  const judgingNumber = callWorker<number>({ index, name: 'judge', test, context: referenceTo(ctx) });
  for (let observations: readonly Observation[] = []; ;) {
    const step = callWorker<IteratorResult<readonly ProbeRequest[], TestResult>>({ index, name: 'next', judgingNumber, observations });
    if (step.done) return step.value;
    const responses = yield step.value;
    // A generator that waits for no probe waits for all responses.
    observations = step.value.length === 0 ? [...responses.all()] : step.value.flatMap(({ key }) => responses.get(key) ?? []);
  }
}

/** Runs in the runner process. `index` is the position of the check in the worker's list. */
export function checkFrom({ fields, builtInId, isCopy, ownFunctions }: CheckDescription, index: number): Check {
  const builtIn = allChecks.find(({ id }) => id === builtInId);
  if (builtIn !== undefined && !isCopy) return builtIn;
  const inWorker =
    (name: FunctionName) =>
    <T>(...args: readonly (TestCase | CheckContext)[]): T =>
      callWorker({ index, name, args: args.map((arg) => ('check' in arg ? arg : referenceTo(arg))) });
  const base = builtIn ?? {
    notApplicable: inWorker('notApplicable'),
    needs: inWorker('needs'),
    cells: inWorker('cells'),
    worstCase: inWorker('worstCase'),
    judge: (test: TestCase, ctx: CheckContext) => judgeInWorker(index, test, ctx),
  };
  return { ...base, ...fields, ...Object.fromEntries(ownFunctions.map((name) => [name, inWorker(name)])) };
}
