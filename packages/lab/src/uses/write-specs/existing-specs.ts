import type { Cluster } from 'aisbf-check/runs';
import { type ExistingSpec, KIND_ID } from './chat-kinds.js';
import { bodyIn } from './chat-specs.js';
import { traitsOf } from './chat-traits.js';
import { writtenSpecsIn } from './spec-folder.js';
import { firstSpecIn } from './written-spec.js';

/** A written spec that the team has moved to its own files. */
export interface MovedSpec extends ExistingSpec {
  readonly name: string;
  readonly file: string;
}

const ID_IN_FILE_NAME = new RegExp(String.raw`-(${KIND_ID.source})\.yaml$`);
const ID_IN_NAME = new RegExp(String.raw` \((${KIND_ID.source})\)$`);

/** Finds the specs of earlier runs, in the folder and among the team's own. */
export async function existingSpecs(folder: string, { specs = [] }: Cluster) {
  const inFolder = (await writtenSpecsIn(folder)).flatMap(({ specFile, requestFile }) => {
    const id = ID_IN_FILE_NAME.exec(specFile.name)?.[1];
    return id === undefined ? [] : { id, name: firstSpecIn(specFile.text).name, ...traitsOf(requestFile && bodyIn(requestFile)) };
  });
  const namesInFolder = new Map(inFolder.map(({ id, name }) => [id, name]));
  const moved = specs.flatMap(({ name, file, steps: [step] }): readonly MovedSpec[] => {
    const id = ID_IN_NAME.exec(name)?.[1];
    // A copy under another name can stand beside its original.
    if (id === undefined || (namesInFolder.get(id) ?? name) !== name) return [];
    return [{ id, name, file, ...traitsOf(step?.action.kind === 'chat' ? step.action.fields : undefined) }];
  });
  return { all: [...inFolder, ...moved], moved };
}
