import type { ContainerChoices, EngineName } from '../model/lab-options.js';
import { LabNotStarted } from '../support/errors.js';
import { dockerEngine } from './docker/docker-engine.js';
import type { Engine } from './engine.js';
import { nativeEngine } from './native/native-engine.js';

/** The engines that can run a lab, in the order in which `auto` tries them. */
export const allEngines: readonly Engine[] = [dockerEngine, nativeEngine];

async function firstAvailable(candidates: readonly Engine[], containers?: ContainerChoices): Promise<Engine> {
  const reasons: string[] = [];
  for (const engine of candidates) {
    const trueOrReason = await engine.available(containers);
    if (trueOrReason === true) return engine;
    reasons.push(`${engine.name}: ${trueOrReason}.`);
  }
  throw new LabNotStarted(`Failed to start the lab: no engine can be used here.\n${reasons.map((line) => `  ${line}`).join('\n')}`);
}

export function chooseEngine(
  wanted: EngineName | 'auto',
  containers?: ContainerChoices,
  engines: readonly Engine[] = allEngines,
): Promise<Engine> {
  const candidates = engines.filter(({ name }) => wanted === 'auto' || name === wanted);
  return firstAvailable(candidates, containers);
}

/** Prefers the native engine, which starts faster and can inject more faults. */
export async function chooseNativeFirst(engines: readonly Engine[] = allEngines): Promise<EngineName> {
  const { name } = await firstAvailable(
    engines.toSorted((left, right) => Number(right.name === 'native') - Number(left.name === 'native')),
  );
  return name;
}

/**
 * Returns `native` if MariaDB and Redis are installed, and otherwise `docker`. The engine `auto` tries them in the other order.
 * @throws {LabNotStarted} with what to install, if neither can be used
 */
export const nativeOrDocker = (): Promise<EngineName> => chooseNativeFirst();
