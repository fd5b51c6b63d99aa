import type { Cluster } from '../../../cluster-file/cluster.js';
import { tablesIn } from '../../../engine/probes/sql.js';
import { destinationName } from '../../../model/key.js';
import type { ErrorClass, Outcome } from '../../../model/observation.js';
import type { BracketRequest, ConvergenceRequest, SqlRequest, SqlValue, Step } from '../../../model/probe-request.js';
import type { TestData, TestDataEvent } from '../../../model/test-data.js';

interface TestDataTracker {
  readonly cluster: Cluster;
  trackTestData(event: TestDataEvent): void;
}

/** These errors prove that a request had no effect. `store-refused` is absent, because a connection may also break after the statement. */
const ERRORS_WITHOUT_EFFECT: ReadonlySet<ErrorClass> = new Set<ErrorClass>([
  'refused',
  'connect-timeout',
  'dns',
  'tls',
  'unreachable',
  'proxy',
  'store-rejected',
  'store-denied',
  'store-tls',
  'store-unknown-database',
  'store-unready',
  'store-connection-limit',
  'store-locked',
  'store-read-only',
  'store-error',
]);

/** These errors mean that the connection was lost. A retry on a new connection is quick, and may succeed. */
export const CONNECTION_LOST: ReadonlySet<ErrorClass> = new Set<ErrorClass>(['reset', 'store-refused']);

/** Whether the request may have reached its target, even if no response came. */
export const mayHaveArrived = (outcome: Outcome): boolean =>
  outcome.kind === 'answered' || (outcome.kind === 'unanswered' && !ERRORS_WITHOUT_EFFECT.has(outcome.class));

export const succeeded = (outcome: Outcome): boolean =>
  outcome.kind === 'answered' && (outcome.answer.kind !== 'http' || (outcome.answer.status >= 200 && outcome.answer.status < 300));

export function mayHaveWritten(outcome: Outcome): boolean {
  if (outcome.kind !== 'answered') return mayHaveArrived(outcome);
  const { answer } = outcome;
  // A 5xx status does not rule out a write: a node, or a proxy in front of the node, can fail after the row was stored.
  if (answer.kind === 'http') return succeeded(outcome) || answer.status >= 500;
  return answer.kind === 'sql' && answer.affected !== 0;
}

const isDelete = (step: Step): boolean => (step.kind === 'sql' ? step.sql.startsWith('DELETE') : step.method === 'DELETE');

export function describeFailure(outcome: Outcome): string {
  if (outcome.kind === 'unanswered') return outcome.message;
  if (outcome.kind === 'withheld') return outcome.detail;
  return outcome.answer.kind === 'http' ? `the node returned status ${outcome.answer.status}` : 'the response was unexpected';
}

function sqlLiteral(value: SqlValue): string {
  // Quotes and backslashes are escaped by doubling them.
  if (typeof value === 'string') return `'${value.replace(/['\\]/g, '$&$&')}'`;
  if (value === null) return 'NULL';
  // Any other value is a token, which no output may show.
  return typeof value === 'number' ? String(value) : "'TOKEN'";
}

/** Returns the statement with its values filled in. The result is only printed, so simple escaping without the MySQL driver is enough. */
function printableSql({ sql, params }: SqlRequest): string {
  const literals = params.map(sqlLiteral);
  return `${sql.replaceAll('?', () => literals.shift() ?? '?')};`;
}

function testDataRemovedBy(step: Step, cluster: string): TestData {
  if (step.kind === 'http')
    return { what: `test data on ${destinationName(step.to)} of cluster ${cluster}`, removal: `${step.method} ${step.path}` };
  const [table = 'the database'] = tablesIn(step.sql);
  return { what: `a test row in ${table} of cluster ${cluster}`, removal: printableSql(step) };
}

/** Tracks the test data that a sequence writes, removes it, and reports whatever stays behind. */
export class Teardown<Request extends BracketRequest | ConvergenceRequest> {
  #isDirty: boolean;

  constructor(
    readonly session: TestDataTracker,
    readonly request: Request,
  ) {
    // A bracket without a setup writes through its HTTP requests. This class does not see those requests, so it assumes that data exists.
    this.#isDirty = request.kind === 'bracket' && request.setup.length === 0;
  }

  async write(step: Step, send: () => Promise<Outcome>): Promise<Outcome> {
    if (!isDelete(step)) this.#reportAll('written');
    const outcome = await send();
    if (!isDelete(step) && mayHaveWritten(outcome)) this.#isDirty = true;
    // A probe may send its only teardown step early, as one of its changes. If that step succeeds, no data is left.
    const isOnlyTeardownStep = this.request.teardown.every(({ key }) => key === step.key);
    if (succeeded(outcome) && isOnlyTeardownStep) this.#isDirty = false;
    if (!this.#isDirty) this.#reportAll('removed');
    return outcome;
  }

  /**
   * Returns a message for each step that left data behind. `send` must work after an interruption too. `knownFailure` says that the data
   * stays even if the steps succeed. `removeElsewhere` is the last resort after a failed step, and returns whether the data is gone.
   */
  async run(
    send: (step: Request['teardown'][number]) => Promise<Outcome>,
    knownFailure?: string,
    removeElsewhere?: (step: Step) => Promise<boolean>,
  ): Promise<readonly string[]> {
    const problems: string[] = [];
    for (const step of this.request.teardown) {
      const first = await send(step);
      const outcome = first.kind === 'unanswered' && CONNECTION_LOST.has(first.class) ? await send(step) : first;
      const isLeft = this.#isDirty && !succeeded(outcome) && !(await removeElsewhere?.(step));
      const whyLeft = isLeft ? describeFailure(outcome) : knownFailure;
      const data = this.#dataOf(step);
      this.session.trackTestData(whyLeft === undefined ? { ...data, state: 'removed' } : { ...data, state: 'left', why: whyLeft });
      if (whyLeft !== undefined) problems.push(`Failed to clean up ${data.what} (${step.key}): ${whyLeft}.`);
    }
    return problems;
  }

  #dataOf(step: Step): TestData {
    const manual = this.request.kind === 'convergence' ? this.request.manualTeardown : undefined;
    return testDataRemovedBy(manual ?? step, this.session.cluster.name);
  }

  #reportAll(state: 'written' | 'removed'): void {
    for (const step of this.request.teardown) this.session.trackTestData({ ...this.#dataOf(step), state });
  }
}
