import { beforeEach, describe, expect, it } from 'vitest';
import { ServerRun } from '../../../../src/room/member/serverRun.ts';

describe('starting and stopping a server', () => {
  let asked: string[];
  let isHeld: boolean;
  let run: ServerRun;
  beforeEach(() => {
    asked = [];
    isHeld = false;
    run = new ServerRun({
      mayStart: () => !isHeld,
      start: () => asked.push('start'),
      stop: () => asked.push('stop'),
    });
    run.start();
  });

  it('leaves it running after a stop and an immediate start', () => {
    run.stop();
    run.start();
    run.ended('told to stop');
    expect(asked).toEqual(['start', 'stop', 'start']);
    expect(run.running).toBe(true);
    expect(run.stopReason).toBeNull();
  });

  it('leaves it stopped when the last request was to stop', () => {
    run.stop();
    run.start();
    run.stop();
    run.ended('told to stop');
    expect(asked).toEqual(['start', 'stop']);
    expect([run.stopReason, run.hasFailed]).toEqual(['told to stop', false]);
  });

  it('starts it once, however many requests come', () => {
    run.start();
    run.stop();
    run.start();
    run.start();
    run.ended('told to stop');
    run.start();
    expect(asked).toEqual(['start', 'stop', 'start']);
  });

  it('leaves it stopped after a failure, until somebody starts it', () => {
    run.ended('the disk is full');
    expect([run.stopReason, run.hasFailed]).toEqual(['the disk is full', true]);
    run.stop();
    expect(run.hasFailed).toBe(false);
    run.start();
    expect(asked).toEqual(['start', 'start']);
  });

  it('ignores a start while its files must be kept', () => {
    isHeld = true;
    run.stop();
    run.start();
    run.ended('told to stop');
    expect(run.running).toBe(false);
    isHeld = false;
    run.start();
    expect(asked).toEqual(['start', 'stop', 'start']);
  });

  it('begins work on its files once it has stopped, and ignores a start until that is done', async () => {
    const work = async () => {
      asked.push('work');
      run.start();
    };
    const done = run.whileStopped(work, false);
    await Promise.resolve();
    asked.push('ended');
    run.ended('told to stop');
    await done;
    expect(asked).toEqual(['start', 'stop', 'ended', 'work']);
  });

  it('starts it again when the work fails', async () => {
    const failing = run.whileStopped(() => Promise.reject(new Error('no room')), false);
    run.ended('told to stop');
    await expect(failing).rejects.toThrow('no room');
    expect(asked).toEqual(['start', 'stop', 'start']);
  });

  it('refuses a second piece of work at the same time', async () => {
    void run.whileStopped(() => Promise.resolve(), true);
    await expect(run.whileStopped(() => Promise.resolve(), true)).rejects.toThrow(
      'operation on this server’s files is in progress',
    );
  });
});
