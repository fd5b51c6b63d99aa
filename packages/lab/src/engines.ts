import { dockerEngine } from './docker/docker-engine.js';
import type { Engine } from './engine.js';
import { LabNotStarted } from './errors.js';
import type { ContainerChoices, EngineName } from './lab-options.js';
import { nativeEngine } from './native/native-engine.js';

/** The engines that can run a lab, in the order in which `auto` tries them. */
export const allEngines: readonly Engine[] = [dockerEngine, nativeEngine];

export async function chooseEngine(
  wanted: EngineName | 'auto',
  containers?: ContainerChoices,
  engines: readonly Engine[] = allEngines,
): Promise<Engine> {
  const candidates = engines.filter(({ name }) => wanted === 'auto' || name === wanted);
  const reasons: string[] = [];
  for (const engine of candidates) {
    const trueOrReason = await engine.available(containers);
    if (trueOrReason === true) return engine;
    reasons.push(`${engine.name}: ${trueOrReason}.`);
  }
  throw new LabNotStarted(`Failed to start the lab: no engine can be used here.\n${reasons.map((line) => `  ${line}`).join('\n')}`);
}
