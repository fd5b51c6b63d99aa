/** Alternative sets of permissions (values of `--allow`). Any one set is enough. */
export type PermissionSets = readonly (readonly string[])[];

// A test result holds such sets in `data.allow`, as `spends and mutates or harm`. Custom checks write that field too, so its format is fixed.

export const encodePermissionSets = (sets: PermissionSets): string => sets.map((set) => set.join(' and ')).join(' or ');

export const decodePermissionSets = (allow: string): PermissionSets => allow.split(' or ').map((set) => set.split(' and '));
