/** Says how an application can reach a model that a user's path takes for a market reference. */
export function marketReferenceRemedy(model: string): string {
  const [kind = '', id] = model.split('/');
  if (kind === 'user-provider') return `Have the application call ${kind}/${id}, which takes no model.`;
  if (/^(user-)?(rotation|autoselect)$/.test(kind)) return 'Give the route an id without a slash.';
  return 'Put the model into a rotation and call that, or call /api/v1 with a global token.';
}
