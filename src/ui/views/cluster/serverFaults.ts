/** The faults that can be injected into a server in its current state. */

import Clock from '@lucide/svelte/icons/clock';
import Ellipsis from '@lucide/svelte/icons/ellipsis';
import Eraser from '@lucide/svelte/icons/eraser';
import Gauge from '@lucide/svelte/icons/gauge';
import HardDrive from '@lucide/svelte/icons/hard-drive';
import Play from '@lucide/svelte/icons/play';
import Power from '@lucide/svelte/icons/power';
import Scissors from '@lucide/svelte/icons/scissors';
import Snowflake from '@lucide/svelte/icons/snowflake';
import Unplug from '@lucide/svelte/icons/unplug';
import Users from '@lucide/svelte/icons/users';
import Zap from '@lucide/svelte/icons/zap';
import type { Fault, ProcessVerb } from '../../../core/ports/command.ts';
import type { MenuAction, MenuItem } from '../../base/design/menuItems.ts';
import { diskFaultOf } from '../../../events/narration/index.ts';
import type { ProcessStatus, ShownFault } from './types.ts';

const CLOCK_JUMP_MS = 3_600_000;

const PROCESS_ITEMS = {
  start: { label: 'Start', description: 'Recovers from its disk', icon: Play },
  thaw: { label: 'Resume', description: 'Continues where it was frozen', icon: Play },
  crash: { label: 'Crash', description: 'Kills the process', icon: Zap },
  stop: { label: 'Shut down', description: 'Stops it cleanly', icon: Power },
  freeze: { label: 'Freeze', description: 'Like a long garbage collection', icon: Snowflake },
  powerOff: { label: 'Power off', description: 'Unflushed writes are lost', icon: Unplug },
} as const satisfies Partial<Record<ProcessVerb, unknown>>;

const PROCESS_VERBS = {
  running: { common: ['crash', 'freeze'], more: ['stop', 'powerOff'] },
  frozen: { common: ['thaw', 'crash'], more: ['powerOff'] },
  down: { common: ['start'], more: [] },
} as const;

interface ServerMenuInput {
  readonly sid: number;
  readonly process: Exclude<ProcessStatus, 'unavailable'>;
  readonly faults: readonly ShownFault[];
  readonly clients: readonly string[];
  readonly inject: (fault: Fault) => void;
  /** Null if there is no other server. */
  readonly onpartition: (() => void) | null;
}

export function serverMenu(input: ServerMenuInput): readonly MenuItem[] {
  const { sid, process, faults, clients, inject, onpartition } = input;
  const disk = diskFaultOf(faults, sid);
  const diskItem = (state: 'slow' | 'full'): Pick<MenuAction, 'isChecked' | 'onselect'> => ({
    isChecked: disk === state,
    onselect: () => inject({ verb: 'disk', server: sid, state: disk === state ? 'normal' : state }),
  });
  const clientItems = clients.map((client) => ({
    heading: client,
    items: [
      { label: 'Expire the session', onselect: () => inject({ verb: 'expire', client }) },
      { label: 'Cut off from all servers', onselect: () => inject({ verb: 'cut', client }) },
    ],
  }));
  const processItem = (verb: keyof typeof PROCESS_ITEMS): MenuItem => ({
    ...PROCESS_ITEMS[verb],
    testid: `fault-${verb}`,
    onselect: () => inject({ verb, servers: [sid] }),
  });
  const more: readonly (MenuItem | false)[] = [
    ...PROCESS_VERBS[process].more.map(processItem),
    { label: 'Slow disk', icon: Gauge, ...diskItem('slow') },
    { label: 'Full disk', icon: HardDrive, ...diskItem('full') },
    disk !== 'empty' && {
      label: 'Wipe the disk',
      icon: Eraser,
      onselect: () => inject({ verb: 'wipe', servers: [sid] }),
    },
    {
      label: 'Set the clock 1 hour ahead',
      icon: Clock,
      onselect: () => inject({ verb: 'clock', server: sid, jumpMs: CLOCK_JUMP_MS }),
    },
    clients.length > 0 && { label: 'Clients', icon: Users, items: clientItems },
  ];
  return [
    ...PROCESS_VERBS[process].common.map(processItem),
    ...(onpartition === null
      ? []
      : [{ label: 'Partition…', icon: Scissors, onselect: onpartition }]),
    {
      label: 'More',
      icon: Ellipsis,
      testid: 'more-faults',
      items: more.filter((item) => item !== false),
    },
  ];
}
