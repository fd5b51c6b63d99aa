import { uniq } from 'es-toolkit';
import type { Cluster } from '../cluster-file/cluster.js';
import type { RunView } from '../judge/run-view.js';
import { plural } from '../model/plural.js';

const writtenModels = ({ routes, specs = [] }: Cluster): readonly string[] => [
  ...specs.flatMap(({ steps }) => steps).flatMap(({ action }) => (action.kind === 'chat' && !action.isModelLogged ? action.model : [])),
  ...routes.map(({ model }) => model),
];

/** A test passes with the playbook's `rotation:ID`, although an application that sends that name is rejected. */
export function remarkOnSpelling({ ctx: { cluster, contract }, record }: RunView): readonly string[] {
  const hasSentChat = record.observations.some(
    ({ question, outcome }) => question.kind === 'http' && question.chat !== undefined && outcome.kind !== 'withheld',
  );
  const respelt = uniq(writtenModels(cluster)).flatMap((written) => {
    const model = contract.parseModel(written);
    const sent = model && contract.spellModel(model);
    return sent === written.replace(':', '/') && sent !== written ? [`${written} is sent as ${sent}`] : [];
  });
  const [first, ...others] = respelt;
  if (first === undefined || !hasSentChat) return [];
  const more = others.length === 0 ? '' : ` (and ${plural(others.length, 'other')})`;
  return [`${first}${more}; nodes reject the spelling with a colon if your applications send it`];
}
