/** The servers' events as tests see them, in Node and in tabs: the list so far, and waits that search it first. */

import { types } from 'node:util';
import { isPlainObject } from '../../client/waitOptions.ts';
import type { ProbeEvent, ProbeRecord, ProbeTopic } from '../../core/ports/probe.ts';
import type { Epoch, SessionId, Sid, Zxid } from '../../core/wire/ids.ts';
import { packetTypeName } from '../../core/wire/quorumPackets.ts';
import { isTopic } from '../../events/recording/index.ts';
import { ArgumentError } from '../../client/optionChecks.ts';
import {
  type Condition,
  FilterReader,
  type FindServer,
  formatConditions,
  listEventFields,
  listNearestMisses,
  meetsAll,
} from './eventFilter.ts';
import { readTimeoutMs, type Until, type WaitOptions } from './waits.ts';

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

/** The fields whose numbers can be servers. */
type ServerField = Exclude<NumberField<ServerEvent>, `${string}poch`> | 'server';

type Wanted<Key, Value, Server> = Value extends bigint
  ? bigint | string | (Key extends 'sessionId' ? Uint8Array : never)
  : Value extends readonly (infer Item)[]
    ? readonly Wanted<Key, Item, Server>[]
    : Value extends object
      ? WantedFields<Value, Server>
      : Value | (Value extends number ? (Key extends ServerField ? Server : never) : never);

type WantedFields<Fields, Server> = {
  readonly [Key in keyof Fields]?: Wanted<Key, Fields[Key], Server>;
};

/** The fields that an event must have, or a predicate. `Server` is what can stand for a server besides its id. */
export type EventFilter<Name extends EventName, Server = never> =
  | (WantedFields<EnsembleEvent<Name>, Server> & {
      readonly [nested: `${string}.${string}`]: unknown;
    })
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
  sid: true,
  supporters: true,
  synced: true,
  unknownLeader: true,
  voter: true,
  voters: true,
};

/** The topics that need no subscription. */
const DEFAULT_TOPICS = ['peer', 'election', 'zab', 'storage', 'connection', 'session'] as const;
const MAX_EVENTS_COUNT = 100_000;

const ASYNC_PREDICATE =
  'the filter must not be async, because every promise would count as a match';

interface Matcher<Name extends EventName> {
  readonly matches: (event: EnsembleEvent) => event is EnsembleEvent<Name>;
  /** Empty for a predicate. */
  readonly conditions: readonly Condition[];
}

export class EnsembleEvents<Server = never> {
  readonly #reader: FilterReader;
  readonly #listeners = new Set<(event: EnsembleEvent) => void>();
  #topics: readonly ProbeTopic[] = [];
  /** Null once an event has been lost, so that no answer rests on a part of the list. */
  #list: EnsembleEvent[] | null = [];

  /** `highestServer` is the highest id that a server of this ensemble can ever have. */
  constructor(
    topics: readonly ProbeTopic[],
    highestServer = Infinity,
    findServer: FindServer = () => null,
  ) {
    this.#reader = new FilterReader(findServer, highestServer);
    this.setTopics(topics);
  }

  get topics(): readonly ProbeTopic[] {
    return this.#topics;
  }

  /** Also clears the list, which lacks the earlier events of a new topic. */
  setTopics(topics: readonly ProbeTopic[]): void {
    this.#topics = [...new Set([...DEFAULT_TOPICS, ...topics])].filter(
      (topic) => isTopic(topic) && topic !== 'room',
    );
    this.clear();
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

  list<Name extends EventName>(
    name?: Name,
    filter?: EventFilter<Name, Server>,
  ): EnsembleEvent<Name>[] {
    const { matches } = this.#matcher(name, filter);
    return this.#completeList.filter(matches);
  }

  /** Resolves with the first match, past or future. The options may take the place of the filter. */
  async waitFor<Name extends EventName>(
    until: Until,
    name: Name,
    filter?: EventFilter<Name, Server> | WaitOptions,
    options?: WaitOptions,
  ): Promise<EnsembleEvent<Name>> {
    if (typeof name !== 'string')
      throw new ArgumentError('waitForEvent needs the name of an event');
    const isOptions =
      options === undefined && isPlainObject(filter) && Object.keys(filter).join() === 'timeout';
    const timeoutMs = readTimeoutMs(isOptions ? (filter as WaitOptions) : options);
    const { matches, conditions } = this.#matcher(name, isOptions ? {} : filter);
    const past = this.#completeList.find(matches);
    if (past !== undefined) return past;
    // The filter is the test's code, and must not throw in the middle of a server's call.
    const fresh: EnsembleEvent[] = [];
    const listener = (event: EnsembleEvent): void =>
      void (event.name === name && fresh.push(event));
    this.#listeners.add(listener);
    const fields = conditions.length === 0 ? '' : ` with ${formatConditions(conditions)}`;
    const explain = (): string => this.#describeMisses(name, conditions);
    try {
      const wait = { what: `the event ${name}${fields}`, timeoutMs, explain };
      return await until(wait, () => fresh.splice(0).find(matches) ?? null);
    } finally {
      this.#listeners.delete(listener);
    }
  }

  get #completeList(): readonly EnsembleEvent[] {
    if (this.#list !== null) return this.#list;
    throw new Error(
      `there were too many events to keep (the limit is ${MAX_EVENTS_COUNT}); call clearEvents() before the part of the test that needs them`,
    );
  }

  #describeMisses(name: EventName, conditions: readonly Condition[]): string {
    if (this.#list === null) return 'There were too many events to keep.';
    const named = this.#list.filter((event) => event.name === name);
    if (named.length === 0)
      return `There was no ${name} since the start or the last clearEvents().`;
    const lines = listNearestMisses(named, conditions).map((line) => `\n  ${line}`);
    return `The nearest of ${named.length} with that name:${lines.join('')}`;
  }

  #matcher<Name extends EventName>(name: Name | undefined, filter: unknown = {}): Matcher<Name> {
    if (name !== undefined) this.#checkName(name);
    if (types.isAsyncFunction(filter)) throw new ArgumentError(ASYNC_PREDICATE);
    const candidates = [...listEventFields(this.topics)].filter(
      ([each]) => name === undefined || each === name,
    );
    const conditions =
      typeof filter === 'function' ? [] : this.#reader.read(filter, new Map(candidates));
    const passes = (event: EnsembleEvent): boolean => {
      if (typeof filter !== 'function') return meetsAll(event, conditions);
      const result: unknown = filter(event);
      if (types.isPromise(result)) throw new ArgumentError(ASYNC_PREDICATE);
      return Boolean(result);
    };
    return {
      conditions,
      matches: (event): event is EnsembleEvent<Name> =>
        (name === undefined || event.name === name) && passes(event),
    };
  }

  /** An event that cannot come is an error, and not a timeout or an empty list. */
  #checkName(name: string): void {
    const [topic] = String(name).split('.');
    if (!isTopic(topic) || topic === 'room') {
      throw new ArgumentError(`there is no event "${name}"; a name is like "zab.syncChosen"`);
    }
    const names = [...listEventFields([topic]).keys()];
    if (!names.includes(name)) {
      throw new ArgumentError(`there is no event "${name}"; try ${names.join(', ')}`);
    }
    if (!this.topics.includes(topic)) throw new MissingTopicError(name, topic);
  }
}

export class MissingTopicError extends ArgumentError {
  readonly topic: ProbeTopic;

  constructor(name: string, topic: ProbeTopic) {
    super(`${name} is recorded only with the option topics: ['${topic}']`);
    this.topic = topic;
  }
}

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
