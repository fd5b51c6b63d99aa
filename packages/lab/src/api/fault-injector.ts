import { limitAsync } from 'es-toolkit';
import { LabUsageError } from '../errors.js';
import type { Fault } from '../faults/define-fault.js';
import { clearResponseCaches } from '../faults/delete-redis-keys.js';
import { assertFaultSupportsEngine, assertFaultSupportsNodeKind, findFault, findTarget, parseRequest } from '../faults/find-fault.js';
import { proveInForce } from '../faults/with-faults.js';
import type { InjectedFault, Lab, TargetedFault, TargetOptions } from '../lab.js';
import { omitUndefined } from '../omit-undefined.js';
import { parseOptions, targetOptionsSchema } from './options.js';

const nameOf = ({ id, place }: TargetedFault): string => (place === null ? id : `${id} on ${place}`);

/** Injects and reverts the faults of a running lab, one change at a time. */
export class FaultInjector {
  readonly #lab: Lab;
  /** Runs changes one at a time. A test that timed out may still be injecting a fault when its cleanup begins. */
  readonly #serialize = limitAsync((change: () => Promise<void>) => change(), 1);
  /** The faults that came from {@link inject}, until the first attempt to revert them. */
  readonly #injected = new Set<TargetedFault>();
  #isClosed = false;

  constructor(lab: Lab) {
    this.#lab = lab;
  }

  /** Implements {@link Lab.inject}. */
  async inject(fault: string | Fault, options: TargetOptions = {}): Promise<InjectedFault> {
    const targeted = this.#resolve(fault, parseOptions('inject', targetOptionsSchema, options).on);
    this.#injected.add(targeted);
    await this.injectTargeted(targeted);
    const revert = (): Promise<void> => this.#revert((active) => active === targeted);
    return { id: targeted.id, on: targeted.place, revert, [Symbol.asyncDispose]: revert };
  }

  /** Injects a fault and proves that it is in force. If either step fails, the fault is reverted. */
  injectTargeted(fault: TargetedFault): Promise<void> {
    return this.#serialize(async () => {
      const name = nameOf(fault);
      const active = [...this.#lab.internals.activeFaults];
      if (this.#isClosed) throw new LabUsageError(`Failed to inject ${name}: the lab has stopped. Please start a new one.`);
      if (active.some((other) => nameOf(other) === name)) {
        throw new LabUsageError(`Failed to inject ${name}: it is already in force. Please revert it first.`);
      }
      // Cached responses would hide the fault. They stay if a cache fault is active: it may have stopped Redis, or consist of its entries.
      if (!active.some(({ expected }) => expected.layer === 'cache')) await clearResponseCaches(this.#lab);
      try {
        await fault.inject();
        await proveInForce(fault, active);
      } catch (error) {
        await fault.revert();
        throw error;
      }
    });
  }

  /** Implements {@link Lab.revert}. */
  revertAll(): Promise<void> {
    return this.#revert(() => true);
  }

  /** Reverts the faults that came from {@link inject}, so that a user's own fault can free what it holds. Later calls change nothing. */
  async close(): Promise<void> {
    const reverted = this.#revert((fault) => this.#injected.has(fault));
    const closed = this.#serialize(async () => {
      this.#isClosed = true;
    });
    await Promise.all([reverted, closed]);
  }

  /** Reverts the selected faults, the latest first. A failure does not keep the others in force. */
  #revert(isSelected: (fault: TargetedFault) => boolean): Promise<void> {
    return this.#serialize(async () => {
      if (this.#isClosed) return;
      const failures: Error[] = [];
      for (const fault of [...this.#lab.internals.activeFaults].filter(isSelected).reverse()) {
        this.#injected.delete(fault);
        await fault.revert().catch((cause: unknown) => {
          const why = cause instanceof Error ? cause.message : String(cause);
          failures.push(new Error(`Failed to revert ${nameOf(fault)}: ${why}. Please start a new lab.`, { cause }));
        });
      }
      if (failures.length > 1) throw new AggregateError(failures, failures.map(({ message }) => message).join('\n'));
      if (failures.length === 1) throw failures[0];
    });
  }

  #resolve(request: string | Fault, on: string | undefined): TargetedFault {
    const { spec, nodeKind, engine } = this.#lab;
    const { fault, place } =
      typeof request === 'object'
        ? findTarget(request, on, spec)
        : findFault({ ...parseRequest(String(request)), ...omitUndefined({ place: on }) }, spec);
    assertFaultSupportsNodeKind(fault, nodeKind);
    assertFaultSupportsEngine(fault, engine);
    return fault.on(this.#lab, place);
  }
}
