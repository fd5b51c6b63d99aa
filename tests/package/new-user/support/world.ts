import type { Lab } from '../../../../packages/lab/src/model/lab.js';
import type { Project } from './project.js';

/** The fixtures that all journeys share. Journeys take addresses and tokens from the lab, but never its cluster file. */
export interface World {
  readonly project: Project;
  readonly lab: Lab;
}

/** The fixtures exist only while tests run, so journeys get them through a function. */
export type GetWorld = () => World;
