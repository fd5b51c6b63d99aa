import type { CheckContext } from '../checks/core/check.js';
import type { Destination, HttpRequest, ReadRequest } from '../model/probe-request.js';
import type { Spec, SpecStep } from '../model/spec.js';
import type { StepOptions } from '../model/step-options.js';
import type { Variables } from './variables.js';

/** A spec for one identity on one target. */
export interface SpecTest {
  readonly ctx: CheckContext;
  readonly spec: Spec;
  readonly identity: string;
  /** The target of the first step. */
  readonly origin: Destination;
}

/** One sending of a step: to one target, in one attempt and one poll. */
export interface StepCall {
  readonly ctx: CheckContext;
  readonly spec: Spec;
  readonly step: SpecStep;
  /** The id of an identity or a dashboard account, or `nobody`. */
  readonly identity: string;
  /** SQL and Redis steps ignore it. */
  readonly to: Destination;
  readonly variables: Variables;
  /** Tells this sending from all others of the run, apart from those that differ only in their target. */
  readonly id: string;
  readonly options: StepOptions;
  readonly pauseMs?: number | undefined;
}

/** The request that a call is judged on. */
export interface SentStep {
  readonly request: HttpRequest | ReadRequest;
  /** The providers that a chat's route may send the prompt to, if they are known. */
  readonly members?: readonly string[] | undefined;
}
