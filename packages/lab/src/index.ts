export type { ClientOptions } from 'fake-aisbf';
export type { Behaviour, ScriptRule } from 'fake-aisbf/upstreams';
export type { DiagnoseOptions, Diagnosis, LabFinding } from './api/diagnosis.js';
export type { Expected, InjectedFault, InjectOptions, Lab, Proof, TargetOptions } from './api/lab.js';
export type { LabOptions } from './api/lab-options.js';
export { startLab } from './api/start-lab.js';
export { defineFault, type Fault } from './faults/define-fault.js';
export type { FaultContext, FaultDefinition, FaultEvidence } from './faults/fault-definition.js';
export type { FaultId } from './faults/fault-id.js';
