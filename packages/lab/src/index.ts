export type { ScriptRule } from 'fake-aisbf/upstreams';
export { defineFault } from './faults/define-fault.js';
export type { Expected, Lab, Proof } from './lab.js';
export type { LabOptions } from './lab-options.js';
export { startLab } from './start-lab.js';
