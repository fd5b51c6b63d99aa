import type { Cluster } from 'aisbf-check/runs';
import { dryRunSpec } from 'aisbf-check/runs';
import { differenceBy, isEqual, pick } from 'es-toolkit';
import { readCompletion, type ScriptRule, scriptSchema } from 'fake-aisbf/upstreams';
import { hasTrait } from './assertion-traits.js';
import { expectedResponses, previewOf } from './expected-responses.js';
import { type Assertion, requiredCalls, type Step } from './spec-calls.js';

const MODEL_OUTPUT = /\bmessage\.(content|tool_calls)\b|\bembedding\b/;

/** A call of a tool that the chat does not offer, or that the next turn does not answer, is a mistake of the spec. No script repairs it. */
function needsAnotherResponse(unmet: Assertion | Step['captures'][number], step: Step, body: unknown): boolean {
  if ('from' in unmet) return unmet.from.kind === 'content' || (unmet.from.kind === 'json' && MODEL_OUTPUT.test(unmet.from.expression));
  const isOffered = (name: string): boolean => readCompletion(body).tools.some((tool) => tool.name === name);
  if (unmet.kind === 'toolCall') return isOffered(unmet.name);
  if (unmet.kind === 'answerableCalls')
    return unmet.names.every(isOffered) && requiredCalls(step.expect).every(({ name }) => unmet.names.includes(name));
  return unmet.kind === 'json' ? MODEL_OUTPUT.test(unmet.expression) : hasTrait(unmet, 'model-output');
}

/** Any member of a route may answer. Parsing puts the keys into one order. */
const forAnyProvider = (script: readonly ScriptRule[]): readonly ScriptRule[] =>
  scriptSchema.parse(script.map((rule) => ({ ...rule, when: pick(rule.when ?? {}, ['contains', 'after', 'turn', 'forcesCall']) })));

/**
 * Lists the expectations that the made-up responses do not meet, unless the user has scripted that response.
 * @param script all rules of the lab
 */
export function unscriptedExpectations(cluster: Cluster, script: readonly ScriptRule[]): NonNullable<Cluster['unscripted']> {
  const madeUp = expectedResponses(cluster);
  const usersRules = differenceBy(forAnyProvider(script), forAnyProvider(madeUp), (rule) => JSON.stringify(rule));
  const isScripted = (body: unknown): boolean => !isEqual(previewOf(usersRules, body), previewOf([], body));
  return (cluster.specs ?? []).flatMap((spec) =>
    dryRunSpec(spec, (body) => previewOf([...usersRules, ...madeUp], body)).flatMap(({ step, body, unmet }) =>
      unmet
        .filter((expected) => needsAnotherResponse(expected, step, body) && !isScripted(body))
        .map(({ at: { line, column } }) => ({ spec: spec.name, line, column })),
    ),
  );
}
