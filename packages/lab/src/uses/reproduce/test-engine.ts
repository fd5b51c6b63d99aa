import { isAbsolute } from 'node:path';
import process from 'node:process';
import { shortPath } from 'aisbf-check/commands';
import { parseRequest } from '../../faults/find-fault.js';
import { knownFaults } from '../../faults/registry.js';
import type { EngineName, NodeKindName } from '../../model/lab-options.js';
import { sourceOf } from './source-of.js';

/** Returns the engine of a fault that only one engine can inject. */
export const engineOfFault = (id: string): EngineName | undefined => knownFaults.find((fault) => fault.id === id)?.engine;

export interface TestLab {
  /** The value of `--engine`. */
  readonly engine: EngineName | undefined;
  readonly nodeKind: NodeKindName | undefined;
  readonly python?: string | undefined;
  /** Each fault has the form `ID[:TARGET]`. */
  readonly faults?: readonly string[];
}

/** The parts of a written test's source that depend on its engine. */
export interface TestEngine {
  /** The comment that says what CI must install. */
  readonly needs: string;
  /** The names to import from `aisbf-check/lab/reproduce`. */
  readonly imports: readonly string[];
  /** The lab's option `engine`, or `python`, which implies it. */
  readonly option: string;
}

const STORES = 'MariaDB and Redis (apt-get install mariadb-server redis-server)';
const PROGRAMS = { native: STORES, docker: 'Docker', either: `either ${STORES} or Docker` };

const NEEDS_RELEASE = 'It also needs Python and released AISBF: npx --no-install aisbf-check lab --install';
const NEEDS_OWN_BUILD = 'It also needs your AISBF in the Python environment that the option python names.';

/** A path inside the project is written relative to it, so that the test runs in other checkouts. */
const pythonOption = (python: string): string => `python: ${sourceOf(isAbsolute(python) ? shortPath(python, process.cwd()) : python)}`;

/** A test chooses its engine when it runs, unless `--engine` or one of its faults decides. */
export function testEngine({ engine: chosen, nodeKind, python, faults = [] }: TestLab): TestEngine {
  const faultWithEngine = faults.map((name) => parseRequest(name).id).find((id) => engineOfFault(id) !== undefined);
  const engine = chosen ?? (faultWithEngine === undefined ? undefined : engineOfFault(faultWithEngine));
  const lines = [
    `CI must install vitest, aisbf-check with its lab, and ${PROGRAMS[engine ?? 'either']}.`,
    ...(faultWithEngine === undefined ? [] : [`Only the ${engine} engine can inject the fault ${faultWithEngine}.`]),
    ...(nodeKind === 'real' ? [python === undefined ? NEEDS_RELEASE : NEEDS_OWN_BUILD] : []),
  ];
  const engineOption = engine === undefined ? 'engine: await nativeOrDocker()' : `engine: '${engine}'`;
  return {
    needs: lines.map((line) => `// ${line}`).join('\n'),
    imports: engine === undefined ? ['nativeOrDocker'] : [],
    option: python === undefined ? engineOption : pythonOption(python),
  };
}
