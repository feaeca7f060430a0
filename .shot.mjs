export default async ({ url, context, open, shot }) => {
  const p = await open('');
  await p.getByLabel('Room size').selectOption({ label: '3 servers, read-only mode' });
  await shot(p, 'home');
  await p.getByTestId('open-room').click();
  await p.getByTestId('read-only').waitFor();
  await shot(p, 'fresh');
  await p.getByRole('button', { name: 'Run the other two in this window' }).click();
  await p.waitForFunction(
    () =>
      tabkeeper.status().serving &&
      tabkeeper.members().every((m) => m.state && m.state !== 'LOOKING'),
  );
  await p.evaluate(async () => {
    await tabkeeper.client.connected();
    await tabkeeper.client.create('/x', 'kept');
  });
  for (const sid of [2, 3]) {
    await p.locator(`[data-testid=member][data-sid="${sid}"]`).getByTestId('server-menu').click();
    await p.getByTestId('close-frame').click();
  }
  await p.getByTestId('read-only').waitFor();
  await p.waitForTimeout(1500);
  await shot(p, 'room');
  await p.getByRole('tab', { name: 'Events' }).click();
  await p.waitForTimeout(500);
  await shot(p, 'events');
  await p.setViewportSize({ width: 390, height: 844 });
  await shot(p, 'phone');
  await p.close();
  const l = await open('learn.html#lesson=read-only-mode&step=3');
  await l.waitForTimeout(9000);
  await shot(l, 'lesson');
  await l.close();
  const lab = await open('lab.html');
  await lab.getByRole('button', { name: 'New or open' }).click();
  await lab.getByTestId('open-run').click();
  await lab
    .getByTestId('paste-run')
    .fill(
      'tabkeeper run 1\nensemble 3 seed=7 readonly=on\n@0 start 1 2 3\n@300 client Alice 1\n@400 create Alice /x 1\n@500 crash 2\n@500 crash 3\n@3500 read Alice /x\n@3600 set Alice /x 2\n@3700 client Bob 1',
    );
  await lab.getByTestId('open-pasted').click();
  await lab.waitForTimeout(1000);
  await lab.keyboard.press('End');
  await lab.waitForTimeout(2000);
  await lab.getByRole('button', { name: 'New or open' }).click();
  await shot(lab, 'lab');
};
