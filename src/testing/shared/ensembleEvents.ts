/** The servers' events as tests see them, in Node and in tabs: the list so far, and waits that search it first. */

import { inspect, isDeepStrictEqual } from 'node:util';
import type { ProbeEvent, ProbeRecord, ProbeTopic } from '../../core/ports/probe.ts';
import type { Epoch, SessionId, Sid, Zxid } from '../../core/wire/ids.ts';
import { packetTypeName } from '../../core/wire/quorumPackets.ts';
import { isTopic, listEventTypes } from '../../events/eventCodec.ts';

type ServerEvent = Exclude<ProbeEvent, { topic: 'room' }>;

/** Server ids and epochs are numbers, as in a server's status. */
type Plain<T> = T extends Sid | Epoch
  ? number
  : T extends Zxid | SessionId
    ? bigint
    : T extends object
      ? { readonly [Key in keyof T]: Plain<T[Key]> }
      : T;

type Named<Event extends ServerEvent, Type extends string> = Type extends unknown
  ? {
      readonly name: `${Event['topic']}.${Type}`;
      /** The server that emitted the event. */
      readonly server: number;
      readonly wallTimeMs: number;
    } & Plain<Omit<Event, 'topic' | 'type' | 'data'>> &
      (Event['topic'] extends 'packet' ? { readonly packet: string } : unknown)
  : never;

type AnyEvent<Event = ServerEvent> = Event extends ServerEvent
  ? Named<Event, Event['type']>
  : never;

/** An event's topic and type, such as `zab.syncChosen`. */
export type EventName = AnyEvent['name'];
export type EnsembleEvent<Name extends EventName = EventName> = Extract<AnyEvent, { name: Name }>;
/** The fields that an event must have, or a predicate. */
export type EventFilter<Name extends EventName> =
  | Partial<EnsembleEvent<Name>>
  | ((event: EnsembleEvent<Name>) => boolean);

type NumberField<T> = T extends readonly (infer Item)[]
  ? NumberField<Item>
  : T extends bigint | Uint8Array
    ? never
    : T extends object
      ? {
          [Key in keyof T]-?: NonNullable<T[Key]> extends Sid | Epoch | readonly Sid[]
            ? Key
            : NumberField<T[Key]>;
        }[keyof T]
      : never;

/** A record is used so that the compiler reports a missing field. */
const NUMBER_FIELDS: Readonly<Record<NumberField<ServerEvent>, true>> = {
  acceptedEpoch: true,
  by: true,
  epoch: true,
  from: true,
  leader: true,
  learner: true,
  observers: true,
  peer: true,
  peerEpoch: true,
  supporters: true,
  synced: true,
  voter: true,
  voters: true,
};

/** The topics that need no subscription. */
const DEFAULT_TOPICS = ['peer', 'election', 'zab', 'storage', 'connection', 'session'] as const;
const MAX_EVENTS_COUNT = 100_000;

export class EnsembleEvents {
  readonly topics: readonly ProbeTopic[];
  readonly #listeners = new Set<(event: EnsembleEvent) => void>();
  /** Null once an event has been lost, so that no answer rests on a part of the list. */
  #list: EnsembleEvent[] | null = [];

  constructor(topics: readonly ProbeTopic[]) {
    this.topics = [...new Set([...DEFAULT_TOPICS, ...topics])].filter((topic) => topic !== 'room');
  }

  add(record: ProbeRecord): void {
    if (!this.topics.includes(record.event.topic)) return;
    if (this.#list?.length === MAX_EVENTS_COUNT) this.#list = null;
    if (this.#list === null && this.#listeners.size === 0) return;
    const event = toEnsembleEvent(record);
    this.#list?.push(event);
    for (const listener of this.#listeners) listener(event);
  }

  /** Call if a server has dropped events. */
  markIncomplete(): void {
    this.#list = null;
  }

  clear(): void {
    this.#list = [];
  }

  list<Name extends EventName>(name?: Name, filter?: EventFilter<Name>): EnsembleEvent<Name>[] {
    const matches = this.#matcher(name, filter);
    if (this.#list !== null) return this.#list.filter(matches);
    throw new Error(
      `there were too many events to keep (the limit is ${MAX_EVENTS_COUNT}); call clearEvents() before the part of the test that needs them`,
    );
  }

  /** Resolves with the first match, past or future. `until` is the ensemble's way to wait, with its timeout and message. */
  async waitFor<Name extends EventName>(
    name: Name,
    filter: EventFilter<Name> | undefined,
    until: <T>(what: string, find: () => T | null) => Promise<T>,
  ): Promise<EnsembleEvent<Name>> {
    if (typeof name !== 'string') throw new TypeError('waitForEvent needs the name of an event');
    const [past] = this.list(name, filter);
    if (past !== undefined) return past;
    const matches = this.#matcher(name, filter);
    // The filter is the test's code, and must not throw in the middle of a server's call.
    const fresh: EnsembleEvent[] = [];
    const listener = (event: EnsembleEvent): void =>
      void (event.name === name && fresh.push(event));
    this.#listeners.add(listener);
    const fields = typeof filter === 'object' ? ` with ${inspect(filter)}` : '';
    try {
      return await until(`the event ${name}${fields}`, () => fresh.splice(0).find(matches) ?? null);
    } finally {
      this.#listeners.delete(listener);
    }
  }

  #matcher<Name extends EventName>(name: Name | undefined, filter: EventFilter<Name> = {}) {
    if (name !== undefined) this.#checkName(name);
    if (typeof filter !== 'function') checkFields(filter);
    const isNamed = (event: EnsembleEvent): event is EnsembleEvent<Name> =>
      name === undefined || event.name === name;
    return (event: EnsembleEvent): event is EnsembleEvent<Name> =>
      isNamed(event) && (typeof filter === 'function' ? filter(event) : hasFields(event, filter));
  }

  /** An event that cannot come is an error, and not a timeout or an empty list. */
  #checkName(name: string): void {
    const [topic] = String(name).split('.');
    if (!isTopic(topic) || topic === 'room') {
      throw new TypeError(`there is no event "${name}"; a name is like "zab.syncChosen"`);
    }
    const names = listEventTypes(topic).map((type) => `${topic}.${type}`);
    if (!names.includes(name)) {
      throw new TypeError(`there is no event "${name}"; try ${names.join(', ')}`);
    }
    if (this.topics.includes(topic)) return;
    throw new TypeError(`${name} is recorded only with the option topics: ['${topic}']`);
  }
}

function checkFields(fields: unknown): void {
  if (typeof fields !== 'object' || fields === null) {
    throw new TypeError('the filter must be a function, or fields such as { server: 2 }');
  }
}

const hasFields = (event: object, fields: object): boolean =>
  Object.entries(fields).every(([key, value]) => isDeepStrictEqual(Reflect.get(event, key), value));

function toEnsembleEvent({ sid, wallTimeMs, event }: ProbeRecord): EnsembleEvent {
  const { topic, type, ...fields } = event;
  return {
    name: `${topic}.${type}`,
    server: Number(sid),
    wallTimeMs,
    ...(event.topic === 'packet' && { packet: packetTypeName(event.packetType) }),
    ...toPlainFields(fields),
  } as EnsembleEvent;
}

/** Leaves out a packet's payload, which can be large and can contain secrets. */
const toPlainFields = (fields: object): object =>
  Object.fromEntries(
    Object.entries(fields).flatMap(([key, value]) =>
      key === 'data' ? [] : [[key, toPlain(key, value)]],
    ),
  );

function toPlain(key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return key in NUMBER_FIELDS ? Number(value) : value;
  if (Array.isArray(value)) return value.map((item) => toPlain(key, item));
  return typeof value === 'object' && value !== null ? toPlainFields(value) : value;
}
