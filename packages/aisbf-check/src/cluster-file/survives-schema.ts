import { z } from 'zod';
import { OUTAGE_KINDS } from '../model/spec.js';

export const survivesSchema = z.array(z.enum(OUTAGE_KINDS));
