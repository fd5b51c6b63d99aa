import { setImmediate as nextTurn } from 'node:timers/promises';
import { limitAsync } from 'es-toolkit';
import type { Fault } from '../faults/define-fault.js';
import {
  assertFaultSupportsEngine,
  assertFaultSupportsNodeKind,
  type FoundFault,
  findFault,
  findTarget,
  parseRequest,
} from '../faults/find-fault.js';
import { clearCachesUnlessFaulty } from '../faults/helpers/delete-redis-keys.js';
import { withReplayPaused } from '../faults/replay-fault.js';
import { assertFaultIsActive } from '../faults/with-faults.js';
import type { InjectedFault, InjectOptions, Lab, TargetedFault } from '../model/lab.js';
import { LabUsageError } from '../support/errors.js';
import { omitUndefined } from '../support/omit-undefined.js';
import type { MiddlewareOwners } from './middleware-owners.js';
import { injectOptionsSchema, parseOptions } from './options.js';

const nameOf = ({ id, place }: TargetedFault): string => (place === null ? id : `${id} on ${place}`);

/** A closed connection needs up to 2 turns of the event loop to pass each of the lab's proxies, and to reach a client in this process. */
const TURNS_TO_REACH_CLIENTS = 10;

/** A change may close idle connections. A client that has not seen this yet would send its next request on a dead one. */
async function letClientsSeeClosedConnections(): Promise<void> {
  for (let turn = 0; turn < TURNS_TO_REACH_CLIENTS; turn += 1) await nextTurn();
}

export class FaultInjector {
  readonly #lab: Lab;
  readonly #middlewareOwners: MiddlewareOwners;
  /** A test that timed out may still be injecting a fault when its cleanup begins. */
  readonly #serialize = limitAsync((change: () => Promise<void>) => change().finally(letClientsSeeClosedConnections), 1);
  /** The faults that came from {@link inject}, unlike the faults that the lab started with. An attempt to revert a fault removes it. */
  readonly #injectedByCaller = new Set<TargetedFault>();
  #isClosed = false;

  constructor(lab: Lab, middlewareOwners: MiddlewareOwners) {
    this.#lab = lab;
    this.#middlewareOwners = middlewareOwners;
  }

  async inject(fault: string | Fault, options: InjectOptions = {}): Promise<InjectedFault> {
    const { on, parameters } = parseOptions('inject', injectOptionsSchema, options);
    const found = this.#resolve(fault, on);
    const targeted = found.fault.on(this.#lab, found.target, undefined, parameters);
    this.#injectedByCaller.add(targeted);
    if (typeof fault === 'object') this.#middlewareOwners.teamFaults.add(targeted);
    await this.injectTargeted(targeted);
    const revert = (): Promise<void> => this.#revert((active) => active === targeted);
    return { id: targeted.id, on: targeted.place, revert, [Symbol.asyncDispose]: revert };
  }

  injectTargeted(fault: TargetedFault): Promise<void> {
    return this.#serialize(async () => {
      const name = nameOf(fault);
      const active = [...this.#lab.internals.activeFaults];
      if (this.#isClosed) throw new LabUsageError(`Failed to inject ${name}: the lab has stopped. Please start a new one.`);
      if (active.some((other) => nameOf(other) === name)) {
        throw new LabUsageError(`Failed to inject ${name}: it is already in force. Please revert it first.`);
      }
      // Cached responses would hide the new fault.
      await clearCachesUnlessFaulty(this.#lab);
      try {
        await withReplayPaused(this.#lab, async () => {
          await this.#middlewareOwners.runHooks(fault, 'inject');
          await assertFaultIsActive(fault, active);
        });
      } catch (error) {
        await this.#middlewareOwners.runHooks(fault, 'revert');
        throw error;
      }
    });
  }

  revertAll(): Promise<void> {
    return this.#revert(() => true);
  }

  /** Reverts the faults that came from {@link inject}, so that custom faults can free their resources. Afterwards, nothing can be injected. */
  async close(): Promise<void> {
    const reverted = this.#revert((fault) => this.#injectedByCaller.has(fault));
    const closed = this.#serialize(async () => {
      this.#isClosed = true;
    });
    await Promise.all([reverted, closed]);
  }

  /** Reverts the selected faults, the latest first. If one cannot be reverted, the others still are. */
  #revert(isSelected: (fault: TargetedFault) => boolean): Promise<void> {
    return this.#serialize(async () => {
      if (this.#isClosed) return;
      const failures: Error[] = [];
      for (const fault of [...this.#lab.internals.activeFaults].filter(isSelected).reverse()) {
        this.#injectedByCaller.delete(fault);
        await this.#middlewareOwners.runHooks(fault, 'revert').catch((cause: unknown) => {
          const why = cause instanceof Error ? cause.message : String(cause);
          failures.push(new Error(`Failed to revert ${nameOf(fault)}: ${why}. Please start a new lab.`, { cause }));
        });
      }
      if (failures.length > 1) throw new AggregateError(failures, failures.map(({ message }) => message).join('\n'));
      if (failures.length === 1) throw failures[0];
    });
  }

  #resolve(request: string | Fault, requestedTarget: string | undefined): FoundFault {
    const { spec, nodeKind, engine } = this.#lab;
    const { fault, target } =
      typeof request === 'object'
        ? findTarget(request, requestedTarget, spec)
        : findFault({ ...parseRequest(String(request)), ...omitUndefined({ place: requestedTarget }) }, spec);
    assertFaultSupportsNodeKind(fault, nodeKind);
    assertFaultSupportsEngine(fault, engine);
    return { fault, target };
  }
}
