export { demands, onlyNoise, spreadRows, worldsOf } from './demands.js';
export { countPathsFound } from './paths.js';
export { measureSpeed } from './speed.js';
export { tallyOf } from './tally.js';
