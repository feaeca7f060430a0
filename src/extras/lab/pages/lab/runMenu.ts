/** The menu entries that start a new run or open another one. */

import { createInitialRun } from '../../../../inspect/runs/initialRun.ts';
import type { Run, RunSetup } from '../../../../inspect/runs/run.ts';
import type { MenuItem } from '../../../../ui/base/design/menuItems.ts';
import type { LabSession } from './labSession.svelte.ts';

const SERVER_COUNTS = [1, 3, 5, 7];

/** A new run keeps the imported data, but turns any disabled rule on again. */
export function runMenuItems(session: LabSession, showOpenDialog: () => void): readonly MenuItem[] {
  const { setup, disks } = session.lab.run;
  const { participantCount, pace, readOnlyMode = false, sasl = false } = setup;
  const start = (change: Partial<RunSetup>, data: Run['disks']) => (): void =>
    void session.openNew(
      createInitialRun({ participantCount, pace, readOnlyMode, sasl, ...change }, data),
    );
  const items: readonly MenuItem[] = [
    ...SERVER_COUNTS.map((count) => ({
      label: count === 1 ? '1 server' : `${count} servers`,
      testid: `servers-${count}`,
      onselect: start({ participantCount: count }, disks),
    })),
    {
      label: 'Realistic timing',
      description: 'ZooKeeper’s usual timeouts and slower disks',
      isChecked: pace === 'real',
      testid: 'pace',
      onselect: start({ pace: pace === 'real' ? 'quick' : 'real' }, disks),
    },
    {
      label: 'Read-only mode',
      description: 'Servers without a leader still answer reads',
      isChecked: readOnlyMode,
      testid: 'read-only-mode',
      onselect: start({ readOnlyMode: !readOnlyMode }, disks),
    },
    {
      label: 'SASL between servers',
      description: 'Servers log in to each other with a password',
      isChecked: sasl,
      testid: 'sasl',
      onselect: start({ sasl: !sasl }, disks),
    },
    ...(disks === undefined
      ? []
      : [{ label: 'Without the imported data', onselect: start({}, undefined) }]),
  ];
  return [
    { heading: 'Start a new run', items },
    'separator',
    {
      label: 'Open a run…',
      description: 'A recent run, a file or pasted text',
      testid: 'open-run',
      onselect: showOpenDialog,
    },
  ];
}
