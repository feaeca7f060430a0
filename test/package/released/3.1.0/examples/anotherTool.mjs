import { chromium } from '@playwright/test';

const browser = await chromium.launch({ executablePath: process.env.CHROMIUM_PATH });
const context = await browser.newContext();
const serving = (tab) => tab.waitForFunction(() => window.tabkeeper?.status().serving);

const first = await context.newPage();
await first.goto('http://127.0.0.1:8080/');
await first.getByTestId('open-room').click();
await first.waitForFunction(() => window.tabkeeper); // the room is open
const second = await context.newPage();
await second.goto(first.url());
await Promise.all([first, second].map(serving)); // two of three are a quorum

await first.evaluate(() => window.tabkeeper.client.create('/greeting', 'hello'));
const greeting = await second.evaluate(async () => {
  await window.tabkeeper.client.sync('/'); // catch up with the leader
  const { data } = await window.tabkeeper.client.getData('/greeting');
  return new TextDecoder().decode(data);
});
console.log(greeting);
await browser.close();
