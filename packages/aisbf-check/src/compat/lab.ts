import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { defineFault as defineLabFault, startLab as startLabItself } from 'aisbf-check-lab';
import { NotInstalled, resolveFrom } from '../cli/registry/not-installed.js';
import { packageInfo } from '../model/package-info.js';

interface LabPackage {
  readonly defineFault: typeof defineLabFault;
  readonly startLab: typeof startLabItself;
}

type FaultRecord<S> = Parameters<typeof defineLabFault<S>>[0];
type Fault = ReturnType<LabPackage['defineFault']>;

/** @deprecated Import it from `aisbf-check-lab`. */
export type Lab = Awaited<ReturnType<LabPackage['startLab']>>;
/** @deprecated Import it from `aisbf-check-lab`. */
export type LabOptions = NonNullable<Parameters<LabPackage['startLab']>[0]>;
/** @deprecated Import it from `aisbf-check-lab`. */
export type Expected = Lab['internals']['expected'][number];
/** @deprecated Import it from `aisbf-check-lab`. */
export type Proof = Awaited<ReturnType<Lab['internals']['startFaults'][number]['prove']>>;

const NAME = 'aisbf-check-lab';

const isLab = (module: unknown): module is LabPackage =>
  typeof module === 'object' && module !== null && 'defineFault' in module && 'startLab' in module;

/** The lab's package: the one beside this package, or that of the project. @throws {NotInstalled} */
function labFor(wantedBy: string): LabPackage {
  const file = resolveFrom(NAME, [import.meta.url, pathToFileURL(join(process.cwd(), 'package.json')).href]);
  if (file === undefined) throw new NotInstalled(wantedBy, { [NAME]: packageInfo().version });
  // Not imported: a fault is defined at once, not some time later.
  const module: unknown = createRequire(import.meta.url)(file);
  if (isLab(module)) return module;
  throw new Error(`Failed to run ${wantedBy}: ${file} does not export it. Please install ${NAME} in the version of aisbf-check.`);
}

/**
 * Starts a cluster on this machine. Needs the package `aisbf-check-lab`.
 * @deprecated Import it from `aisbf-check-lab`.
 */
export async function startLab(options: LabOptions = {}): Promise<Lab> {
  return labFor('startLab').startLab(options);
}

/** A fault, with the names that its targets had in earlier versions. */
export interface EarlierFault extends Fault {
  readonly places: Fault['targets'];
  readonly defaultPlace: Fault['defaultTarget'];
}

/**
 * Makes a fault of its record. Needs the package `aisbf-check-lab`.
 * @deprecated Import it from `aisbf-check-lab`, where `places` is `targets`.
 */
export function defineFault<S = undefined>(
  record: FaultRecord<S> & { readonly places?: NonNullable<FaultRecord<S>['targets']> },
): EarlierFault {
  const { places, ...others } = record;
  const fault = labFor('defineFault').defineFault<S>(places === undefined ? others : { targets: places, ...others });
  return { ...fault, places: fault.targets, defaultPlace: fault.defaultTarget };
}
