import type { RunView } from 'aisbf-check/runs';
import { parseModel } from 'aisbf-check/runs';
import { groupBy, isEqual, pick, uniq, uniqBy } from 'es-toolkit';
import type { Replay } from '../../components/replay/replay.js';
import { modelCallsInSpecs, type Spec, type Step } from '../../team-files/cluster-file/spec-calls.js';
import { whyNotRunnable } from './written-spec.js';

const MAX_CONTROLS = 3;
const CONTROL_PROMPT = 'aisbf-check-control-chat';

/** The request of a spec may be a customer's data, and a control needs only its route. */
function asControl(step: Step): Step {
  const { action } = step;
  if (action.kind !== 'chat') return step;
  const fields = { ...pick(action.fields, ['stream']), messages: [{ role: 'user', content: CONTROL_PROMPT }] };
  return { ...step, action: { ...action, fields }, expect: [], captures: [] };
}

/** Returns some chats that passed, without their texts and expectations. In a run of specs alone, only they can show that a fault breaks too much. */
export function controlSpecs(view: RunView): readonly Spec[] {
  const hasPassed = ({ name }: Spec): boolean =>
    isEqual(uniq(view.cases.filter(({ test }) => test.part === name).map(({ result }) => result.status)), ['pass']);
  const isOneChat = (spec: Spec): boolean =>
    spec.steps.length === 1 && spec.steps[0]?.action.kind === 'chat' && modelCallsInSpecs([spec])[0]?.shouldSucceed === true;
  return (view.ctx.cluster.specs ?? [])
    .filter((spec) => hasPassed(spec) && isOneChat(spec) && whyNotRunnable(spec) === undefined)
    .slice(0, MAX_CONTROLS)
    .map((spec) => ({ ...spec, steps: spec.steps.map(asControl), cleanup: [] }));
}

/**
 * Checks chat on the routes that specs declare. Returns a plain chat for each such route that the lab would otherwise lack.
 * @param kept the specs that the lab has already
 */
export function specsForChecks({ ctx: { cluster } }: RunView, kept: readonly Spec[]): readonly Spec[] {
  const routeOf = (model: string): string => JSON.stringify(parseModel(model));
  const known = new Set([...cluster.routes, ...modelCallsInSpecs(kept)].map(({ model }) => routeOf(model)));
  const chats = (cluster.specs ?? [])
    .filter((spec) => spec.skip === undefined && !kept.some(({ name }) => name === spec.name))
    .flatMap((spec) =>
      spec.steps.flatMap((step) => {
        const [call] = step.action.kind === 'chat' ? modelCallsInSpecs([{ ...spec, steps: [step] }]) : [];
        return call?.shouldSucceed === true && !known.has(routeOf(call.model)) ? { spec, step, call } : [];
      }),
    );
  const distinct = uniqBy(chats, ({ call }) => `${routeOf(call.model)} ${call.identities.join()}`);
  return Object.values(groupBy(distinct, ({ spec }) => spec.name)).flatMap((ofSpec) =>
    ofSpec.slice(0, 1).map(({ spec }) => ({ ...spec, steps: ofSpec.map(({ step }) => asControl(step)), cleanup: [] })),
  );
}

/** Without a rule that names their prompt, the controls would get the recorded responses of other chats. */
export function sparingControls(replay: Replay): Replay {
  const { requests = [] } = replay;
  const rules = requests.slice(0, 1).map(({ kind }) => ({ kind: { ...kind, contains: CONTROL_PROMPT }, turns: [null] }));
  return { ...replay, requests: [...requests, ...rules] };
}
