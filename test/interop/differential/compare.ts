/** Compares what two servers did with the same script, and names the first difference. */

import { readReplyHeader } from '../../../src/core/wire/connectRecords.ts';
import { JuteReader } from '../../../src/core/wire/jute.ts';
import { OpCode, opName } from '../../../src/core/wire/opCodes.ts';
import {
  Correspondence,
  decodeFrame,
  difference,
  withoutEventZxid,
} from '../../unit/core/server/goldenFrames.ts';
import { lacksEventZxid, mayDiffer } from './known.ts';
import type { SentRequest, Received, Outcome } from './conversation.ts';

const NOTIFICATION_XID = -1;
const CONNECT_RESPONSE_BYTES = 37;
const HEADER_BYTES = 16;

/** Returns a one-line description of the first difference, or null. */
export function firstDifference(
  theirs: readonly Outcome[],
  ours: readonly Outcome[],
): string | null {
  const correspondence = new Correspondence();
  for (const [step, outcome] of theirs.entries()) {
    const found = differenceInStep(outcome, ours[step], correspondence);
    if (found !== null) return `step ${step}: ${found}`;
  }
  const disorder = correspondence.outOfOrder();
  return disorder.length === 0 ? null : `zxids in another order: ${disorder.join(', ')}`;
}

function differenceInStep(
  theirs: Outcome,
  ours: Outcome | undefined,
  correspondence: Correspondence,
): string | null {
  if (ours === undefined) return 'not there here';
  const names = (heard: readonly Received[]): string => heard.map(({ who }) => who).join(', ');
  if (names(theirs.heard) !== names(ours.heard)) {
    return `heard ${describe(theirs.heard)} there, ${describe(ours.heard)} here`;
  }
  for (const [i, there] of theirs.heard.entries()) {
    const here = ours.heard[i];
    if (here === undefined) return `${there.who} is not there here`;
    const found = differenceInReceived(there, here, theirs.asked, ours.asked, correspondence);
    if (found !== null) return `${there.who}: ${found}`;
  }
  return null;
}

function differenceInReceived(
  theirs: Received,
  ours: Received,
  askedThere: readonly SentRequest[],
  askedHere: readonly SentRequest[],
  correspondence: Correspondence,
): string | null {
  if (theirs.end !== ours.end || theirs.frames.length !== ours.frames.length) {
    return `${describe([theirs])} there, ${describe([ours])} here`;
  }
  const isGreeting = theirs.kind === 'greeting';
  const there = decodeAll(theirs.frames, askedThere, isGreeting);
  const here = decodeAll(ours.frames.map(asTheirVersion), askedHere, isGreeting);
  for (const [i, value] of there.entries()) {
    if (isKnown(theirs.frames[i], ours.frames[i], askedThere)) continue;
    const found = difference(value, here[i], correspondence, `frame ${i}`);
    if (found !== null) return found;
  }
  return null;
}

function asTheirVersion(frame: Uint8Array): Uint8Array {
  const isEvent = new JuteReader(frame).int() === NOTIFICATION_XID;
  return isEvent && lacksEventZxid ? withoutEventZxid(frame) : frame;
}

/** Whether two replies to one request are equal except for a known difference in error codes. */
function isKnown(
  theirs: Uint8Array | undefined,
  ours: Uint8Array | undefined,
  asked: readonly SentRequest[],
): boolean {
  if (theirs?.length !== HEADER_BYTES || ours?.length !== HEADER_BYTES) return false;
  const [there, here] = [theirs, ours].map((frame) => readReplyHeader(new JuteReader(frame)));
  const request = asked.find(({ xid }) => xid === there?.xid && xid === here?.xid);
  if (there === undefined || here === undefined || request === undefined) return false;
  return mayDiffer(request.code, there.err, here.err);
}

function decodeAll(
  frames: readonly Uint8Array[],
  asked: readonly SentRequest[],
  isGreeting: boolean,
): unknown[] {
  const left = [...asked];
  return frames.map((frame, i) => {
    const isSecondGreeting =
      frame.length === CONNECT_RESPONSE_BYTES &&
      asked.some(({ code }) => code === OpCode.createSession);
    if (isGreeting || isSecondGreeting) return decodeFrame(frame, 'connectResponse', '');
    const xid = Buffer.from(frame).readInt32BE(0);
    if (xid === NOTIFICATION_XID) return decodeFrame(frame, 'event', '');
    const at = left.findIndex((one) => one.xid === xid);
    const [request] = at === -1 ? [] : left.splice(at, 1);
    try {
      return withoutPorts(
        decodeFrame(frame, 'reply', request === undefined ? '' : opName(request.code)),
      );
    } catch (error) {
      return { undecodable: i, hex: Buffer.from(frame).toString('hex'), why: String(error) };
    }
  });
}

interface ReadResult {
  readonly data?: unknown;
  readonly stat?: object;
  /** Those of a `multiRead`. */
  readonly results?: readonly ReadResult[];
}

function withoutPorts(frame: unknown): unknown {
  const { body } = frame as { body?: ReadResult | null };
  return body ? { ...(frame as object), body: hidePorts(body) } : frame;
}

/** Each ensemble's configuration contains its own ports. */
function hidePorts(result: ReadResult): ReadResult {
  if (result.results !== undefined) return { ...result, results: result.results.map(hidePorts) };
  const data = result.data instanceof Uint8Array ? Buffer.from(result.data).toString('latin1') : '';
  if (!data.startsWith('server.1=')) return result;
  const shown = data.replace(/:\d+/g, ':port');
  return { ...result, stat: { ...result.stat, dataLength: shown.length }, data: shown };
}

const describe = (heard: readonly Received[]): string =>
  heard
    .map(
      ({ who, frames, end }) =>
        `${who} [${frames.map((frame) => Buffer.from(frame).toString('hex')).join(' ')}] ${end}`,
    )
    .join('; ') || 'nothing';
