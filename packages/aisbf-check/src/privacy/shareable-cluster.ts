import { mapValues, pick } from 'es-toolkit';
import type { Cluster, Route } from '../cluster-file/cluster.js';
import { redactedAs } from '../model/redacted.js';
import type { Action, ShortForm, SourceLocation, Spec, SpecStep, SpecWarning } from '../model/spec.js';
import { CLUSTER_FIELDS, ROUTE_EXPECT_FIELDS, SPEC_FIELDS, SPEC_STEP_FIELDS } from './fields/cluster.js';
import { forService } from './fields/rules.js';
import type { PublicFacts } from './public-facts.js';
import { REMOVED_PART, shareableChat, shareablePath } from './shareable-request.js';

// A spec is a test that a user wrote. `forService` copies the fields that its table marks as safe, and takes replacements for the others.

/** A warning about a line of a spec may quote a request or a response, so it gets a fixed message. */
export const shareableWarning = (warning: SpecWarning): SpecWarning => ({
  ...warning,
  message: 'this line may not test what you mean; the report of the run says why',
});

/** A position in a spec file holds the text of its line, which may be a prompt. */
const withoutLineText = (at: SourceLocation): SourceLocation => ({ ...at, text: '' });
const withoutLineTextIn = <T extends { readonly at: SourceLocation }>(part: T): T => ({ ...part, at: withoutLineText(part.at) });

/**
 * Replaces what a step of a spec sends with a numbered placeholder. Equal steps get equal numbers, so that the diagnosis can still tell
 * which specs send the same. An HTTP request carries it in a made-up header, and a chat gets placeholders for its texts.
 * @example `{ kind: 'sql', statement: 'SELECT name FROM users' }` becomes `{ kind: 'sql', statement: '[redacted:text1]' }`.
 */
function shareableAction(action: Action, facts: PublicFacts): Action {
  const placeholder = redactedAs(`text${facts.numberOf(JSON.stringify(action))}`);
  const headers = { 'x-removed': placeholder };
  switch (action.kind) {
    case 'chat':
      return {
        // Besides the model, these are only flags.
        ...pick(action, ['kind', 'model', 'allowsCache', 'forceStream', 'isModelLogged']),
        fields: shareableChat(action.fields, facts),
        // Only a chat that the spec wrote as a curl command has a path.
        ...(action.path !== undefined && { path: shareablePath(action.path, facts) }),
        ...(action.headers && { headers }),
      };
    case 'request':
      return { kind: 'request', method: action.method, path: shareablePath(action.path, facts), headers };
    case 'sql':
      return { kind: 'sql', statement: placeholder };
    case 'redis':
      return { kind: 'redis', command: action.command, key: placeholder };
  }
}

function shareableStep(step: SpecStep, facts: PublicFacts): SpecStep {
  return forService(step, SPEC_STEP_FIELDS, {
    action: shareableAction(step.action, facts),
    expect: step.expect.map(withoutLineTextIn),
    captures: step.captures.map(withoutLineTextIn),
    at: withoutLineText(step.at),
  });
}

function shareableSpec(spec: Spec, facts: PublicFacts): Spec {
  return forService(spec, SPEC_FIELDS, {
    at: withoutLineText(spec.at),
    steps: spec.steps.map((step) => shareableStep(step, facts)),
    cleanup: spec.cleanup.map((step) => shareableStep(step, facts)),
    warnings: spec.warnings?.map(shareableWarning),
  });
}

/** A short form is an entry of the cluster file that abbreviates a spec, such as a route. `keys` has the positions of its expectations. */
const shareableShortForm = (form: ShortForm): ShortForm => ({ ...withoutLineTextIn(form), keys: mapValues(form.keys, withoutLineText) });

/**
 * Returns the cluster without the requests of its specs, for another service such as Slack. The routes keep their prompts for now, because
 * the checks need them to find their chats in the record. Call `withoutRoutePrompts` once the record has been judged.
 */
export function shareableCluster(cluster: Cluster, facts: PublicFacts): Cluster {
  return forService(cluster, CLUSTER_FIELDS, {
    routes: cluster.routes,
    specs: cluster.specs?.map((spec) => shareableSpec(spec, facts)),
    shortForms: cluster.shortForms?.map(shareableShortForm),
  });
}

function withoutPrompt(route: Route): Route {
  const prompt = route.expect.prompt === undefined ? undefined : REMOVED_PART;
  return { ...route, expect: forService(route.expect, ROUTE_EXPECT_FIELDS, { prompt }) };
}

export const withoutRoutePrompts = (cluster: Cluster): Cluster => ({ ...cluster, routes: cluster.routes.map(withoutPrompt) });
