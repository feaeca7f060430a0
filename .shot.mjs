export default async ({ open, room, shot }) => {
  const [a] = await room(3);
  await a.bringToFront();
  for (const sid of [1, 2, 3]) {
    await a.getByTestId('ring').locator(`[data-testid="member"][data-sid="${sid}"]`).getByTestId('explain-server').click();
    await a.getByTestId('why-server').waitFor();
    console.log(sid, (await a.getByTestId('why-server').locator('dl').first().innerText()).replaceAll('\n', ' | '));
    if (sid > 1) await shot(a, `room${sid}`);
    await a.keyboard.press('Escape');
  }
  const lab = await open('lab.html');
  await lab.setViewportSize({ width: 390, height: 844 });
  await lab.locator('[data-testid="member"][data-sid="1"]').getByTestId('explain-server').first().click();
  await lab.getByText('Election took').waitFor({ timeout: 40000 }).catch(() => console.log('no row'));
  await shot(lab, 'phone');
};
