import { setTimeout as sleep } from 'node:timers/promises';
import { destinationName } from '../../model/key.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import type { Session } from '../session.js';
import { orderedTargets, overdueTargets } from '../targets/in-flight.js';
import { hasTimedOut } from '../targets/ledger.js';
import type { Activity } from './constraints.js';
import { sendBatch } from './send-batch.js';

/** While no response arrives, the scheduler checks this often for overdue requests. */
const OVERDUE_CHECK_MS = 100;

/** Probes that start together form a batch, and several batches may run at once. */
export class PendingProbes {
  readonly #batches = new Map<Promise<unknown>, readonly ProbeRequest[]>();
  readonly #keysInBatches = new Set<string>();
  readonly #errors: unknown[] = [];
  /** The probes that were pending when the current round began. The round ends when all of these probes have an outcome. */
  #roundProbes: readonly ProbeRequest[] = [];

  constructor(readonly session: Session) {}

  get isEmpty(): boolean {
    return this.#batches.size === 0;
  }

  /** True if every started probe has an outcome, although its batch may still be finishing. */
  get isIdle(): boolean {
    return this.#withoutOutcome().length === 0;
  }

  get hasRoundEnded(): boolean {
    const isFinished = ({ key }: ProbeRequest): boolean => !this.#keysInBatches.has(key) || this.session.responses.has(key);
    return this.#roundProbes.every(isFinished);
  }

  start(probes: readonly ProbeRequest[]): void {
    const isNewRound = this.hasRoundEnded;
    const batch: Promise<unknown> = sendBatch(this.session, probes)
      .catch((error: unknown) => void this.#errors.push(error))
      .then(() => {
        this.#batches.delete(batch);
        for (const { key } of probes) this.#keysInBatches.delete(key);
      });
    this.#batches.set(batch, probes);
    for (const { key } of probes) this.#keysInBatches.add(key);
    if (isNewRound) this.#roundProbes = this.#withoutOutcome();
  }

  exclude(probes: readonly ProbeRequest[]): readonly ProbeRequest[] {
    return this.isEmpty ? probes : probes.filter(({ key }) => !this.#keysInBatches.has(key));
  }

  activity(): Activity {
    const { ledgers } = this.session;
    const pending = this.#withoutOutcome();
    const overdue = overdueTargets(ledgers);
    const overdueNames = new Set(overdue.map(({ name }) => name));
    // A chat never counts as overdue. Its outcome decides whether further chats are safe for its provider.
    const isOverdue = (probe: ProbeRequest): boolean =>
      probe.kind === 'http' && probe.chat === undefined && overdueNames.has(destinationName(probe.to));
    // A target is blocked only until its first time-out. Later requests to that target get short time-outs, so they may start.
    const possiblyHanging = overdue.filter((ledger) => !hasTimedOut(ledger));
    return {
      isIdle: pending.length === 0,
      awaited: pending.filter((probe) => !isOverdue(probe)),
      blockedTargets: new Set([...possiblyHanging, ...orderedTargets(ledgers)].map(({ name }) => name)),
    };
  }

  /**
   * Waits until a batch ends, a probe gets its outcome, or a request is overdue.
   *
   * @param minWaitMs the least time to wait, unless a batch ends
   * @param shouldWake is polled; true ends the wait even if nothing has changed
   * @throws the error of a batch that failed
   */
  async waitForChange(minWaitMs: number, shouldWake: () => boolean): Promise<void> {
    const batchEnded = Promise.race(this.#batches.keys()).then(() => true);
    const outcomeArrived = this.session.responses.next().then(() => true);
    await Promise.race([batchEnded, sleep(minWaitMs, undefined, { ref: false })]);
    for (;;) {
      const tick = sleep(OVERDUE_CHECK_MS, false, { ref: false });
      const hasChanged = await Promise.race([batchEnded, outcomeArrived, tick]);
      if (hasChanged || overdueTargets(this.session.ledgers).length > 0 || shouldWake()) break;
    }
    if (this.#errors.length > 0) throw this.#errors[0];
  }

  /** @throws the error of a batch that failed */
  async waitForAll(): Promise<void> {
    await Promise.all(this.#batches.keys());
    if (this.#errors.length > 0) throw this.#errors[0];
  }

  #withoutOutcome(): readonly ProbeRequest[] {
    return [...this.#batches.values()].flat().filter(({ key }) => !this.session.responses.has(key));
  }
}
