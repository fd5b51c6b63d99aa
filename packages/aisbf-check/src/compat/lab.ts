/// <reference path="../../types/without-lab.d.ts" preserve="true" />

import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { defineFault as defineLabFault, startLab as startLabItself } from 'aisbf-check-lab';
import { NotInstalled, resolveFrom } from '../cli/registry/not-installed.js';
import { packageInfo } from '../model/package-info.js';

// The lab is the optional package `aisbf-check-lab`.
// These deprecated exports keep old imports from `aisbf-check` working. They load that package only when they are called.

interface LabPackage {
  readonly defineFault: typeof defineLabFault;
  readonly startLab: typeof startLabItself;
}

type FaultDefinition<S> = Parameters<typeof defineLabFault<S>>[0];
type Fault = ReturnType<LabPackage['defineFault']>;

/** @deprecated Import it from `aisbf-check-lab`. */
export type Lab = Awaited<ReturnType<LabPackage['startLab']>>;
/** @deprecated Import it from `aisbf-check-lab`. */
export type LabOptions = NonNullable<Parameters<LabPackage['startLab']>[0]>;
/**
 * A finding that the diagnosis is expected to report for an injected fault.
 * @deprecated Import it from `aisbf-check-lab`.
 */
export type Expected = Lab['internals']['expected'][number];
/**
 * The result of verifying that an injected fault has taken effect.
 * @deprecated Import it from `aisbf-check-lab`.
 */
export type Proof = Awaited<ReturnType<Lab['internals']['startFaults'][number]['prove']>>;

const LAB_PACKAGE = 'aisbf-check-lab';

const isLab = (module: unknown): module is LabPackage =>
  typeof module === 'object' && module !== null && 'defineFault' in module && 'startLab' in module;

/** Loads the lab package from next to this package, or else from the user's project. @throws {NotInstalled} */
function loadLab(functionName: string): LabPackage {
  const file = resolveFrom(LAB_PACKAGE, [import.meta.url, pathToFileURL(join(process.cwd(), 'package.json')).href]);
  if (file === undefined) throw new NotInstalled(functionName, { [LAB_PACKAGE]: packageInfo().version });
  // This uses `require` and not `import()`, because `defineFault` is synchronous.
  const module: unknown = createRequire(import.meta.url)(file);
  if (isLab(module)) return module;
  throw new Error(
    `Failed to run ${functionName}: ${file} does not export it. Please install ${LAB_PACKAGE} in the version of aisbf-check.`,
  );
}

/**
 * Starts a cluster on this machine. Needs the package `aisbf-check-lab`.
 * @deprecated Import it from `aisbf-check-lab`.
 */
export async function startLab(options: LabOptions = {}): Promise<Lab> {
  return loadLab('startLab').startLab(options);
}

/** A fault that also has the deprecated names `places` and `defaultPlace` for its targets. */
export interface EarlierFault extends Fault {
  readonly places: Fault['targets'];
  readonly defaultPlace: Fault['defaultTarget'];
}

/**
 * Creates a fault from its definition. Needs the package `aisbf-check-lab`.
 * @deprecated Import it from `aisbf-check-lab`, where `places` is `targets`.
 */
export function defineFault<S = undefined>(
  record: FaultDefinition<S> & { readonly places?: NonNullable<FaultDefinition<S>['targets']> },
): EarlierFault {
  const { places, ...currentFields } = record;
  const fault = loadLab('defineFault').defineFault<S>(places === undefined ? currentFields : { targets: places, ...currentFields });
  return { ...fault, places: fault.targets, defaultPlace: fault.defaultTarget };
}
