import { installed } from '../../../components/nodes/released/places.js';
import type { NodeKindName } from '../../../model/lab-options.js';
import { settingsThatFakesIgnore } from '../../../team-files/aisbf-config/ignored-settings.js';
import type { LabSpec } from '../../../topology/spec.js';

export const nodeKindFor = (spec: LabSpec): NodeKindName =>
  settingsThatFakesIgnore(spec).length > 0 && spec.contract === 'aisbf-0.99' && installed(spec.release) === true ? 'real' : 'fake';
