/** What the page of a simulated tab shows, computed by the product's own views without Svelte. */

import { sid } from '../../../../src/core/wire/ids.ts';
import { Membership } from '../../../../src/events/membership.ts';
import { findLeaderTimeout, serverViews } from '../../../../src/events/state/serverViews.ts';
import { describeCluster } from '../../../../src/events/text/describeCluster.ts';
import { Timeline } from '../../../../src/events/timeline/timeline.ts';
import { describeCard } from '../../../../src/ui/views/cluster/cardText.ts';
import { chooseRows } from '../../../../src/ui/views/logs/logRows.ts';
import { describeHealth } from '../../../../src/ui/pages/room/healthMessage.ts';
import type { RoomHealth } from '../../../../src/ui/pages/room/roomHealth.ts';
import { Seats } from '../../../../src/ui/pages/room/seats.ts';
import type { SimTab } from '../../../sim/rooms/tab.ts';

export class SimPage {
  readonly tab: SimTab;
  readonly timeline: Timeline;

  /** Without `getsPast`, the others' earlier events are gone, as in a room that has run for long. */
  constructor(tab: SimTab, getsPast = true) {
    const member = tab.seated;
    const { events } = member.parts;
    this.tab = tab;
    this.timeline = new Timeline({
      self: member.sid,
      membership: new Membership(member.status().servers),
    });
    const seats = new Seats(sid(member.sid));
    const recordSeats = () => {
      const { batch } = seats.changes(member.members(), events.nowMs);
      if (batch !== null) this.timeline.add(batch);
    };
    recordSeats();
    member.onChange(recordSeats);
    const fromMs = getsPast ? -Infinity : tab.clock.wallTime();
    member.eventSharing.listen((batch) => {
      const isOwn = Number(batch.sid) === member.sid;
      const records = batch.records.filter(({ wallTimeMs }) => isOwn || wallTimeMs >= fromMs);
      this.timeline.add({ ...batch, records });
    });
    member.eventSharing.watch(['txn'], 200);
  }

  read() {
    const { tab, timeline } = this;
    const { present, seated } = tab;
    const [picture, txnLogs] = [timeline.pictureAt(Infinity), timeline.logsAt(Infinity)];
    picture.confirm(present, seated.parts.events.nowMs);
    txnLogs.confirm(present, seated.parts.events.nowMs);
    const servers = serverViews(picture, timeline);
    const scene = { scene: 'room', picture, servers } as const;
    const health = tab.health as RoomHealth;
    const caption =
      describeHealth(health, seated.status()) ??
      describeCluster(
        {
          ...scene,
          membership: picture.membership,
          explanations: timeline.reasonsUntil(Infinity, 400),
          txns: { labels: timeline.labels, logs: txnLogs.logs },
        },
        false,
      );
    const context = {
      ...scene,
      faults: seated.control.faults,
      directionOf: picture.cable.bind(picture),
    };
    return {
      present,
      picture,
      health,
      headline: `${caption.title} ${caption.detail}`,
      /** What the headline says first, if the state may pass too quickly to read. */
      summary: 'summary' in caption ? caption.summary?.title : undefined,
      cards: servers.map((server) => ({
        sid: server.sid,
        timeout: findLeaderTimeout(server, servers, picture, timeline),
        ...describeCard(server, context),
      })),
      rows: chooseRows(servers, txnLogs.logs),
    };
  }
}

export type Screen = ReturnType<SimPage['read']>;
