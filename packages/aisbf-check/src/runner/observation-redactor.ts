import { isEqual, mapValues, omit } from 'es-toolkit';
import type { Cluster } from '../cluster-file/cluster.js';
import type { Contract } from '../contracts/contract.js';
import { isEventStream } from '../contracts/stream-events.js';
import { changedContentOutcomes } from '../engine/chat/route-content.js';
import { mapScalars } from '../model/json-value.js';
import type { Observation, Outcome, Response } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import type { Spec, SpecStep } from '../model/spec.js';
import type { StepSource } from '../model/step-options.js';
import type { Json } from '../model/test-result.js';
import type { Redactor } from '../record/redact.js';
import { redactOutcome, redactResponse } from '../record/redact-outcome.js';
import { redactStream } from '../record/redact-stream.js';
import { CapturedSecrets } from '../record/secrets/captured-secrets.js';
import { redactDerivedColumns } from '../record/secrets/derived-columns.js';
import { addressesInBody, type ProviderAddresses } from '../record/secrets/provider-addresses.js';
import { RequestSecrets } from '../record/secrets/request-secrets.js';
import { capturesOf, changedOutcomes, comparedValueName } from '../specs/before-redaction.js';
import { RUN_VARIABLES } from '../specs/file/variables.js';
import { withRedactedVariables } from '../specs/send/with-variables.js';
import { fillExpression, type Variables } from '../specs/variables.js';

interface StepInputs {
  readonly response: Response;
  readonly variables: Variables;
}

/** Returns the captured values that cannot be read from a response. */
function unreadableIn(response: Response, step: SpecStep, captured: Variables): Variables {
  const readable = capturesOf(step, response);
  return Object.fromEntries(Object.entries(captured).filter(([name, value]) => !isEqual(value, readable[name])));
}

/** Evaluates a spec's step or a route's `expect` on the real response, and then redacts the observation. No other code keeps a real response. */
export class ObservationRedactor {
  readonly #captured = new CapturedSecrets();
  readonly #numbersByMarker = new Map<string, number>();
  readonly #sources = new WeakMap<ProbeRequest, StepSource>();

  constructor(
    readonly redactor: Redactor,
    readonly secretNames: readonly string[],
    readonly schemas: () => Contract['schemas'],
    readonly routes: Cluster['routes'],
  ) {}

  /** From now on, the secrets of these requests are also removed from the responses that echo them. */
  redactSpecs(specs: readonly Spec[]): readonly Spec[] {
    const secrets = new RequestSecrets(this.redactor);
    const redacted = secrets.specs(specs);
    for (const secret of secrets.distinct) this.#captured.add(secret, this.redactor.markerFor(secret));
    return redacted;
  }

  redact(real: Observation): Observation {
    const { outcome } = real;
    const options = real.question.step;
    if (options?.source === undefined) return this.#redactOutsideSpec(real);
    const { source } = options;
    const { step, variables } = source;
    const question = { ...real.question, step: omit(options, ['source']) };
    this.#sources.set(question, source);
    if (outcome.kind !== 'answered') return { ...real, question, outcome: this.#redactOutcome(question, outcome) };
    // This comes first, because it may find new secrets.
    const captures = step.captures.length === 0 ? {} : this.#capture(step, question, outcome.answer);
    const before = { response: outcome.answer, variables: mapValues(variables, (value) => this.#restore(value)) };
    const after = { response: this.#redactResponse(question, outcome.answer), variables };
    return this.#withDifferences({ ...real, question }, source, before, after, {
      ...captures,
      ...this.#comparedValues(source, question, before, after),
    });
  }

  /** Removes the secrets that were captured after an observation was redacted. */
  redactAgain(observation: Observation): Observation {
    if (this.#captured.isEmpty) return observation;
    const { outcome, beforeRedaction } = observation;
    const source = this.#sources.get(observation.question);
    if (source === undefined) return this.redact(observation);
    const hide = (value: Json): Json => this.#captured.json(value);
    const variables = mapValues(source.variables, (value, name) => (RUN_VARIABLES.includes(name) ? value : hide(value)));
    const isUnchanged = isEqual(variables, source.variables);
    const question = isUnchanged ? observation.question : withRedactedVariables(observation.question, { ...source, variables }, hide);
    if (outcome.kind !== 'answered') return { ...observation, question, outcome: this.#redactOutcome(question, outcome) };
    const captures = mapValues(capturesOf(source.step, outcome.answer, beforeRedaction), hide);
    const before = { response: outcome.answer, variables: source.variables };
    const after = { response: this.#redactResponse(question, outcome.answer), variables };
    return this.#withDifferences({ ...observation, question }, source, before, after, captures);
  }

  text(text: string, addresses?: ProviderAddresses): string {
    return this.#captured.text(this.redactor.text(text, addresses));
  }

  #redactOutsideSpec(real: Observation): Observation {
    const { question } = real;
    const redacted = { ...real, outcome: this.#redactOutcome(question, real.outcome) };
    if (question.kind !== 'http' || question.chat === undefined || isEqual(real.outcome, redacted.outcome)) return redacted;
    const outcomes = { ...changedContentOutcomes(this.routes, real, redacted), ...real.beforeRedaction?.outcomes };
    return Object.keys(outcomes).length === 0 ? redacted : { ...redacted, beforeRedaction: { outcomes, captures: {} } };
  }

  #withDifferences(
    observation: Observation,
    { step }: StepSource,
    before: StepInputs,
    after: StepInputs,
    captured: Variables,
  ): Observation {
    const common = { request: observation.question, durationMs: observation.durationMs, schemas: this.schemas() };
    const changed = changedOutcomes(step, { ...common, ...before }, { ...common, ...after }, this.secretNames);
    const outcomes = mapValues({ ...changed, ...observation.beforeRedaction?.outcomes }, (outcome) =>
      outcome.kind === 'mismatch'
        ? {
            ...outcome,
            expected: this.text(outcome.expected),
            ...(outcome.conditions && { conditions: outcome.conditions.map((name) => this.text(name)) }),
          }
        : outcome,
    );
    const captures = unreadableIn(after.response, step, captured);
    const differs = Object.keys({ ...outcomes, ...captures }).length > 0;
    return {
      ...omit(observation, ['beforeRedaction']),
      outcome: { kind: 'answered', answer: after.response },
      ...(differs && { beforeRedaction: { outcomes, captures } }),
    };
  }

  /** Captures from the real response. A marker replaces each secret value, and each text that the redacted response does not show. */
  #capture(step: SpecStep, request: ProbeRequest, response: Response): Variables {
    const real = capturesOf(step, response);
    const secrets = step.captures
      .filter(({ isSecret }) => isSecret)
      .map(({ name }) => [name, mapScalars(real[name] ?? null, (scalar) => this.#hide(scalar))] as const);
    const redacted = this.#redactResponse(request, response);
    const captures = mapValues(capturesOf(step, redacted), (value, name) => {
      if (isEqual(this.#restore(value), real[name])) return value;
      const shown = JSON.stringify(redacted);
      return mapScalars(real[name] ?? null, (scalar) =>
        typeof scalar === 'number' || shown.includes(scalar) ? scalar : this.#hide(scalar),
      );
    });
    return { ...captures, ...Object.fromEntries(secrets) };
  }

  /** Equal secrets have equal markers, but `sameOnAllNodes` may compare something that a marker hides, such as `length(api_key)`. */
  #comparedValues({ step, variables }: StepSource, request: ProbeRequest, before: StepInputs, after: StepInputs): Variables {
    const captures = step.expect
      .filter((assertion) => assertion.kind === 'sameOnAllNodes')
      .map(({ expression, at }) => ({ at, from: { kind: 'json', expression: fillExpression(expression, variables) } as const }))
      .map((capture) => ({ ...capture, name: comparedValueName(capture.from.expression) }));
    if (captures.length === 0 || isEqual(before.response, after.response)) return {};
    const comparingStep = { ...step, captures };
    return unreadableIn(after.response, comparingStep, this.#capture(comparingStep, request, before.response));
  }

  #hide(secret: string | number): string {
    if (secret === '') return secret;
    const marker = this.redactor.hide(secret);
    this.#captured.add(String(secret), marker);
    if (typeof secret === 'number') this.#numbersByMarker.set(marker, secret);
    return marker;
  }

  #restore(value: Json): Json {
    return mapScalars(value, (scalar) =>
      typeof scalar === 'number' ? scalar : (this.#numbersByMarker.get(scalar) ?? this.redactor.restore(scalar)),
    );
  }

  #redactOutcome(request: ProbeRequest, outcome: Outcome): Outcome {
    if (outcome.kind === 'answered') return { kind: 'answered', answer: this.#redactResponse(request, outcome.answer) };
    const isErrorOfSpec = request.step !== undefined && outcome.kind === 'unanswered';
    return redactOutcome(isErrorOfSpec ? { ...outcome, message: this.text(outcome.message) } : outcome, this.redactor);
  }

  #redactResponse(request: ProbeRequest, real: Response): Response {
    const isOfSpec = request.step !== undefined;
    let response = real;
    if (real.kind === 'http' && isEventStream(real)) {
      const addresses = addressesInBody(real);
      response = { ...real, body: redactStream(real.body, (text) => (isOfSpec ? this : this.redactor).text(text, addresses)) };
    }
    if (!isOfSpec) return redactResponse(response, this.redactor);
    if (real.kind === 'sql' && request.kind === 'sql') response = redactDerivedColumns(request.sql, real, this.redactor);
    // Captured secrets go last: a short one may be part of a key, whose rest would then not be recognised.
    return this.#captured.response(redactResponse(response, this.redactor), request.kind === 'http' && request.chat !== undefined);
  }
}
