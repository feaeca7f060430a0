/** The Invite dialog: the roles that it offers, their links, and whether an audience can scan the QR code. */

import type { ComponentProps } from 'svelte';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { getRoomRight, parseRoomLink } from '../../src/room/membership/invites/roomLink.ts';
import AddressStatus from '../../src/ui/panels/invite/AddressStatus.svelte';
import InviteDialog from '../../src/ui/panels/invite/InviteDialog.svelte';
import { setProjector } from '../../src/ui/base/shell/theme.ts';
import { show } from './harness/shown.svelte.ts';
import { textOf } from './harness/textOf.ts';

const SECRET = 'A'.repeat(22);
const LAN = 'http://192.168.1.7:8080';
const ROOM = `#room=-${SECRET}&servers=3&key=${SECRET}`;
const code = page.getByRole('img', { name: 'QR code of the link' });
const field = page.getByRole('textbox', { name: 'Room link' });
const roles = page.getByRole('group', { name: 'What the link allows' });
async function showRoles(): Promise<void> {
  if (roles.query() === null) await page.getByTestId('change-role').click();
}
async function choose(name: string): Promise<void> {
  await showRoles();
  await page.getByLabelText(name, { exact: true }).click();
}
const showMoreOptions = (): Promise<void> =>
  page.getByText('More options', { exact: true }).click();

function invite(
  shareUrl: string,
  rest: Partial<ComponentProps<typeof InviteDialog>> = {},
  viewersCannotEdit = true,
) {
  const parsed = parseRoomLink(shareUrl);
  if (parsed.kind !== 'room') throw new Error(`${shareUrl} is not a room's link`);
  const roomControl = {
    isRoomClosed: false,
    viewersCannotEdit,
    isShared: undefined,
    setShared: (): Promise<void> => Promise.resolve(),
    setRoomClosed: (isOn: boolean): Promise<void> =>
      Promise.resolve(void (roomControl.isRoomClosed = isOn)),
    setViewersCannotEdit: (isOn: boolean): Promise<void> =>
      Promise.resolve(void (roomControl.viewersCannotEdit = isOn)),
  };
  const server = {
    shareUrl,
    right: getRoomRight(parsed.link),
    onChange: () => () => {},
    roomControl,
  };
  const callbacks = { hasPolls: false, onstartpolls: () => {}, onclose: () => {} };
  // Like a class instance, this is not turned into reactive state.
  show(InviteDialog, {
    server: Object.create(server) as typeof server,
    isRoomServerAway: false,
    ...callbacks,
    ...rest,
  });
  return roomControl;
}

afterEach(async () => {
  setProjector(false);
  await page.viewport(1280, 900);
});

test('the complete text of the dialog, for an audience', async () => {
  invite(`${LAN}/${ROOM}&control=${SECRET}`, { role: 'audience' });
  await expect.element(code).toBeVisible();
  expect(textOf(page.getByRole('dialog').element())).toMatchSnapshot();
});

test('the link comes first, and the roles are behind one line', async () => {
  invite(`${LAN}/${ROOM}&control=${SECRET}`);
  await expect.element(field).toBeInViewport();
  await expect.element(page.getByTestId('change-role')).toMatchTextContent('Viewer');
  expect(page.getByRole('radio').elements()).toEqual([]);
});

test('a room with a guest confirms the arrival, and is never called not shared', async () => {
  invite(`http://127.0.0.1:2180/${ROOM}&control=${SECRET}`, { guestCount: 2 });
  await expect.element(page.getByTestId('guest-count')).toMatchTextContent('2 guests are here');
  expect(page.getByRole('dialog').element().textContent).not.toContain('not shared');
});

test('a room without roles promises no privacy', async () => {
  invite(`${LAN}/#room=old&servers=3&key=${SECRET}`);
  await choose('Observer');
  await expect.element(roles).toHaveAccessibleDescription(/all data, whatever its ACLs/);
});

test('a link to this computer says so beside Copy', async () => {
  invite(`http://127.0.0.1:2180/${ROOM}&control=${SECRET}`);
  await expect
    .element(page.getByRole('button', { name: 'Copy' }))
    .toHaveAccessibleDescription('This link works only on this computer.');
});

test('the QR code is an image, which forced colours and extensions do not repaint', async () => {
  invite(`${LAN}/${ROOM}&observer`);
  await expect.element(code).toBeVisible();
  const image = code.element() as HTMLImageElement;
  await image.decode();
  expect(image.src).toMatch(/^data:image\/svg/);
});

test('each role has its own link and QR code, with only that role’s secrets', async () => {
  invite(`${LAN}/${ROOM}&control=${SECRET}`);
  await choose('Viewer');
  await choose('Full control');
  const reveal = page.getByRole('button', { name: 'Show QR code' });
  await expect.element(reveal).toBeVisible();
  await expect.element(code).not.toBeInTheDocument();
  await reveal.click();
  const codes = new Set<string>();
  for (const [name, ending] of [
    ['Full control', /^&control=[\w-]{22}$/],
    ['Can join as a server', /^&vote=[\w-]{22}$/],
    ['Viewer', /^&observer$/],
    ['Audience', /^&audience$/],
  ] as const) {
    await choose(name);
    const { value } = field.element() as HTMLInputElement;
    expect(value.replace(`${LAN}/${ROOM}`, '')).toMatch(ending);
    codes.add(code.element().getAttribute('src') ?? '');
  }
  expect(codes.size).toBe(4);
});

const ROLES = ['Viewer', 'Can join as a server', 'Audience', 'Full control'];

describe.each([
  ['a laptop', 1366, 650],
  ['a phone', 375, 630],
])('on %s', (_, width, height) => {
  test.each(['http://127.0.0.1:8080', LAN, 'https://rooms.example'])(
    'at %s, choosing a role moves no control and changes no setting',
    async (origin) => {
      await page.viewport(width, height);
      const control = invite(`${origin}/${ROOM}&control=${SECRET}`, { areSeatsTaken: true });
      await expect
        .element(page.getByTestId('share-panel'))
        .toMatchTextContent(/not shared yet|Shared on/);
      await showRoles();
      const controls = ['input', 'button.ghost', '.settings', 'a'].flatMap((selector) => [
        ...page.getByRole('dialog').element().querySelectorAll(selector),
      ]);
      const findPlaces = () =>
        controls
          .filter((each) => each.checkVisibility())
          .map((each) => each.getBoundingClientRect())
          .map(({ x, y }) => [x, y]);
      for (const isOpen of [false, true]) {
        if (isOpen) await showMoreOptions();
        page.getByTestId('invite-server').element().scrollIntoView();
        const places = findPlaces();
        for (const name of [...ROLES, ...ROLES]) {
          await expect.element(page.getByLabelText(name, { exact: true })).toBeInViewport();
          await choose(name);
          expect(findPlaces(), name).toEqual(places);
        }
      }
      expect(control).toMatchObject({ viewersCannotEdit: true, isRoomClosed: false });
    },
  );
});

test.each([
  ['Viewer', /data that its ACLs allow, and cannot change it/],
  ['Audience', /no diagram\. They cannot change/],
])('%s says what its guests get', async (name, text) => {
  invite(`${LAN}/${ROOM}&control=${SECRET}`);
  await choose(name);
  await expect.element(page.getByTestId('link-allows')).toMatchTextContent(text);
});

test.each(['Viewer', 'Audience'])('%s says so if the host lets viewers edit', async (name) => {
  invite(`${LAN}/${ROOM}&control=${SECRET}`, {}, false);
  await choose(name);
  await expect.element(page.getByTestId('edit-warning')).toMatchTextContent('can change');
});

test.each([
  ['http://127.0.0.1:8080', false, 'This room is not shared yet'],
  [LAN, false, 'Shared on this network'],
  ['https://rooms.example', false, 'Shared on the internet'],
  ['https://rooms.example', true, 'Works only in this browser'],
])(
  'the link at %s (without a room server: %s) is labelled “%s”',
  async (origin, isRoomServerAway, label) => {
    const link = `${origin}/${ROOM}&control=${SECRET}`;
    invite(link, { isRoomServerAway });
    await expect.element(page.getByTestId('share-panel')).toMatchTextContent(label);
    await expect.element(field).toHaveValue(`${origin}/${ROOM}&observer`);
    await expect.element(page.getByLabelText('Viewers cannot edit')).not.toBeInViewport();
    await choose('Viewer');
    await choose('Full control');
    expect(page.getByTestId('control-warning').elements()).toHaveLength(
      label.includes('internet') ? 1 : 0,
    );
  },
);

test('polls start only on request, after the dialog has named the znodes that they create', async () => {
  const onstartpolls = vi.fn<() => void>();
  invite(`${LAN}/${ROOM}&control=${SECRET}`, { onstartpolls });
  await choose('Audience');
  await expect
    .element(page.getByRole('dialog'))
    .toMatchTextContent('/tabkeeper-polls and /tabkeeper-polls/counter');
  expect(onstartpolls).not.toHaveBeenCalled();
  await page.getByRole('button', { name: 'Start polls' }).click();
  expect(onstartpolls).toHaveBeenCalledOnce();
});

test.each([
  [`${ROOM}&vote=${SECRET}`, 'Can join as a server', 'run a server, and can change data', 3],
  [`${ROOM}&observer`, 'Viewer', 'data that its ACLs allow', 2],
  [
    `#room=old&servers=3&key=${SECRET}`,
    'Can join as a server',
    'can change, delete and restore',
    3,
  ],
])('the link %s offers no more rights than it has', async (link, name, first, count) => {
  invite(`${LAN}/${link}`);
  await choose(name);
  await expect.element(roles).toHaveAccessibleDescription(new RegExp(first));
  await expect.element(field).toHaveValue(`${LAN}/${link}`);
  expect(page.getByRole('radio').elements()).toHaveLength(count);
});

test('a tab with full control can close the room and open it again', async () => {
  const setRoomClosed = vi.spyOn(invite(`${LAN}/${ROOM}&control=${SECRET}`), 'setRoomClosed');
  const box = page.getByRole('checkbox', { name: 'Close the room to newcomers' });
  await showMoreOptions();
  await box.click();
  await expect.element(box).toBeChecked();
  await expect.element(page.getByTestId('closed-warning')).toBeVisible();
  await box.click();
  await expect.element(box).not.toBeChecked();
  expect(setRoomClosed.mock.calls).toEqual([[true], [false]]);
});

test.each(['http://127.0.0.1:8080', 'http://localhost:8080', 'http://[::1]:8080'])(
  'at %s the dialog says that no other machine can open the link, and shows no code',
  async (origin) => {
    invite(`${origin}/${ROOM}`);
    await expect.element(page.getByRole('dialog')).toMatchTextContent('not shared yet');
    await expect.element(page.getByRole('dialog')).toMatchTextContent('npm start -- --host');
    await expect.element(page.getByRole('dialog')).toMatchTextContent('--public-url');
    await expect.element(code).not.toBeInTheDocument();
  },
);

test('without a room server the dialog says that no other browser can open the link', async () => {
  invite(`${LAN}/${ROOM}`, { isRoomServerAway: true });
  await expect.element(page.getByRole('dialog')).toMatchTextContent('only in this browser');
  await expect.element(code).not.toBeInTheDocument();
});

test.each([
  { width: 1280, height: 720, projector: true, share: 0.75 },
  { width: 1366, height: 650, projector: false, share: 0.75 },
  { width: 1920, height: 1080, projector: true, share: 0.75 },
  { width: 1024, height: 768, projector: true, share: 0.75 },
  { width: 844, height: 390, projector: false, share: 0.75 },
  { width: 390, height: 844, projector: false, share: 0.4 },
])(
  'the enlarged code fills the screen and fits on it: $width x $height, projector: $projector',
  async ({ width, height, projector, share }) => {
    await page.viewport(width, height);
    setProjector(projector);
    invite(`${LAN}/${ROOM}`);
    await code.click();
    const { top, bottom, left, right } = code.element().getBoundingClientRect();
    expect(Math.min(top, left, height - bottom, width - right)).toBeGreaterThanOrEqual(0);
    expect(right - left).toBeCloseTo(bottom - top, 0);
    expect(bottom - top).toBeGreaterThan(share * height);
  },
);

test('each role says whom it is for, outside the name by which programs find it', async () => {
  invite(`${LAN}/${ROOM}&control=${SECRET}`);
  await showRoles();
  for (const [name, purpose] of [
    ['Can join as a server', /vote/],
    ['Viewer', /diagram/],
    ['Audience', /large class/],
    ['Full control', /co-host/],
  ] as const) {
    await expect
      .element(page.getByRole('radio', { name, exact: true }))
      .toHaveAccessibleDescription(purpose);
  }
  await expect.element(page.getByTestId('invite-watch')).toBeChecked();
});

test.each([
  [null, false],
  [null, true],
  ['https://rooms.example/', false],
  ['https://rooms.example/', true],
])(
  'at the public address %s, “No device yet” is said only without guests: %s',
  (publicUrl, hasGuests) => {
    const { host } = show(AddressStatus, {
      sharing: { check: { problem: null } } as never,
      status: { publicUrl, addresses: [{ address: 'lan' }], deviceCount: 0 } as never,
      hasGuests,
      hostname: 'lan',
      onnewtunnel: () => {},
    });
    expect(host.textContent.includes('No device yet')).toBe(!hasGuests);
  },
);

test('the keyboard chooses a role', async () => {
  invite(`${LAN}/${ROOM}&vote=${SECRET}`);
  await showRoles();
  await page.getByRole('radio', { checked: true }).click();
  await userEvent.keyboard('{ArrowDown}');
  await expect.element(page.getByTestId('invite-audience')).toBeChecked();
  await userEvent.tab();
  await expect.element(page.getByTestId('more-options')).toHaveFocus();
});

test('at a public address, the first link only watches, and has its code', async () => {
  const link = `https://rooms.example/${ROOM}`;
  invite(`${link}&control=${SECRET}`);
  await expect.element(field).toHaveValue(`${link}&observer`);
  await expect.element(code).toBeVisible();
  expect(page.getByTestId(/warning/).elements()).toEqual([]);
});

test('a screen reader gets the options only once they are open', async () => {
  invite(`${LAN}/${ROOM}&control=${SECRET}`);
  await expect.element(field).toBeVisible();
  expect(page.getByRole('checkbox').elements()).toEqual([]);
  await showMoreOptions();
  expect(page.getByRole('checkbox').elements()).toHaveLength(2);
});

test.each([true, false])(
  'a server’s link says how to get a vote only if the seats are taken: %s',
  async (areSeatsTaken) => {
    invite(`${LAN}/${ROOM}&control=${SECRET}`, { role: 'server', areSeatsTaken });
    await showRoles();
    await expect
      .element(roles)
      .toHaveAccessibleDescription(
        areSeatsTaken ? /no vote until.*Make it a voter…/ : /a vote while a seat is free/,
      );
  },
);

test.each([
  [false, /a new tab starts without a vote/],
  [true, /A new tab of this browser returns to its closed voter’s seat/],
])(
  'the link with full control knows whether a voter of this browser is closed: %s',
  async (hasClosedSeat, text) => {
    invite(`${LAN}/${ROOM}&control=${SECRET}`, {
      role: 'control',
      areSeatsTaken: true,
      hasClosedSeat,
    });
    await showRoles();
    await expect.element(roles).toHaveAccessibleDescription(text);
  },
);
