import {
  type AdminAction,
  type CatalogEvent,
  type ClusterEvent,
  catalog,
  methodName,
  numericFields,
  optionalFields,
  placeholder,
  type WireEvent,
} from './cluster-event.ts';
import { inferAdminFields } from './stored-admin-events.ts';

export function encodeEvent(event: ClusterEvent): WireEvent {
  if (event.code === 'admin') return encodeAction(event);
  const { cause, ...values } = event;
  const [type, template] = catalog[event.code];
  const fields = stringify(values);
  const text = template.replace(placeholder, (_, name: string) => fields[name] ?? '');
  return { type, text, cause: 'actor' in event ? `${event.actor} asked for it` : cause, fields };
}

function encodeAction(action: AdminAction): WireEvent {
  const { object, ...values } = action;
  const { method, outcome, actor, origin } = action;
  const details = Object.entries(object).map(([name, value]) => ` ${name}=${value}`);
  const how = method.startsWith('data/') ? ', without the node' : ' asked for it';
  return {
    type: 'admin',
    text: `${methodName(action)}${details.join('')}${outcome === 'OK' ? '' : `: ${outcome}`}`,
    cause: origin === undefined ? `${actor} did it by itself` : `${actor} at ${origin}${how}`,
    fields: { ...object, ...stringify(values) },
  };
}

function stringify(values: object): Record<string, string> {
  const present = Object.entries(values).filter(([, value]) => value !== undefined);
  return Object.fromEntries(present.map(([name, value]) => [name, `${value}`]));
}

/** Returns undefined for an event that this version does not recognize. */
export function decodeEvent(wire: WireEvent): ClusterEvent | undefined {
  const isInferred = wire.type === 'admin' && !wire.fields?.code;
  const fields = isInferred ? inferAdminFields(wire) : (wire.fields ?? {});
  const { code, method, outcome, actor, origin, ...object } = fields;
  if (code === 'admin' && method && outcome && actor)
    return { code, method, outcome, actor, origin, object };
  const event: Record<string, unknown> = { ...fields, cause: wire.cause || undefined };
  for (const name of numericFields) if (name in fields) event[name] = Number(fields[name]);
  return isComplete(event) ? event : undefined;
}

const fieldNames = new Map<unknown, readonly string[]>(
  Object.entries(catalog).map(([code, [, template, ...others]]) => [
    code,
    [...Array.from(template.matchAll(placeholder), ([, name = '']) => name), ...others],
  ]),
);

function isComplete(event: Record<string, unknown>): event is CatalogEvent {
  const present = [...Object.keys(event), ...optionalFields];
  return fieldNames.get(event.code)?.every((name) => present.includes(name)) ?? false;
}
