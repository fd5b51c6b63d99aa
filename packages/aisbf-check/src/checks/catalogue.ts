import type { CheckCatalogue } from '../engine/catalogue.js';
import { allChecks } from './registry.js';
import { stageOf } from './stages.js';
import { usualCostOf } from './usual-cost.js';

export const checkCatalogue: CheckCatalogue = { builtInChecks: allChecks, stageOf, usualCostOf };
