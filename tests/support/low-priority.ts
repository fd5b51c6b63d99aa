import { constants, getPriority, setPriority } from 'node:os';

// Only root may raise a priority, and the whole run may already have a lower one.
setPriority(Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL));
