import { tablesIn } from '../../../checks/probes/sql.js';
import { destinationName } from '../../../model/key.js';
import type { ErrorClass, Outcome } from '../../../model/observation.js';
import type { BracketRequest, ConvergenceRequest, SqlRequest, SqlValue, Step } from '../../../model/probe-request.js';
import type { TestData } from '../../../model/test-data.js';
import type { Session } from '../../session.js';

/** Errors that prove that a request had no effect. `store-refused` is not one: it includes a connection that broke after the statement. */
const WITHOUT_EFFECT: ReadonlySet<ErrorClass> = new Set<ErrorClass>([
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

/** After these errors a new connection may well succeed, and trying costs no time-out. */
export const CONNECTION_LOST: ReadonlySet<ErrorClass> = new Set<ErrorClass>(['reset', 'store-refused']);

/** Whether the request may have reached its target, even if no response came. */
export const mayHaveArrived = (outcome: Outcome): boolean =>
  outcome.kind === 'answered' || (outcome.kind === 'unanswered' && !WITHOUT_EFFECT.has(outcome.class));

export const succeeded = (outcome: Outcome): boolean =>
  outcome.kind === 'answered' && (outcome.answer.kind !== 'http' || (outcome.answer.status >= 200 && outcome.answer.status < 300));

/** Whether the request may have left data in the cluster. */
export function mayHaveWritten(outcome: Outcome): boolean {
  if (outcome.kind !== 'answered') return mayHaveArrived(outcome);
  const { answer } = outcome;
  // A node can fail after it has stored the row, and so can a proxy in front of it.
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
  if (typeof value === 'string') return `'${value.replace(/['\\]/g, '$&$&')}'`;
  if (value === null) return 'NULL';
  // Any other value is a token, which no output may show.
  return typeof value === 'number' ? String(value) : "'TOKEN'";
}

/** The statement with its values filled in. It is only printed, so the MySQL driver need not be loaded for it. */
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

/**
 * Tracks the test data that a probe with several steps writes, removes it, and reports whatever stays behind. A bracket probe reads a store
 * around some HTTP requests. A convergence probe makes changes and waits until the nodes show them.
 */
export class Teardown<Request extends BracketRequest | ConvergenceRequest> {
  /** True while test data may exist. */
  #isDirty: boolean;

  constructor(
    readonly session: Session,
    readonly request: Request,
  ) {
    // A bracket without a setup writes through its HTTP requests, which this class does not see.
    this.#isDirty = request.kind === 'bracket' && request.setup.length === 0;
  }

  /** Sends a step that changes the cluster, and notes whether there is something to remove afterwards. */
  async write(step: Step, send: () => Promise<Outcome>): Promise<Outcome> {
    if (!isDelete(step)) this.#reportAll('written');
    const outcome = await send();
    if (!isDelete(step) && mayHaveWritten(outcome)) this.#isDirty = true;
    const isWholeTeardown = this.request.teardown.every(({ key }) => key === step.key);
    if (succeeded(outcome) && isWholeTeardown) this.#isDirty = false;
    if (!this.#isDirty) this.#reportAll('removed');
    return outcome;
  }

  /**
   * Sends the steps of the teardown.
   *
   * @param send sends one step, and must work after an interruption too
   * @param knownFailure why the data stays even if the steps succeed
   * @returns a message for each step that left something
   */
  async run(send: (step: Request['teardown'][number]) => Promise<Outcome>, knownFailure?: string): Promise<readonly string[]> {
    const problems: string[] = [];
    for (const step of this.request.teardown) {
      const first = await send(step);
      const outcome = first.kind === 'unanswered' && CONNECTION_LOST.has(first.class) ? await send(step) : first;
      const why = this.#isDirty && !succeeded(outcome) ? describeFailure(outcome) : knownFailure;
      const data = this.#dataOf(step);
      this.session.trackTestData(why === undefined ? { ...data, state: 'removed' } : { ...data, state: 'left', why });
      if (why !== undefined) problems.push(`Failed to clean up ${data.what} (${step.key}): ${why}.`);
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
