/**
 * A value with a stack of named edits. Each fault adds its edit under its own key and can remove it in any order, so faults can be
 * combined and reverted exactly.
 */
export interface EditableValue<T> {
  /** Adds or replaces an edit. It receives the result of the earlier edits. */
  put(key: string, edit: (value: T) => T): void;
  drop(key: string): void;
  /** Returns the value with all edits applied. */
  current(): T;
}

/** Creates an empty stack of edits on a base value. `onChange` is called whenever the result may have changed. */
export function createEditableValue<T>(base: T, onChange: (value: T) => void = () => undefined): EditableValue<T> {
  const edits = new Map<string, (value: T) => T>();
  const current = (): T => [...edits.values()].reduce((value, edit) => edit(value), base);
  return {
    put(key, edit) {
      edits.set(key, edit);
      onChange(current());
    },
    drop(key) {
      if (edits.delete(key)) onChange(current());
    },
    current,
  };
}
