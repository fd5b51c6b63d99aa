import type { CheckContext } from '../checks/core/check.js';
import type { Destination, HttpRequest, ReadRequest } from '../model/probe-request.js';
import type { Spec, SpecStep } from '../model/spec.js';
import type { StepOptions } from '../model/step-options.js';
import type { Variables } from './variables.js';

/** One test: a spec for one identity on one target (a node or the balancer). */
export interface SpecTest {
  readonly ctx: CheckContext;
  readonly spec: Spec;
  readonly identity: string;
  /** The target of the first step. */
  readonly origin: Destination;
}

/** One execution of a spec's step: on one target, in one attempt and one poll. */
export interface StepCall {
  readonly ctx: CheckContext;
  readonly spec: Spec;
  readonly step: SpecStep;
  /** The id of an identity or a dashboard account, or `nobody`. */
  readonly identity: string;
  /** SQL and Redis steps ignore it. */
  readonly to: Destination;
  readonly variables: Variables;
  /** It is unique within the run, except that calls which differ only in their target share it. */
  readonly id: string;
  readonly options: StepOptions;
  readonly pauseMs?: number | undefined;
}

/** The request whose response decides the result of a call. */
export interface SentStep {
  readonly request: HttpRequest | ReadRequest;
  /** The providers that a chat's route may send the prompt to, if they are known. */
  readonly members?: readonly string[] | undefined;
}
