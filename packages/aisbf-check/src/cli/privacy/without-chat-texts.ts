import { mapValues, memoize, omit, once, uniq } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import { catalogue } from '../../diagnose/findings/catalogue.js';
import { rerunDiagnoseCommand } from '../../diagnose/phrases/follow-up.js';
import type { RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import type { Observation } from '../../model/observation.js';
import { memoizePerObject } from '../../model/once.js';
import { redactedAs } from '../../model/redacted.js';
import { mapSourceLines } from '../../model/source-lines.js';
import type { SourceLocation } from '../../model/spec.js';
import type { Assessment } from '../../report/assessment.js';
import { textsIn } from '../export/map-texts.js';
import { publicWords } from '../export/public-words.js';
import { chatTextsOf, hasUsersPrompt, routePromptsOf } from './chat-texts.js';
import { createQuoteRemover, wordsIn } from './quote-remover.js';

type Remove = (message: string) => string;

/** The fields of results and reports that can quote a request or a response. */
const MESSAGE_FIELDS = [
  'title',
  'facts',
  'quote',
  'firstCheck',
  'likely',
  'reason',
  'hint',
  'message',
  'expected',
  'received',
  'remarks',
  'conditions',
];
const EMPTIED_FIELDS = ['sourceLine', 'expectedJson', 'receivedJson'];

const knownWords = once((): ReadonlySet<string> => new Set([...publicWords(), ...textsIn(catalogue).flatMap(wordsIn)]));

function removerFor(view: RunView): Remove {
  const { name, nodes, identities, routes, specs = [] } = view.ctx.cluster;
  const { prompts, answers } = chatTextsOf(view);
  const steps = specs.flatMap((spec) => spec.steps);
  const names = uniq([
    name,
    ...[...nodes, ...identities, ...routes].map(({ id }) => id),
    ...specs.flatMap((spec) => [spec.name, spec.file]),
    ...steps.flatMap(({ action }) => (action.kind === 'chat' ? action.model : [])),
    ...view.cells.flatMap(({ factors }) => textsIn(factors)),
  ]);
  const known = new Set([...knownWords(), ...names.flatMap(wordsIn)]);
  const removePrompts = createQuoteRemover(prompts, known, names);
  // A right answer holds what the spec expects, and an alert must still name that condition.
  const conditions = textsIn([
    steps.flatMap(({ expect }) => expect.map((one) => omit(one, ['at']))),
    routes.map(({ expect }) => expect.content),
  ]);
  const kept = [...names, ...conditions.filter((condition) => removePrompts(condition) === condition)];
  return memoize(createQuoteRemover([...prompts, ...answers], known, kept));
}

/** Changes a copy in place, which keeps its type. */
function removeFromMessages(copy: unknown, remove: Remove, isMessage = false): void {
  if (typeof copy !== 'object' || copy === null) return;
  for (const [key, value] of Object.entries(copy)) {
    const holdsMessage = isMessage || MESSAGE_FIELDS.includes(key);
    if (typeof value !== 'string') removeFromMessages(value, remove, holdsMessage);
    else if (EMPTIED_FIELDS.includes(key)) Reflect.set(copy, key, '');
    else if (holdsMessage) Reflect.set(copy, key, remove(value));
  }
}

function withCleanMessages<T>(value: T, remove: Remove): T {
  const copy = structuredClone(value);
  removeFromMessages(copy, remove);
  return copy;
}

/** A code frame would show a prompt that is written in the spec. */
function withoutSourceLines(cluster: Cluster): Cluster {
  const blank = (at: SourceLocation): SourceLocation => ({ ...at, text: '' });
  const { specs, shortForms } = cluster;
  return {
    ...cluster,
    ...(specs && { specs: specs.map((spec) => mapSourceLines(spec, () => '')) }),
    ...(shortForms && { shortForms: shortForms.map((form) => ({ ...form, at: blank(form.at), keys: mapValues(form.keys, blank) })) }),
  };
}

function cleanView<View extends RunView>(view: View, remove: Remove): View {
  const { record, ctx, cells, seen, vantages } = view;
  const withoutBody = memoizePerObject((observation: Observation): Observation => {
    const { question } = observation;
    if (question.kind !== 'http' || !hasUsersPrompt(question, ctx.cluster)) return observation;
    return { ...observation, question: { ...omit(question, ['form', 'rawBody']), body: redactedAs('text') } };
  });
  const get = (key: string): Observation | undefined => {
    const observation = seen.get(key);
    return observation && withoutBody(observation);
  };
  return {
    ...view,
    record: { ...record, observations: record.observations.map(withoutBody) },
    ctx: { ...ctx, cluster: withoutSourceLines(ctx.cluster) },
    cells: withCleanMessages(cells, remove),
    seen: { get, all: () => [...seen.all()].map(withoutBody) },
    ...(vantages && { vantages: vantages.map((vantage) => cleanView(vantage, remove)) }),
  };
}

/** Replaces a curl whose body may be the user's. */
function commandWithoutPrompt({ next, specs: [spec] = [] }: Finding, view: RunView): string {
  if (!/ --data-(?:raw|binary|urlencode) /.test(next)) return next;
  return rerunDiagnoseCommand(view, spec === undefined ? {} : { spec });
}

/** Returns the same results and findings, from which no report can quote the user's prompts or their answers. */
export const withoutChatTexts = memoizePerObject((assessment: Assessment): Assessment => {
  const { view, document, causes } = assessment;
  if (view.ctx.cluster.specs === undefined && routePromptsOf(view.ctx.cluster).length === 0) return assessment;
  const remove = removerFor(view);
  const cleanFinding = memoizePerObject((finding: Finding) => ({
    ...withCleanMessages(finding, remove),
    next: commandWithoutPrompt(finding, view),
  }));
  return {
    ...assessment,
    view: cleanView(view, remove),
    document: { ...withCleanMessages(document, remove), findings: document.findings.map(cleanFinding) },
    causes: new Map([...causes].map(([id, findings]) => [id, findings.map(cleanFinding)])),
  };
});
