import type { ResolvedConnection } from '../client/contexts/resolve-connection.ts';

/**
 * Returns the context name to display. A non-production context is hidden if something overrides its endpoints,
 * since they may then point to another cluster.
 */
export function shownContext(connection: ResolvedConnection): string | undefined {
  return connection.production || !isOverridden(connection) ? connection.context.value : undefined;
}

/** Describes where commands go, as in "context prod" or "10.0.0.1:8400". */
export function describeConnection(connection: ResolvedConnection): string {
  const context = shownContext(connection);
  const addresses = connection.endpoints.value.join(',');
  if (context === undefined) return addresses;
  return isOverridden(connection) ? `context ${context} at ${addresses}` : `context ${context}`;
}

function isOverridden({ endpoints }: ResolvedConnection): boolean {
  return !/^(default|context )/.test(endpoints.source);
}

/** The line that every confirmation shows, so that nobody changes the wrong cluster or directory. */
export function targetLine(place: string, clusterId?: string): string {
  return `Target: ${place}${clusterId ? `, cluster ${clusterId}` : ''}`;
}
