import path from 'node:path';

/** Every container and network of a lab has this Docker label. Its value is the lab's folder. */
export const LAB_LABEL = 'dev.aisbf-check.lab';

/** This label names the part of the lab, such as `mysql`, for people who list containers. */
export const PART_LABEL = 'dev.aisbf-check.part';

export function dockerLabelsFor(folder: string, part: string): Record<string, string> {
  return { [LAB_LABEL]: folder, [PART_LABEL]: part };
}

/** Names are global to the machine, so they include the lab's folder name. */
export function dockerNameFor(folder: string, part: string): string {
  return `${path.basename(folder)}-${part}`;
}
