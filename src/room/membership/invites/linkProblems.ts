/** The messages that explain an invalid invite link and how to fix it. Pure. */

import { type LinkFlaw, VOTER_COUNTS } from './roomLink.ts';
import { highestSid, OBSERVER_SEAT_COUNT } from '../seats/seats.ts';

/** A problem with an invite link. `message` and `remedy` are complete sentences for the user. */
export interface LinkProblem {
  readonly part: 'room' | 'servers' | 'key' | 'control' | 'sid' | 'observer' | 'audience' | 'link';
  readonly message: string;
  readonly remedy: string;
}

const PARTS = ['room', 'servers', 'key', 'control', 'vote', 'sid', 'observer', 'audience'];
const SECRET_CHARACTERS = 22;

export function describeLinkFlaw({ kind, value, servers }: LinkFlaw): LinkProblem {
  switch (kind) {
    case 'unknownPart':
      return {
        part: 'link',
        message: `The link has an unknown parameter, "${value}".`,
        remedy: `The valid parameters are: ${PARTS.join(', ')}.`,
      };
    case 'partTwice':
      return {
        part: 'link',
        message: `The link says "${value}" twice.`,
        remedy: 'Keep one of the two.',
      };
    case 'room':
      return {
        part: 'room',
        message: isNone(value)
          ? 'The link does not say which room.'
          : `"${value}" is not a room's name.`,
        remedy: 'It needs room= with 1 to 64 letters, digits, "-" or "_".',
      };
    case 'servers':
      return {
        part: 'servers',
        message: isNone(value)
          ? 'The link does not say how many servers the room has.'
          : `A room cannot have "${value}" servers.`,
        remedy: `It needs servers= with ${VOTER_COUNTS.join(', ')}: the number everybody else in the room has.`,
      };
    case 'key': {
      const had = value === null ? 'no key' : `a key of ${value.length} characters`;
      return {
        part: 'key',
        message: `The link has ${had}, so this tab could neither read nor be read by the others.`,
        remedy: `It needs key= with all ${SECRET_CHARACTERS} characters. Copy the whole link again: its end was probably cut off.`,
      };
    }
    case 'secret':
      return {
        part: 'control',
        message: `The link’s ${value}= cannot be read, so the others would not know what this tab may do.`,
        remedy: `A link has either control= or vote=, with all ${SECRET_CHARACTERS} characters. Copy the whole link again: its end was probably cut off.`,
      };
    case 'secretOfOldRoom':
      return {
        part: 'control',
        message: `The link has ${value}=, but everyone in this room has the same permissions.`,
        remedy: `Leave out ${value}=, or copy the whole link again: its room= was probably changed.`,
      };
    case 'observer':
      return {
        part: 'observer',
        message: `"observer=${value}" is not understood.`,
        remedy: 'Write &observer alone, or leave it out.',
      };
    case 'audience':
      return {
        part: 'audience',
        message: isNone(value)
          ? 'The link is for an audience, which runs no servers, but it also asks for a server.'
          : `"audience=${value}" is not understood.`,
        remedy: 'Write &audience alone, without sid and observer, or leave it out.',
      };
    case 'sid': {
      const seats =
        servers === null
          ? 'takes a number'
          : `takes 1 to ${servers} for a voter, ${servers + 1} to ${highestSid(servers)} for one of ${OBSERVER_SEAT_COUNT} observers`;
      return {
        part: 'sid',
        message: `This room has no server "${value}".`,
        remedy: `sid= ${seats}; or leave it out.`,
      };
    }
    case 'observerVotes':
      return {
        part: 'sid',
        message: `Server ${value} is a voter, but the link also says observer.`,
        remedy: 'Leave out one of the two.',
      };
    case 'mayNotVote':
      return {
        part: 'sid',
        message: `Server ${value} is a voter, but this link is for an audience.`,
        remedy: `Leave out sid=${value} to watch, or ask for a link that may vote.`,
      };
  }
}

const isNone = (value: string | null): boolean => value === null || value === '';
